// @module-tag heavy

import { existsSync, globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import manifest from '../../package.json' with { type: 'json' }

const root = join(import.meta.dirname, '../..')
const pages = globSync(['*.md', 'docs/**/*.md', '{bench,test}/**/README.md'], { cwd: root })
const read = (page: string) => readFileSync(join(root, page), 'utf8')

/** Returns the anchors that GitHub assigns to the headings of a page. */
function anchorsOf(page: string): string[] {
  const headings = [...read(page).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) => heading)
  return headings.map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N}_\- ]/gu, '')
      .replaceAll(' ', '-'),
  )
}

function isBroken(page: string, link: string): boolean {
  const [path = '', anchor] = link.split('#')
  const target = path === '' ? page : join(dirname(page), path)
  if (!existsSync(join(root, target))) return true
  return anchor !== undefined && target.endsWith('.md') && !anchorsOf(target).includes(anchor)
}

test('each link from page to page leads somewhere', () => {
  expect(pages.length).toBeGreaterThan(30)
  const links = pages.flatMap((page) =>
    [...read(page).matchAll(/\]\(([^)\s]+)\)/g)].map(([, link = '']) => [page, link] as const),
  )
  expect(links.filter(([page, link]) => !/^\w+:/.test(link) && isBroken(page, link))).toEqual([])
})

test('each page is linked from the README or from another page', () => {
  const targets = pages.flatMap((page) =>
    [...read(page).matchAll(/\]\(([^)\s#]+)/g)].map(([, link = '']) => join(dirname(page), link)),
  )
  expect(pages.filter((page) => page.startsWith('docs/') && !targets.includes(page))).toEqual([])
})

test('no page installs or runs a package by a name that others can register', () => {
  const texts = [...pages, ...globSync(['docs/examples/**/*.*', 'scripts/pack/*.md'], { cwd: root })]
  const byName = /\bnpx (-y |--yes )?flags-mesh|\bnpm (install|i|add|exec) ([^\n`]* )?flags-mesh(-client)?(?![\w@./-])/
  expect(texts.filter((path) => byName.test(read(path)))).toEqual([])
})

test('CONTRIBUTING.md names each command', () => {
  const commands = Object.keys(manifest.scripts).filter((name) => !/^pre|^(start|test)$/.test(name))
  const text = read('CONTRIBUTING.md')
  expect(commands.filter((name) => !new RegExp(`npm run ${name}[ \`]`).test(text))).toEqual([])
})

test('documents and deployment files name the version of package.json', () => {
  const files = globSync(['docs/{guides,reference}/*.md', 'scripts/deploy/**/{Chart,kubernetes}.yaml'], { cwd: root })
  const named = (pattern: RegExp) =>
    files.flatMap((file) => [...read(file).matchAll(pattern)].map(([, version]) => [file, version] as const))
  const builds = named(/(?:flags-mesh[-_:]|ersion: "?)(\d+\.\d+\.\d+(?:-dev)?)/g)
  expect(builds.length).toBeGreaterThan(10)
  expect(builds.filter(([, version]) => version !== manifest.version)).toEqual([])
})

test('the clients for other languages have the version of package.json', () => {
  const files = globSync(
    [
      'clients/{go/options.go,java/pom.xml,java/src/**/Settings.java}',
      '{bench/languages,test/e2e/clients/service}/java/pom.xml',
    ],
    { cwd: root },
  )
  expect(files).toHaveLength(5)
  expect(files.filter((file) => !read(file).split(/["<>]/).includes(manifest.version))).toEqual([])
})

test('only one reference page names earlier versions of nodes', () => {
  const manual = pages.filter((page) => /^docs\/(guides|reference)/.test(page))
  expect(manual.filter((page) => /(version|than|^\|) 0\.\d\.0/m.test(read(page)))).toEqual([
    'docs/reference/older-versions.md',
  ])
})

test('a build with unreleased changes reports another version than the last release', () => {
  expect(manifest.version.endsWith('-dev')).toBe(read('CHANGELOG.md').includes('\n## Unreleased\n'))
})

test('the documented installation from git is the tested one', () => {
  const [documented] = /npm install --global "[^`]+(?=`)/.exec(read('docs/guides/install.md')) ?? []
  expect(read('test/e2e/git-install/git.test.ts')).toContain(`const documented = '${documented}'`)
})

test('the source files that the pages for contributors name exist', () => {
  const files = globSync('{src,test,bench,scripts}/**/*.{ts,tsx,mjs,sh}', { cwd: root }).map((path) => `/${path}`)
  const named = ['CONTRIBUTING.md', 'docs/design.md'].flatMap((page) =>
    [...read(page).matchAll(/`([\w-]+\/[\w./-]+\.(?:tsx?|mjs|sh))`/g)].map(([, path]) => path),
  )
  expect(named.length).toBeGreaterThan(20)
  expect(named.filter((path) => !files.some((file) => file.endsWith(`/${path}`)))).toEqual([])
})
