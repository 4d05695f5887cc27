// @module-tag heavy

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { checkLayers } from './layers/check-layers.ts'
import { factsOf } from './layers/source-facts.ts'

/** Returns the source files in a folder, by default src/, with their relative paths. */
function readSource(folder = 'src'): Map<string, string> {
  const source = join(import.meta.dirname, '../..', folder)
  const paths = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter((path) => /\.tsx?$/.test(path))
  return new Map(paths.map((path) => [path, readFileSync(join(source, path), 'utf8')]))
}

test('imports follow the layers', () => {
  const files = readSource()
  expect(files.size).toBeGreaterThan(20)
  expect(checkLayers(files)).toEqual([])
})

test('no type of three or more members is written out twice in a module', () => {
  const places = new Map<string, string[]>()
  for (const [path, text] of readSource()) {
    for (const { members, line } of factsOf(text, path.endsWith('.tsx') ? 'tsx' : 'ts').shapes) {
      const shape = `${/^(features\/)?[^/]+/.exec(path)?.[0]}: ${members}`
      places.set(shape, [...(places.get(shape) ?? []), `${path}:${line}`])
    }
  }
  expect([...places].filter(([, found]) => found.length > 1)).toEqual([])
})

test.each([
  ['src', /from '(\.\.\/)+test\//],
  ['bench', /from '(\.\.\/)+test\/(?!support\/)/],
  ['scripts', /from '(\.\.\/)+test\/(?!support\/)/],
])('%s imports nothing from test/, but for its support in benchmarks and scripts', (folder, forbidden) => {
  const needy = [...readSource(folder)].filter(([, text]) => forbidden.test(text))
  expect(needy.map(([path]) => path)).toEqual([])
})

test('modules of tests register no hooks for a whole file, which would run only for the first file of a process', () => {
  // Vitest runs `processor-time.ts` for each file.
  const shared = [...readSource('test')].filter(([path]) => !path.endsWith('.test.ts'))
  const hooked = shared.filter(([, text]) => /^(before|after)(Each|All)\(/m.test(text))
  expect(hooked.map(([path]) => path)).toEqual([])
})

const sound = {
  'base/ids.ts': 'export const id = 1',
  'crdt/map.ts': "import { id } from '../base/ids.ts'; export const map = id",
  'storage/store.ts':
    "import { map } from '../crdt/map.ts'; import fs from 'node:fs'; export async function store() { await fs; return map }",
  'node/node.ts': "export { store } from '../storage/store.ts'",
  'main.ts': "import './node/node.ts'",
}

test('sources that follow the rules pass', () => {
  expect(checkLayers(new Map(Object.entries(sound)))).toEqual([])
})

test.each<[string, string, string]>([
  ['crdt/a.ts', "import { store } from '../storage/store.ts'", 'crdt/a.ts imports upwards: storage/store.ts'],
  ['crdt/a.ts', "import type { Store } from '../storage/store.ts'", 'crdt/a.ts imports upwards: storage/store.ts'],
  ['crdt/a.ts', "export * from '../storage/store.ts'", 'crdt/a.ts imports upwards: storage/store.ts'],
  ['crdt/a.ts', "type Store = import('../storage/store.ts').Store", 'crdt/a.ts imports upwards: storage/store.ts'],
  ['storage/a.ts', "export const a = () => import('../node/node.ts')", 'storage/a.ts imports upwards: node/node.ts'],
  ['evaluation/a.ts', "import { map } from '../crdt/map.ts'", 'evaluation/a.ts imports a sibling: crdt/map.ts'],
  [
    'evaluation/model/a.ts',
    "import type { B } from '../compile/b.ts'",
    'evaluation/model/a.ts imports upwards: evaluation/compile/b.ts',
  ],
  [
    'evaluation/compile/a.ts',
    "import { b } from '../ruleset/b.ts'",
    'evaluation/compile/a.ts imports upwards: evaluation/ruleset/b.ts',
  ],
  [
    'catalog/writes/a.ts',
    "import type { B } from '../batch/b.ts'",
    'catalog/writes/a.ts imports upwards: catalog/batch/b.ts',
  ],
  [
    'http/transport/a.ts',
    "import type { Route } from '../routes/b.ts'",
    'http/transport/a.ts imports upwards: http/routes/b.ts',
  ],
  [
    'http/routes/a.ts',
    "import { store } from '../../storage/store.ts'",
    'http/routes/a.ts imports a sibling: storage/store.ts',
  ],
  ['sdk/a.ts', "import { map } from '../crdt/map.ts'", 'sdk/a.ts ships without crdt/map.ts'],
  [
    'dashboard/a.tsx',
    "import { map } from '../crdt/map.ts'; const a = <b />",
    'dashboard/a.tsx ships without crdt/map.ts',
  ],
  [
    'dashboard/a.tsx',
    "import { responses } from '../schemas/responses.ts'",
    'dashboard/a.tsx ships without schemas/responses.ts',
  ],
  ['sdk/a.ts', "import 'node:fs'", 'sdk/a.ts imports node:fs, which only adapters may'],
  ['unlisted/a.ts', 'export const a = 1', 'unlisted/a.ts: src/unlisted belongs to no layer'],
  ['base/ids.ts', "import '../base/ids.ts'", 'a circle of imports: base/ids.ts -> base/ids.ts'],
  ['crdt/a.ts', "import 'node:fs'", 'crdt/a.ts imports node:fs, which only adapters may'],
  ['catalog/a.ts', "import 'crypto'", 'catalog/a.ts imports crypto, which only adapters may'],
  ['crdt/a.ts', 'const a = 1\nexport const b = Date.now()', 'crdt/a.ts:2 uses Date.now, which only adapters may'],
  ['crdt/a.ts', "export const a = Date.parse('')", 'crdt/a.ts:1 uses Date.parse, which only adapters may'],
  ['http/a.ts', 'export const a = Date.now()', 'http/a.ts:1 uses Date.now instead of nodeTime'],
  ['evaluation/a.ts', 'export const a = new Date()', 'evaluation/a.ts:1 uses Date, which only adapters may'],
  ['evaluation/a.ts', 'const { now } = Date', 'evaluation/a.ts:1 uses Date, which only adapters may'],
  ['replica/a.ts', 'export const a = Math.random()', 'replica/a.ts:1 uses Math.random, which only adapters may'],
  ['replica/a.ts', 'setTimeout(() => {}, 1)', 'replica/a.ts:1 uses setTimeout, which only adapters may'],
  ['replica/a.ts', 'console.log(1)', 'replica/a.ts:1 uses console.log, which only adapters may'],
  ['replica/a.ts', 'export async function a() {}', 'replica/a.ts:1 uses async, which only adapters may'],
  ['replica/a.ts', 'export const a = async () => {}', 'replica/a.ts:1 uses async, which only adapters may'],
  [
    'replica/a.ts',
    'export const a = Promise.resolve(1)',
    'replica/a.ts:1 uses Promise.resolve, which only adapters may',
  ],
])('%s with %j is found', (path, text, complaint) => {
  expect(checkLayers(new Map(Object.entries({ ...sound, [path]: text })))).toEqual([complaint])
})

test('a circle through several files is found, of types too', () => {
  const circle = {
    'crdt/a.ts': "import './b.ts'",
    'crdt/b.ts': "import './c.ts'",
    'crdt/c.ts': "import './a.ts'",
  }
  const ofTypes = { ...circle, 'crdt/c.ts': "import type { A } from './a.ts'" }
  const complaint = 'a circle of imports: crdt/a.ts -> crdt/b.ts -> crdt/c.ts -> crdt/a.ts'
  for (const files of [circle, ofTypes]) expect(checkLayers(new Map(Object.entries(files)))).toEqual([complaint])
})

test('the page can use the types of the responses', () => {
  const page = { 'dashboard/a.tsx': "import type { ApiResponse } from '../schemas/responses.ts'" }
  expect(checkLayers(new Map(Object.entries(page)))).toEqual([])
})

test('types, properties and texts that only look impure are let through', () => {
  const innocent = `
    interface Clock { readonly process: Date; fetch(): Promise<void> }
    // Date.now() in a comment, 'setTimeout' in a text
    export const day = (ms: number): number => new Date(ms).getUTCDate()
    export function lookUp(row: Clock, text = 'console.log'): Date | string {
      return row.process ?? { console: Math.floor(1), Date: text }.Date
    }`
  expect(
    checkLayers(new Map([['evaluation/a.ts', `${innocent}\nexport const at = Date.parse('2026-01-01')`]])),
  ).toEqual([])
})
