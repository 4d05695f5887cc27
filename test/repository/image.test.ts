// @module-tag heavy

import { readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '../..')
const read = (path: string) => readFileSync(join(root, path), 'utf8')

/** Returns a module of the project and all modules that it imports, with their paths in the repository. */
function importedBy(path: string, known = new Set<string>()): ReadonlySet<string> {
  if (known.has(path)) return known
  known.add(path)
  for (const [, target = ''] of read(path).matchAll(/ from '(\.[^']+\.m?[jt]s)'/g))
    importedBy(relative(root, join(root, path, '..', target)), known)
  return known
}

test('the build of the image receives all modules that it runs', () => {
  const copied = [...read('Dockerfile.arm64').matchAll(/^COPY (?!--from)(.*) \S+$/gm)].flatMap(([, paths = '']) =>
    paths.split(' '),
  )
  const sent = [...read('.dockerignore').matchAll(/^!(.*)$/gm)].map(([, path = '']) => path)
  const modules = [...importedBy('scripts/pack/server.ts')]
  expect(modules.length).toBeGreaterThan(5)
  for (const paths of [copied, sent])
    expect(modules.filter((module) => !paths.some((path) => module === path || module.startsWith(`${path}/`)))).toEqual(
      [],
    )
})

test('the image is built without emulation: only stages for the build machine run commands', () => {
  const stages = read('Dockerfile.arm64')
    .split(/^FROM /m)
    .slice(1)
  const running = stages.filter((stage) => /^RUN /m.test(stage))
  expect(running).toEqual([expect.stringMatching(/^--platform=\$\{BUILDPLATFORM\b/)])
})

test('a release publishes the image under the tag that the chart pulls by default', () => {
  expect(read('scripts/deploy/helm/flags-mesh/templates/statefulset.yaml')).toContain('default .Chart.AppVersion')
  expect(read('scripts/deploy/helm/flags-mesh/Chart.yaml')).toMatch(/^appVersion: \d/m)
  expect(read('.github/workflows/release.yml')).toMatch(/imagetools create .*--tag "\$image:\$\{GITHUB_REF_NAME#v\}"/)
})
