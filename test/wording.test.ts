import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

/*
 * Words that make comments and documents hard to read. A sentence that needs one can nearly always name the actor or
 * the action instead: "the node returns".
 */
const words =
  /\b(told|nobody|tells|whoever|one that|at once|whatever|somebody|beside|so many|by itself|everybody|anew|whom|he|hears|by themselves|says so|is to be|in place of|anybody|lots|his|him|mended|as many as|mend|himself|are to be|that is what)\b/i
const columnsMax = 120

const root = join(import.meta.dirname, '..')

/** Files whose comments are checked. */
const sources = [
  '{src,test,bench,scripts}/**/*.{ts,tsx,mjs,js,css,sh,yaml,toml,py,go,java}',
  'scripts/deploy/{flags-mesh,debian/*}',
  'docs/examples/**/*.{js,sh,py,go,java}',
  'clients/**/*.{py,go,toml}',
  '*.{ts,sh,yml,arm64}',
  '.{ci,github}/**/{run,*.yml}',
]
const pages = ['*.md', '{clients,docs,src,test,bench,scripts,.github}/**/*.md']

const withSlashes = /\.(ts|tsx|mjs|js|css|go|java)$/

/** Returns the lines with comments. Ignores texts with `//` in them, such as URLs. */
function commentsOf(path: string, text: string): [line: number, comment: string][] {
  const [whole, atEnd] = withSlashes.test(path)
    ? [/^\s*(?:\/\/|\/?\*)/, /[^:'"`] \/\/ (.*)$/]
    : [/^\s*#(?!!)/, /[^'"`] # (.*)$/]
  return text
    .split('\n')
    .map((line, index): [number, string] => [index + 1, whole.test(line) ? line : (atEnd.exec(line)?.[1] ?? '')])
    .filter(([, comment]) => comment !== '')
}

function faultsOf(path: string, lines: readonly (readonly [number, string])[]): string[] {
  return lines.flatMap(([line, text]) => {
    const word = words.exec(text)?.[0]
    return [
      ...(word === undefined ? [] : [`${path}:${line} "${word}": name the actor and the action instead`]),
      ...(path.endsWith('.md') || text.length <= columnsMax
        ? []
        : [`${path}:${line} is longer than ${columnsMax} columns`]),
    ]
  })
}

test('comments use plain words and fit 120 columns', () => {
  const files = globSync(sources, { cwd: root })
  expect(files.length).toBeGreaterThan(5)
  expect(files.flatMap((path) => faultsOf(path, commentsOf(path, readFileSync(join(root, path), 'utf8'))))).toEqual([])
})

test('documents use plain words', () => {
  const files = globSync(pages, { cwd: root })
  expect(files.length).toBeGreaterThan(5)
  const linesOf = (path: string) =>
    readFileSync(join(root, path), 'utf8')
      .split('\n')
      .map((text, index) => [index + 1, text] as const)
  expect(files.flatMap((path) => faultsOf(path, linesOf(path)))).toEqual([])
})
