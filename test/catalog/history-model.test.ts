// @module-tag heavy

import fc from 'fast-check'
import { afterEach, expect, test, vi } from 'vitest'
import { diffParts } from '../../src/authoring/edits/parts.ts'
import { FlagsError } from '../../src/base/errors.ts'
import { runAtOnce } from '../../src/base/pauses/steps.ts'
import type { DraftedChange } from '../../src/catalog/ports.ts'
import type { CompiledFlag, Ruleset } from '../../src/evaluation/ruleset/ruleset.ts'
import { inputCount } from '../support/input-count.ts'
import { createTestMesh, type TestMesh, type TestNode } from './testbed.ts'

/**
 * Applies random changes to a few flags, on one node or two, and records all answers. Compares them with what the nodes
 * say of the past, of planned changes and in exports.
 */

const numRuns = inputCount()
const ns = 'default'
const startMs = Date.parse('2026-11-20T10:00:00Z')
const keys = ['f', 'g']
const environments = ['default', 'qa', 'prod']
const contexts = [{ targetingKey: 'ann' }, { targetingKey: 'bob', plan: 'pro' }]

const inSegment = { if: { segment: 's' }, serve: { variation: 'b' } }
const forPro = { id: 'pro', if: { attribute: 'plan', op: 'eq', values: ['pro'] }, serve: { variation: 'c' } }
const half = {
  weights: [
    { variation: 'a', weight: 5_000 },
    { variation: 'b', weight: 5_000 },
  ],
}
const base = {
  type: 'string',
  variations: { a: 'a', b: 'b', c: 'c' },
  offVariation: 'a',
  fallthrough: { variation: 'b' },
}
const bodies = [
  { ...base, enabled: true },
  { ...base, enabled: true, rules: [inSegment, forPro], environments: { qa: { enabled: false } } },
  { ...base, enabled: false, switchSchedule: [{ at: new Date(startMs + 4_000).toISOString(), enabled: true }] },
  { ...base, enabled: true, environments: { prod: { rules: [forPro], fallthrough: { rollout: half } } } },
  { ...base, variations: { a: 'A', b: 'B' }, enabled: true, prerequisites: [{ flag: 'g', variations: ['b'] }] },
]
const patches: readonly object[] = [
  { enabled: true },
  { enabled: false },
  { description: 'x', owner: null },
  { fallthrough: { variation: 'c' } },
  { fallthrough: { rollout: half, variation: null } },
  { variations: { c: null } },
  { variations: { c: 'C' } },
  { rules: [forPro] },
  { rules: null },
  { environments: { qa: { enabled: true } } },
  { environments: { qa: null } },
  { environments: { prod: { offVariation: 'c', enabled: false } } },
  { switchSchedule: [{ at: new Date(startMs + 6_000).toISOString(), enabled: false }] },
]

const kinds = ['create', 'put', 'patch', 'remove', 'segment', 'import', 'rollback', 'undo', 'settle'] as const

/** The changes of one run. A few kinds that repeat often combine in more ways than many kinds. */
const repertoire = fc.record({
  kinds: fc.shuffledSubarray([...kinds], { minLength: 2, maxLength: 5 }),
  bodies: fc.shuffledSubarray(bodies, { minLength: 1, maxLength: 2 }),
  patches: fc.shuffledSubarray([...patches], { minLength: 2, maxLength: 4 }),
})
type Repertoire = typeof repertoire extends fc.Arbitrary<infer T> ? T : never

interface Step {
  readonly kind: number
  readonly node: number
  readonly key: string
  readonly choice: number
  /** The other node makes the next change before it receives this one. */
  readonly isApart: boolean
}

const step: fc.Arbitrary<Step> = fc.record({
  kind: fc.nat(60),
  node: fc.nat(1),
  key: fc.constantFrom('f', 'f', 'f', 'g'),
  choice: fc.nat(60),
  isApart: fc.nat(3).map((drawn) => drawn === 0),
})

const pick = <T>(from: readonly T[], choice: number): T => from[choice % from.length] as T

/** Returns all answers of a flag. */
function responsesOf(find: (environment: string) => CompiledFlag | undefined, nowMs: number): unknown {
  return environments.map((environment) =>
    contexts.map((context) => {
      const flag = find(environment)
      const { value, reason, errorCode } = flag?.evaluate(context, nowMs) ?? {}
      return { value, reason, errorCode, version: flag?.version || undefined }
    }),
  )
}

const responses = (ruleset: Ruleset, nowMs: number) =>
  keys.map((key) => responsesOf((environment) => ruleset.find(ns, environment, key), nowMs))

/** Undoes a change of a flag. Checks that only the parts of that change are different. */
async function undo({ catalog, ...node }: TestNode, key: string, choice: number): Promise<void> {
  const history = catalog.flags.history(ns, key).slice(0, 3)
  if (history.length === 0) return
  const entry = pick(history, choice)
  const held = catalog.flags.get(ns, key)
  const partsOf = (one: typeof entry) =>
    diffParts(catalog.log.definitionBefore(one) as object | null, one.after as object | null)
  // A switch-off that only repeats the one before it is the same change.
  const earlier = catalog.flags.history(ns, key).slice(history.indexOf(entry))
  const first = earlier.find((one) => !one.stops?.length || partsOf(one).length > 0)
  const mayChange = new Set(partsOf(first?.stops?.length ? first : entry).map(({ path }) => path))
  await catalog.undo({ version: entry.version, kind: 'flag', key }, node)
  const changed = diffParts(held ?? null, catalog.flags.get(ns, key) ?? null).map(({ path }) => path)
  expect(changed.filter((path) => !mayChange.has(path))).toEqual([])
}

