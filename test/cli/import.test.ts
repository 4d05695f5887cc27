import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { yamlBytesMax } from '../../src/base/limits.ts'
import { type ImportDocument, splitImport } from '../../src/cli/input/split-import.ts'
import { adminKey } from '../http/access-keys.ts'
import { heavy } from '../support/heavy.ts'
import { startFakeServer } from './fake-node.ts'
import { createMeshToAsk } from './mesh-to-ask.ts'
import { temporaryFolder } from './temporary-folder.ts'

async function importing(name: string, content: string, ...options: string[]) {
  const { run, beds } = await createMeshToAsk()
  const file = join(temporaryFolder(), name)
  writeFileSync(file, content)
  const result = await run('import', file, ...options)
  const keys = () => beds[0]?.catalog.ruleset.flags('default').map(({ key }) => key)
  return { ...result, keys: keys() }
}

test.each([
  [
    'two resources in one YAML file',
    'a.yaml',
    'kind: FeatureFlag\nspec: {flagSpec: {flags: {a: {state: ENABLED, variants: {x: 1}, defaultVariant: x}}}}\n---\nkind: FeatureFlag\nspec: {flagSpec: {flags: {b: {state: ENABLED, variants: {x: 1}, defaultVariant: x}}}}',
    ['a', 'b'],
  ],
  [
    'a document in a ConfigMap',
    'a.yaml',
    'kind: ConfigMap\ndata:\n  flags.json: |\n    {"flags": {"a": {"state": "ENABLED", "variants": {"x": 1}, "defaultVariant": "x"}}}',
    ['a'],
  ],
  [
    'an anchor beside flags of GO Feature Flag',
    'a.yaml',
    'x-rule: &rule\n  query: a eq "b"\n  variation: x\na:\n  variations: {x: 1}\n  targeting: [*rule]\n  defaultRule: {variation: x}',
    ['a'],
  ],
  [
    'keys without a value',
    'a.yaml',
    'flags:\n  - key: a\n    description:\n    environments: {qa: {enabled: }}\nsegments:',
    ['a'],
  ],
  ['merged keys', 'a.yml', 'flags:\n  - &a {key: a, owner: b}\n  - {<<: *a, key: b}', ['a', 'b']],
  ['YAML in a file without an extension', 'flags', 'flags: [{key: a}]', ['a']],
  [
    'JSON with a schema for editors',
    'a.json',
    '{"$schema": "https://example.org/flag.json", "flags": [{"key": "a"}]}',
    ['a'],
  ],
])('import reads %s', heavy, async (_what, name, content, keys) => {
  expect(await importing(name, content)).toMatchObject({ code: 0, err: '', keys })
})

test('import reads YAML above the limit of a request, such as the export of a large mesh', async () => {
  const comment = `# ${'x'.repeat(yamlBytesMax)}\n`
  expect(await importing('all.yaml', `${comment}flags: [{key: a}]`)).toMatchObject({ code: 0, keys: ['a'] })
})

test('an invalid file is rejected before the upload', async () => {
  const { code, err } = await importing('a.json', '{"flags": [}')
  expect({ code, err }).toMatchObject({ code: 1, err: expect.stringContaining('is not JSON') })
})

const needs = (key: string, flag: string) => ({ key, prerequisites: [{ flag, variations: ['on'] }] })
const keysOf = ({ flags, segments }: ImportDocument) =>
  [...segments, ...flags].map((one) => (one as { key: string }).key).join()

test('a large document is split so that each part fits into an import with the definitions that it needs', () => {
  const flags = [needs('a', 'b'), needs('b', 'c'), { key: 'c', rules: [{ if: { segment: 's' } }] }, { key: 'd' }]
  const segments = [{ key: 's', if: { segment: 't' } }, { key: 't' }]
  const split = (definitions: number, bytes = 1_000_000) =>
    splitImport({ flags, segments }, { definitions, bytes }).map((part) => [keysOf(part), keysOf(part.needs)])
  expect(split(6)).toEqual([['t,s,c,b,a,d', '']])
  expect(split(3)).toEqual([
    ['t,s,c', ''],
    ['b', 's,t,c'],
    ['a', 's,t,b,c'],
    ['d', ''],
  ])
  expect(split(6, 200).length).toBeGreaterThan(1)
})

