import { expect, test } from 'vitest'
import { runAtOnce } from '../../src/base/pauses/steps.ts'
import { heavy } from '../support/heavy.ts'
import { createTestMesh, type TestMesh, type TestNode } from './testbed.ts'

const ns = 'default'

/** Returns a mesh in which two valid edits were merged. */
async function merged(
  flag: object,
  one: (node: TestNode) => Promise<unknown>,
  other: (node: TestNode) => Promise<unknown>,
): Promise<TestMesh & { readonly first: TestNode }> {
  const mesh = createTestMesh(2)
  const [first, second] = mesh.nodes as [TestNode, TestNode]
  await first.catalog.flags.create(ns, flag, first)
  await mesh.converged()
  mesh.cut()
  await one(first)
  await other(second)
  mesh.heal()
  await mesh.converged()
  return { ...mesh, first }
}

const plan = {
  key: 'plan',
  type: 'string',
  variations: { a: 'a', b: 'b', c: 'c' },
  enabled: true,
  offVariation: 'a',
  fallthrough: { variation: 'b' },
}

function withoutServed() {
  return merged(
    plan,
    (node) => node.catalog.flags.patch(ns, 'plan', { variations: { c: null } }, node),
    (node) => node.catalog.flags.patch(ns, 'plan', { fallthrough: { variation: 'c' } }, node),
  )
}

test('a flag that two valid edits made invalid can be switched off, described and repaired', async () => {
  const { first } = await withoutServed()
  const { catalog } = first
  const respond = () => catalog.ruleset.find(ns, 'default', 'plan')?.evaluate({}, 0)
  expect(respond()).toMatchObject({ errorCode: 'PARSE_ERROR' })
  await catalog.flags.patch(ns, 'plan', { enabled: false }, first)
  expect(respond()).toMatchObject({ value: 'a', reason: 'DISABLED' })
  await catalog.flags.patch(ns, 'plan', { description: 'broken' }, first)
  const { version: _, ...held } = catalog.flags.get(ns, 'plan')!
  await catalog.flags.put(ns, 'plan', { ...held, enabled: true }, first)
  await catalog.flags.patch(ns, 'plan', { fallthrough: { variation: 'a' } }, first)
  expect(respond()).toMatchObject({ value: 'a', reason: 'STATIC' })
})

test('an edit of an invalid flag is rejected only for new errors', async () => {
  const { first } = await withoutServed()
  const edit = (patch: object) => first.catalog.flags.patch(ns, 'plan', patch, first)
  const rules = [{ if: { attribute: 'x', op: 'exists' }, serve: { variation: 'gone' } }]
  await expect(edit({ rules })).rejects.toMatchObject({
    faults: [{ path: 'rules[0].serve.variation', message: expect.stringContaining('"gone"') }],
  })
  await expect(edit({ fallthrough: { variation: 'd' } })).rejects.toMatchObject({ code: 'INVALID' })
})

test('an export of an invalid flag is no change to the mesh that it comes from', async () => {
  const { first } = await withoutServed()
  const document = runAtOnce(first.catalog.exportDocument())
  const { value: report } = await first.catalog.importDocument(document, 'replace', ns, first)
  expect(report.flags).toMatchObject({ updated: 0, unchanged: 1 })
})

test('a flag whose segment another node deleted can be switched off', async () => {
  const rules = [{ if: { segment: 'staff' }, serve: { variation: 'on' } }]
  const mesh = createTestMesh(2)
  const [a, b] = mesh.nodes as [TestNode, TestNode]
  await a.catalog.segments.create(ns, { key: 'staff', included: ['ann'] }, a)
  await a.catalog.flags.create(ns, { key: 'f', enabled: true }, a)
  await mesh.converged()
  mesh.cut()
  await a.catalog.segments.remove(ns, 'staff', a)
  await b.catalog.flags.patch(ns, 'f', { rules }, b)
  mesh.heal()
  await mesh.converged()
  await a.catalog.flags.patch(ns, 'f', { enabled: false }, a)
  expect(a.catalog.flags.get(ns, 'f')).toMatchObject({ enabled: false, rules })
  const { value: report } = await a.catalog.importDocument(runAtOnce(a.catalog.exportDocument()), 'merge', ns, a)
  expect(report.flags).toMatchObject({ updated: 0, unchanged: 1 })
})

test('a flag that grew too large, or got too many environments, by two edits can be switched off', heavy, async () => {
  const rules = (text: string) => [
    { if: { attribute: 'x', op: 'eq', values: [text.repeat(40_000)] }, serve: { variation: 'on' } },
  ]
  const named = (prefix: string) =>
    Object.fromEntries(Array.from({ length: 600 }, (_, index) => [`${prefix}${index}`, { enabled: true }]))
  const { first } = await merged(
    { key: 'f', enabled: true },
    (node) => node.catalog.flags.patch(ns, 'f', { rules: rules('a'), environments: named('a') }, node),
    (node) =>
      node.catalog.flags.patch(ns, 'f', { environments: { ...named('b'), large: { rules: rules('b') } } }, node),
  )
  const edit = (patch: object) => first.catalog.flags.patch(ns, 'f', patch, first)
  await edit({ enabled: false, environments: { a7: { enabled: false } } })
  expect(first.catalog.flags.get(ns, 'f')).toMatchObject({ enabled: false, environments: { a7: { enabled: false } } })
  await expect(edit({ description: 'x'.repeat(1_000) })).rejects.toThrow('bytes of JSON')
  await expect(edit({ environments: { another: { enabled: false } } })).rejects.toMatchObject({ code: 'MALFORMED' })
  await edit({ rules: null })
})

test('a write is answered as it was stored, though the flag is deleted before all peers have acknowledged it', async () => {
  const mesh = createTestMesh(2)
  const [a, b] = mesh.nodes as [TestNode, TestNode]
  const ack = { ack: 'all', timeoutMs: 300 } as const
  mesh.cut()
  const writing = a.catalog.flags.create(ns, { key: 'late' }, { ...a, ack })
  await expect.poll(() => a.catalog.flags.get(ns, 'late')).toBeDefined()
  await a.catalog.flags.remove(ns, 'late', a)
  expect(await writing).toMatchObject({ created: true, value: { key: 'late' } })
  expect(a.catalog.flags.history(ns, 'late').map(({ change }) => change)).toEqual(['deleted', 'created'])
  expect(b.catalog.flags.get(ns, 'late')).toBeUndefined()
})
