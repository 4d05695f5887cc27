import fc from 'fast-check'
import { afterEach, expect, test, vi } from 'vitest'
import { runAtOnce } from '../../../src/base/pauses/steps.ts'
import { type PastDeps, rulesetAt } from '../../../src/catalog/audit-log/past-ruleset.ts'
import { createFlagModel, createSegmentModel } from '../../../src/catalog/model/resource-model.ts'
import type { Flag, Segment } from '../../../src/evaluation/model/model.ts'
import { inputCount } from '../../support/input-count.ts'
import { writeAs } from '../../support/write-as.ts'
import { createTestMesh, type TestNode } from '../testbed.ts'

const ns = 'default'
const startMs = Date.parse('2026-11-20T10:00:00Z')

/** Sets the date and leaves the timers running, so that the mesh keeps working. */
function clockAt(ms: number): void {
  vi.setSystemTime(ms)
}

afterEach(() => {
  vi.useRealTimers()
})

const segment = { key: 'beta', included: ['ann'] }
const flag = { key: 'f', enabled: true, rules: [{ if: { segment: 'beta' }, serve: { variation: 'off' } }] }

test('a past version of a flag uses the segments of the same time', async () => {
  const { catalog, actor } = createTestMesh(1).nodes[0]!
  clockAt(startMs)
  await catalog.segments.create(ns, segment, writeAs(actor))
  await catalog.flags.create(ns, flag, writeAs(actor))
  clockAt(startMs + 10_000)
  await catalog.segments.put(ns, 'beta', { included: ['bob'] }, writeAs(actor))
  clockAt(startMs + 20_000)
  await catalog.flags.remove(ns, 'f', writeAs(actor))

  async function answered(atMs: number, targetingKey: string): Promise<unknown> {
    const past = await catalog.rulesetAt({ namespace: ns, key: 'f', atMs })
    return past.find(ns, 'default', 'f')?.evaluate({ targetingKey }, atMs).value
  }
  expect(await answered(startMs - 1, 'ann')).toBeUndefined()
  expect([await answered(startMs, 'ann'), await answered(startMs, 'bob')]).toEqual([false, true])
  expect([await answered(startMs + 15_000, 'ann'), await answered(startMs + 15_000, 'bob')]).toEqual([true, false])
  expect(await answered(startMs + 20_000, 'ann')).toBeUndefined()
})

/** Returns a node whose log has lost all entries of the flag `f` through other changes. */
async function forgetful(change: (node: TestNode) => Promise<unknown>): Promise<TestNode> {
  const node = createTestMesh(1, { logEntriesMax: 3 }).nodes[0]!
  clockAt(startMs)
  await node.catalog.flags.create(ns, { key: 'f', enabled: true }, node)
  clockAt(startMs + 10_000)
  await change(node)
  clockAt(startMs + 20_000)
  for (const key of ['a', 'b', 'c']) await node.catalog.flags.create(ns, { key }, node)
  expect(node.catalog.flags.history(ns, 'f')).toEqual([])
  return node
}

test('flags without changes since that time need no history', async () => {
  const { catalog } = await forgetful((node) => node.catalog.flags.patch(ns, 'f', { description: 'dear' }, node))
  const past = await catalog.rulesetAt({ namespace: ns, key: 'f', atMs: startMs + 15_000 })
  expect(past.flag(ns, 'f')).toMatchObject({ description: 'dear' })
})

test('a time before the start of the log returns an error', async () => {
  const changes: ((node: TestNode) => Promise<unknown>)[] = [
    (node) => node.catalog.flags.patch(ns, 'f', { enabled: false }, node),
    (node) => node.catalog.flags.remove(ns, 'f', node),
  ]
  for (const change of changes) {
    const { catalog } = await forgetful(change)
    const past = catalog.rulesetAt({ namespace: ns, key: 'f', atMs: startMs + 5_000 })
    await expect(past).rejects.toMatchObject({
      code: 'NOT_FOUND',
      message: expect.stringContaining('does not go back far enough'),
    })
  }
})

test('the error names the oldest known change, and flags created later do not exist', async () => {
  const node = await forgetful((node) => node.catalog.flags.patch(ns, 'f', { description: 'dear' }, node))
  const { catalog } = node
  clockAt(startMs + 30_000)
  await catalog.flags.patch(ns, 'f', { enabled: false }, node)
  const at = (key: string, atMs: number) => catalog.rulesetAt({ namespace: ns, key, atMs: startMs + atMs })
  await expect(at('f', 1)).rejects.toThrow('starts with a change on 2026-11-20T10:00:30.000Z')
  expect((await at('f', 25_000)).flag(ns, 'f')).toMatchObject({ enabled: true, description: 'dear' })
  expect((await at('f', 30_000)).flag(ns, 'f')).toMatchObject({ enabled: false, description: 'dear' })
  expect((await at('c', 10_000)).flag(ns, 'c')).toBeUndefined()
})