/** Writes, and compares the responses with those of the draft. */
async function previewed(node: TestNode, key: string, change: DraftedChange, write: () => Promise<unknown>) {
  const { flags, ruleset } = node.catalog
  const { definition: draft } = flags.draft(ns, change)
  const foretold = responsesOf((environment) => ruleset.draft(draft, environment), Date.now())
  await write()
  const found = responsesOf((environment) => ruleset.find(ns, environment, key), Date.now())
  // A draft has no version.
  expect(found).toMatchObject(JSON.parse(JSON.stringify(foretold)))
}

async function change(node: TestNode, { key, choice, ...step }: Step, { kinds, bodies, patches }: Repertoire) {
  const { flags, segments, importDocument } = node.catalog
  const kind = pick([...kinds, 'patch'], step.kind)
  const body = { ...pick(bodies, choice), key }
  if (kind === 'create') await flags.create(ns, body, node)
  else if (kind === 'put') await previewed(node, key, { body }, () => flags.put(ns, key, body, node))
  else if (kind === 'patch') {
    const patch = pick(patches, choice)
    await previewed(node, key, { key, patch }, () => flags.patch(ns, key, patch, node))
  } else if (kind === 'remove') await flags.remove(ns, key, node)
  else if (kind === 'segment') await segments.put(ns, 's', { included: [pick(['ann', 'bob'], choice)] }, node)
  else if (kind === 'undo') await undo(node, key, choice)
  else if (kind === 'settle') await node.catalog.stopSettler.settle(ns, key, node.actor)
  else if (kind === 'import') {
    const document = { flags: [body, { ...pick(bodies, choice + 1), key: 'g' }].slice(0, key === 'g' ? 1 : 2) }
    const mode = choice % 3 === 0 ? 'replace' : 'merge'
    const planned = await importDocument(document, mode, ns, { ...node, kind: 'preview' })
    const { plan, changes: _, dryRun: _d, ...foretold } = planned.value
    const { value } = await importDocument(document, mode, ns, { ...node, ...(plan && { ifMatch: plan }) })
    expect(value).toEqual(foretold)
  } else {
    const entry = pick(flags.history(ns, key).concat(), choice)
    if (!entry?.after) return
    const { value } = await flags.rollback(ns, key, entry.version, node)
    expect(diffParts(value as never, entry.after as never)).toEqual([])
  }
}

/** A rejected change must have no effect. */
async function attempt(node: TestNode, step: Step, from: Repertoire): Promise<void> {
  const before = runAtOnce(node.catalog.exportDocument())
  try {
    await change(node, step, from)
  } catch (error) {
    if (!(error instanceof FlagsError)) throw error
    expect(runAtOnce(node.catalog.exportDocument())).toEqual(before)
  }
}

async function run(mesh: TestMesh, steps: readonly Step[], from: Repertoire): Promise<void> {
  const [first] = mesh.nodes as [TestNode]
  const recorded: { readonly atMs: number; readonly answers: readonly unknown[] }[] = []
  let nowMs = startMs
  function pass(): void {
    nowMs += 500
    vi.setSystemTime(nowMs)
  }
  pass()
  await first.catalog.segments.create(ns, { key: 's', included: ['ann'] }, first)
  for (const [index, key] of keys.entries()) await first.catalog.flags.create(ns, { ...bodies[index], key }, first)
  await mesh.converged()
  for (const [index, step] of steps.entries()) {
    const node = pick(mesh.nodes, step.node)
    const isApart = step.isApart && mesh.nodes.length > 1
    if (isApart) mesh.cut()
    pass()
    await attempt(node, step, from)
    const next = steps[index + 1]
    if (isApart && next) {
      pass()
      await attempt(pick(mesh.nodes, step.node + 1), next, from)
    }
    if (isApart) mesh.heal()
    await mesh.converged()
    for (const { catalog } of mesh.nodes)
      expect(responses(catalog.ruleset, nowMs)).toEqual(responses(first.catalog.ruleset, nowMs))
    recorded.push({ atMs: nowMs, answers: responses(first.catalog.ruleset, nowMs) })
  }
  for (const { catalog } of mesh.nodes) {
    for (const { atMs, answers } of recorded) {
      for (const [index, key] of keys.entries()) {
        const past = await catalog.rulesetAt({ namespace: ns, key, atMs })
        expect([atMs, key, responsesOf((environment) => past.find(ns, environment, key), atMs)]).toEqual([
          atMs,
          key,
          answers[index],
        ])
      }
    }
  }
  const document = runAtOnce(first.catalog.exportDocument())
  const { value: again } = await first.catalog.importDocument(document, 'replace', ns, { ...first, kind: 'preview' })
  expect(again.changes).toEqual([])
  mesh.stop()
}

afterEach(() => {
  vi.useRealTimers()
})

test.each([1, 2])(
  'past answers, previews, rollbacks, undo and exports of %i node(s) agree with what was answered',
  async (size) => {
    await fc.assert(
      fc.asyncProperty(fc.array(step, { minLength: 4, maxLength: 12 }), repertoire, (steps, from) =>
        run(createTestMesh(size, { pace: 10 }), steps, from),
      ),
      { numRuns },
    )
  },
)
