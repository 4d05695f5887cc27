import { execFileSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { testWith } from '../../support/test-with.ts'
import { emptyProject, tarballOf } from './empty-project.ts'

const root = join(import.meta.dirname, '../../..')
const read = (...path: string[]) => readFileSync(join(...path), 'utf8').trim()
const ofServer = [
  'ajv/LICENSE',
  'fastify/LICENSE',
  'preact/LICENSE',
  'swagger-ui-dist/LICENSE',
  'swagger-ui-dist/NOTICE',
]
const withRuntime = [...ofServer, `node-linux-${process.arch}/LICENSE`]
const missingFrom = (text: string, licenses: readonly string[]) =>
  ['../LICENSE', ...licenses].filter((file) => !text.includes(read(root, 'node_modules', file)))

test.each([
  ['flags-mesh', ofServer],
  ['flags-mesh-client', ['semver/LICENSE', 're2js/LICENSE']],
] as const)('the package %s has the licenses of what it bundles', (name, licenses) => {
  const files = ['package/LICENSE', 'package/THIRD-PARTY-LICENSES.txt']
  expect(missingFrom(String(execFileSync('tar', ['-xzOf', tarballOf(name), ...files])), licenses)).toEqual([])
})

testWith('Linux', process.platform === 'linux')('the executable also has the license of Node.js', () => {
  const cache = emptyProject()
  execFileSync(join(root, `dist/flags-mesh-linux-${process.arch}`), ['--version'], { env: { XDG_CACHE_HOME: cache } })
  const texts = globSync('flags-mesh/*/*LICENSE*', { cwd: cache }).map((file) => read(cache, file))
  expect(missingFrom(texts.join('\n'), withRuntime)).toEqual([])
})