/** Returns the log as version 0.1.0 wrote it: its entries do not name the life of the flag. */
function withoutLives({ catalog, rules }: TestNode): PastDeps<Flag, Segment> {
  const { ruleset, flags } = catalog
  const history = () => flags.history(ns, 'f').map(({ life: _, ...entry }) => entry)
  const readEntries = () => history().toReversed()
  const log = {
    history,
    readEntries,
    definitionBefore: catalog.log.definitionBefore,
    completeSinceMs: () => Number.NEGATIVE_INFINITY,
    environments: () => [],
  }
  const models = { flags: createFlagModel(ruleset), segments: createSegmentModel(ruleset) }
  return { ...models, log, ruleset, collection: rules }
}

test('a flag that was created again has nothing of its earlier life, also in the past', async () => {
  const mesh = createTestMesh(2)
  const [a, b] = mesh.nodes as [TestNode, TestNode]
  const body = { key: 'f', enabled: true }
  clockAt(startMs)
  await a.catalog.flags.create(ns, body, a)
  await mesh.converged()
  mesh.cut()
  clockAt(startMs + 1_000)
  await a.catalog.flags.patch(ns, 'f', { environments: { prod: { enabled: false } } }, a)
  clockAt(startMs + 2_000)
  await b.catalog.flags.remove(ns, 'f', b)
  mesh.heal()
  await mesh.converged()
  clockAt(startMs + 3_000)
  await b.catalog.flags.create(ns, body, b)
  clockAt(startMs + 4_000)
  await b.catalog.flags.patch(ns, 'f', { owner: 'x' }, b)
  await mesh.converged()
  const question = { namespace: ns, key: 'f', atMs: startMs + 3_500 }
  for (const node of mesh.nodes) {
    for (const past of [await node.catalog.rulesetAt(question), runAtOnce(rulesetAt(withoutLives(node), question))])
      expect(past.find(ns, 'prod', 'f')?.evaluate({}, 0)).toMatchObject({ value: true })
  }
})

type Step = { readonly node: number; readonly kind: 'flag' | 'segment' | 'delete' | 'part'; readonly value: number }
const step: fc.Arbitrary<Step> = fc.record({
  node: fc.nat(1),
  kind: fc.constantFrom('flag', 'segment', 'delete', 'part'),
  value: fc.nat(4),
})

test('the log restores the flag and segment of any time', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 1, maxLength: 12 }), async (steps) => {
      const mesh = createTestMesh(2)
      const [first] = mesh.nodes as [(typeof mesh.nodes)[number], ...unknown[]]
      const held: { atMs: number; flag: Flag | undefined; segment: Segment | undefined }[] = []
      let atMs = startMs
      clockAt(atMs)
      await first.catalog.segments.create(ns, segment, writeAs(first.actor))
      await mesh.converged()
      for (const { node, kind, value } of steps) {
        atMs += 1_000
        clockAt(atMs)
        await write(mesh.nodes[node]!, kind, value)
        await mesh.converged()
        const { ruleset } = first.catalog
        held.push({ atMs, flag: ruleset.flag(ns, 'f'), segment: ruleset.segment(ns, 'beta') })
      }
      for (const { atMs, ...then } of held) {
        const past = await mesh.nodes[1]!.catalog.rulesetAt({ namespace: ns, key: 'f', atMs: atMs + 500 })
        expect(comparable(past.flag(ns, 'f'))).toEqual(comparable(then.flag))
        if (then.flag) expect(comparable(past.segment(ns, 'beta'))).toEqual(comparable(then.segment))
      }
    }),
    { numRuns: inputCount(20) },
  )
})

async function write(
  { catalog, actor }: ReturnType<typeof createTestMesh>['nodes'][number],
  kind: Step['kind'],
  value: number,
) {
  const options = writeAs(actor)
  if (kind === 'segment') await catalog.segments.put(ns, 'beta', { included: [`user-${value}`] }, options)
  else if (kind === 'flag') await catalog.flags.put(ns, 'f', { ...flag, description: `${value}` }, options)
  else if (!catalog.flags.get(ns, 'f')) return
  else if (kind === 'delete') await catalog.flags.remove(ns, 'f', options)
  else await catalog.flags.patch(ns, 'f', { environments: { qa: { enabled: value > 2 } } }, options)
}

/** Removes the times and authors, because the log derives them from its remaining entries. */
function comparable(resource: Flag | Segment | undefined): unknown {
  if (!resource) return undefined
  const { version: _v, createdAt: _c, updatedAt: _u, updatedBy: _b, ...definition } = resource
  return definition
}