test('a repeated key stays in a large document, so that the node rejects it', () => {
  const flags = [{ key: 'a' }, { key: 'a' }, {}]
  expect(splitImport({ flags }).flatMap((part) => part.flags)).toEqual(flags)
})

test('import --from a node of Flags warns that the format of Unleash lacks types and flags', async () => {
  const { run, urls } = await createMeshToAsk()
  await run('create', 'f', '--on')
  const { code, err } = await run('import', '--from', urls[0] ?? '', '--token', adminKey, '-n', 'copied')
  expect([code, err]).toEqual([0, expect.stringContaining('is a Flags node, and its Unleash format')])
  expect((await run('get', 'f', '-n', 'copied')).code).toBe(0)
})

test('an import without flags warns, because its file can be the wrong one', async () => {
  expect(await importing('empty.json', '{}')).toMatchObject({
    code: 0,
    err: expect.stringContaining('contains no flags'),
  })
  expect(await importing('full.json', '{"flags": [{"key": "a"}]}')).toMatchObject({ code: 0, err: '' })
})

const report = (created: number) => ({
  flags: { created, updated: 0, unchanged: 0, deleted: 0 },
  segments: { created: 0, updated: 0, unchanged: 0, deleted: 0 },
})

/** Imports 20,001 flags, the last of which needs the first, into a node that rejects some requests. */
async function importLarge(isRejected: (isDryRun: boolean, flags: number) => boolean, ...options: string[]) {
  const issues = [{ path: 'flags[1].offVariation', message: 'does not exist' }]
  const rejected = { detail: 'The document contains errors. Nothing was imported.', code: 'INVALID', errors: issues }
  const written: number[] = []
  const node = await startFakeServer(({ url = '', body }) => {
    if (url.endsWith('/whoami')) return [200, {}]
    const document = JSON.parse(body) as ImportDocument
    const { length } = document.flags
    expect(Object.keys(document)).toEqual(['flags', 'segments'])
    const isDryRun = url.includes('dryRun=true')
    if (isRejected(isDryRun, length)) return [422, rejected]
    if (!isDryRun) written.push(length)
    return [200, report(length), { 'flags-write': `version-${written.length}` }]
  })
  const { run, env } = await createMeshToAsk()
  env.FLAGS_URL = node.url
  const file = join(temporaryFolder(), 'large.json')
  const flags = Array.from({ length: 20_000 }, (_, i) => ({ key: `f${i}` }))
  writeFileSync(file, JSON.stringify({ flags: [...flags, needs('last', 'f0')] }))
  return { ...(await run('import', file, ...options)), written }
}

test('a large import writes nothing if the node would reject a later part', async () => {
  const { code, err, written } = await importLarge((isDryRun, flags) => isDryRun && flags === 2)
  expect([code, written]).toEqual([1, []])
  expect(err).toMatch(/Nothing was imported\..*\n {2}flags\.last\.offVariation: does not exist/)
})

test('a large import that is interrupted says what the mesh has, and how to continue or return', async () => {
  const { code, err, written } = await importLarge((isDryRun, flags) => !isDryRun && flags === 1)
  expect([code, written]).toEqual([1, [20_000]])
  expect(err).toContain('it is split into 2 atomic imports.')
  expect(err).toContain('Import 1 of 2 is complete. To undo it: flags-mesh undo version-1')
  expect(err).toContain('The cluster has 20000 of the 20001 flags and segments.')
  expect(err).toContain('The next import failed, and the earlier ones remain.')
})

test('the dry run of a large import counts each flag once, and says that it takes several writes', async () => {
  const { code, out, err, written } = await importLarge(() => false, '--dry-run', '--json')
  expect(err).toContain('it is split into 2 atomic imports.')
  expect([code, written, JSON.parse(out)]).toMatchObject([0, [], { flags: { created: 20_001 } }])
})
