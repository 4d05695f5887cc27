import fc from 'fast-check'
import { expect, test } from 'vitest'
import { sampledVariationsMax } from '../../../../src/base/limits.ts'
import { runAtOnce } from '../../../../src/base/pauses/steps.ts'
import { randomFraction, seededRandom } from '../../../../src/base/random.ts'
import type { RegisterChange } from '../../../../src/base/register.ts'
import { usageCollection } from '../../../../src/counters/usage-collection.ts'
import { parseFlag } from '../../../../src/evaluation/compile/check/parse.ts'
import type { Guard } from '../../../../src/evaluation/model/model.ts'
import { splitFlag } from '../../../../src/evaluation/ruleset/registers.ts'
import { ActiveComparisons } from '../../../../src/features/experiments/model/active-comparisons.ts'
import { GuardChecker } from '../../../../src/features/releases/model/guard-checker.ts'
import { inputCount } from '../../../support/input-count.ts'
import { meshOf, sha256, startMs } from '../../../support/outcome-mesh.ts'

const weights = (on: number) => [
  { variation: 'on', weight: on },
  { variation: 'off', weight: 10_000 - on },
]
// A constant, because the linter treats an object with the property `then` as a promise.
const action = 'then'
const guard: Guard = { event: 'error', against: 'off', [action]: 'off' }

function guarded(nodes: number, rollout: object, more: object = {}) {
  const mesh = meshOf(nodes, { key: 'risky', enabled: true, fallthrough: { rollout }, ...more })
  const [watched] = new ActiveComparisons(mesh.ruleset, sha256).at('root', 0).guarded
  const keepers = mesh.all.map(({ tracker }) => new GuardChecker(tracker))
  /** Serves users on one node and reports their errors on another. `rates` are the error rates of `on` and `off`. */
  function happen(users: number, rates: { readonly on: number; readonly off: number }, seed = 1) {
    const random = seededRandom(seed)
    for (let user = 0; user < users; user++) {
      const context = { targetingKey: `user-${seed}-${user}` }
      const variation = mesh.all[user % nodes]!.serve(context) as 'on' | 'off'
      if (randomFraction(random) < rates[variation]) mesh.all[(user + 1) % nodes]!.track({ event: 'error', context })
    }
    mesh.exchange()
    mesh.exchange()
  }
  return { ...mesh, happen, watched: watched!, keepers }
}

test('every one of five nodes finds the harm that each saw a part of; they act in turns', () => {
  const { happen, watched, keepers } = guarded(5, { weights: weights(5_000), guards: [guard] })
  happen(400, { on: 0.1, off: 0.05 })
  expect(keepers.map((keeper) => keeper.judge(watched, startMs, 0))).toEqual(keepers.map(() => undefined))
  happen(3_000, { on: 0.1, off: 0.05 }, 2)
  const [first, ...others] = keepers.map((keeper, rank) => keeper.judge(watched, startMs, rank))
  expect(first).toMatchObject({ namespace: 'default', key: 'risky', patch: { enabled: false } })
  expect(first!.version).toBe(watched.flag.version)
  expect(first!.reason).toMatch(
    /^A guard turned the flag off: error rate: [\d.]+% with on \(.+\), .+ with off \(.+\)\.$/,
  )
  expect(others).toEqual(others.map(() => undefined))
  expect(keepers.map((keeper, rank) => keeper.judge(watched, startMs + 16_000, rank))).toEqual(keepers.map(() => first))
})

test('a node waits for its turn again after the harm has gone', () => {
  const { happen, watched, all } = guarded(1, { weights: weights(5_000), guards: [guard] })
  happen(4_000, { on: 0.2, off: 0.05 })
  let guards = all[0]!.tracker.guards(watched.flag, watched.environment, startMs)
  const keeper = new GuardChecker({ guards: () => guards })
  const judgeAfter = (ms: number) => keeper.judge(watched, startMs + ms, 1)
  const harm = guards
  expect(judgeAfter(0)).toBeUndefined()
  guards = []
  expect(judgeAfter(1_000)).toBeUndefined()
  guards = harm
  expect(judgeAfter(16_000)).toBeUndefined()
  expect(judgeAfter(32_000)).toMatchObject({ patch: { enabled: false } })
})

test('a harmless rollout continues, and so does one with less than the allowed harm', () => {
  const harmless = guarded(2, { weights: weights(5_000), guards: [guard] })
  harmless.happen(4_000, { on: 0.05, off: 0.05 })
  expect(harmless.keepers[0]!.judge(harmless.watched, startMs, 0)).toBeUndefined()
  const tolerated = guarded(2, { weights: weights(5_000), guards: [{ ...guard, worseBy: { absolute: 0.05 } }] })
  tolerated.happen(4_000, { on: 0.1, off: 0.05 })
  expect(tolerated.keepers[0]!.judge(tolerated.watched, startMs, 0)).toBeUndefined()
})

test('a guard that pauses keeps the weights in force, ends the schedule, and has nothing to do after the last step', () => {
  const at = (ms: number) => new Date(startMs + ms).toISOString()
  const schedule = [
    { at: at(-3_600_000), weights: weights(3_000) },
    { at: at(3_600_000), weights: weights(10_000) },
  ]
  const rollout = { weights: weights(1_000), schedule, salt: 'kept', guards: [{ ...guard, [action]: 'pause' }] }
  const { happen, watched, keepers } = guarded(1, rollout)
  happen(4_000, { on: 0.2, off: 0.05 })
  const paused = keepers[0]!.judge(watched, startMs, 0)
  expect(paused!.patch).toEqual({
    fallthrough: { rollout: { ...rollout, weights: weights(3_000), schedule: null, curve: null, waitingSteps: null } },
  })
  expect(keepers[0]!.judge(watched, startMs + 7_200_000, 0)).toBeUndefined()
})

test('a guard that finds harm when no schedule is left to pause reports it once', () => {
  const { happen, watched, keepers } = guarded(1, {
    weights: weights(5_000),
    guards: [{ ...guard, [action]: 'pause' }],
  })
  happen(3_000, { on: 0.1, off: 0.03 })
  const reported: string[] = []
  for (let check = 0; check < 2; check++)
    expect(keepers[0]!.judge(watched, startMs, 0, ({ variation }) => reported.push(variation))).toBeUndefined()
  expect(reported).toEqual(['on'])
})

test('a guard that turns the flag off acts although another one fired and has nothing left to pause', () => {
  const pausing = { ...guard, [action]: 'pause' }
  const { happen, watched, keepers } = guarded(1, { weights: weights(5_000), guards: [pausing, guard] })
  happen(4_000, { on: 0.2, off: 0.05 })
  expect(keepers[0]!.judge(watched, startMs, 0)).toMatchObject({ patch: { enabled: false } })
})

test('where an environment inherits the rollout, its guards judge by its own subjects and stop it alone', () => {
  const { ruleset } = guarded(
    1,
    { weights: weights(5_000), guards: [guard] },
    { environments: { qa: { enabled: true } } },
  )
  const { guarded: watched } = new ActiveComparisons(ruleset, sha256).at('root', 0)
  expect(watched.map(({ environment }) => environment)).toEqual(['default', 'qa'])
  expect(new Set(watched.map(({ id }) => id)).size).toBe(2)
})

test('evidence survives all changes except the one that the guard would make', () => {
  const rollout = (then: string, on = 5_000) => ({ weights: weights(on), guards: [{ ...guard, [action]: then }] })
  const idsAfter = (then: string) => {
    const { ruleset } = guarded(1, rollout(then))
    const watched = new ActiveComparisons(ruleset, sha256)
    let writes = 0
    return (change: object) => {
      const document = { key: 'risky', enabled: true, fallthrough: { rollout: rollout(then) }, ...change }
      const stamp = `${(startMs + ++writes).toString(16).padStart(12, '0')}00000000000000000001`
      const life = ruleset.generation('flag', 'default', 'risky')
      const [part] = 'description' in change ? ['definition'] : 'enabled' in change ? ['switch'] : ['targeting']
      const changed = splitFlag(parseFlag('default', document), life).filter(({ key }) => key.includes(`|${part}`))
      ruleset.apply(changed.map((write) => ({ ...write, stamp })))
      return watched.at(stamp, 0).guarded[0]!.id
    }
  }
  const stops = idsAfter('off')
  const first = stops({ description: 'a' })
  expect(stops({ description: 'b' })).toBe(first)
  expect(stops({ fallthrough: { rollout: rollout('off', 7_000) } })).toBe(first)
  expect(stops({ enabled: true })).not.toBe(first)
  const pauses = idsAfter('pause')
  const begun = pauses({ description: 'a' })
  expect(pauses({ enabled: true })).toBe(begun)
  expect(pauses({ fallthrough: { rollout: rollout('pause') } })).not.toBe(begun)
})

test('the guards of a release free their place with its last step, and then lack no data', () => {
  const endMs = startMs + 3_600_000
  const schedule = [{ at: new Date(endMs).toISOString(), weights: weights(10_000) }]
  const { happen, ruleset, watched, all } = guarded(1, { weights: weights(5_000), schedule, guards: [guard] })
  const { samples, tracker, serve } = all[0]!
  const comparisons = new ActiveComparisons(ruleset, sha256)
  const variations = Array.from({ length: sampledVariationsMax }, String)
  function stateAt(nowMs: number) {
    samples.retain(comparisons.at('root', nowMs).ids, nowMs)
    serve({ targetingKey: 'late' }, nowMs)
    const reported = tracker.guards(watched.flag, 'default', nowMs).length
    return {
      reported,
      watched: tracker.received(watched.flag, 'default', nowMs).length,
      isFull: samples.isFull({ variations }),
    }
  }
  happen(100, { on: 0, off: 0 })
  expect(stateAt(endMs - 1)).toEqual({ reported: 1, watched: 1, isFull: true })
  expect(stateAt(endMs)).toEqual({ reported: 1, watched: 0, isFull: false })
})

test('the subjects of a running comparison never expire, and those of an ended one do', () => {
  const { samples, serve } = meshOf(1).all[0]!
  serve({ targetingKey: 'first' })
  const [{ key, value }] = samples.flush({ wallMs: startMs }) as [RegisterChange]
  const { getRetentionMs, isCounted } = usageCollection({} as never).retention!
  const keptMs = (value: unknown) => getRetentionMs({ key } as never, () => ({ value }) as never)
  expect([keptMs(value), keptMs(new Uint8Array()), isCounted(key)]).toEqual([
    Number.POSITIVE_INFINITY,
    90 * 86_400_000,
    false,
  ])
})

test('harm from just before the last step stops the release, although the turn of the node comes after it', () => {
  const endMs = startMs + 3_600_000
  const schedule = [{ at: new Date(endMs).toISOString(), weights: weights(10_000) }]
  const { happen, ruleset, keepers, all } = guarded(2, { weights: weights(5_000), schedule, guards: [guard] })
  const comparisons = new ActiveComparisons(ruleset, sha256)
  function stopsAt(nowMs: number) {
    const { ids, guarded } = comparisons.at('root', nowMs)
    all[1]!.samples.retain(ids, nowMs)
    return guarded.flatMap((rollout) => keepers[1]!.judge(rollout, nowMs, 1) ?? [])
  }
  happen(4_000, { on: 0.2, off: 0.05 })
  expect(stopsAt(endMs - 1)).toHaveLength(0)
  expect(stopsAt(endMs + 4_000)).toHaveLength(1)
  expect(comparisons.at('root', endMs + 60_000).ids.size).toBe(0)
})

test('errors that hit all users trigger no guard at any pause of a batch, whatever its size and order', () => {
  const runLengths = fc.constantFrom(1, 2, 3, 500, Number.POSITIVE_INFINITY)
  const property = fc.property(fc.integer({ min: 100, max: 3_500 }), runLengths, (size, runLength) => {
    const { all, watched } = guarded(1, { weights: weights(5_000), guards: [guard] })
    const { serve, tracker } = all[0]!
    const users = Array.from({ length: size }, (_, user) => ({ targetingKey: `user-${user}` }))
    const { on = [], off = [] } = Object.groupBy(users, (user) => serve(user) as 'on' | 'off')
    const ordered = []
    while (ordered.length < size) ordered.push(...on.splice(0, runLength), ...off.splice(0, runLength))
    const batch = ordered.map((context) => ({ namespace: 'default', environment: 'default', event: 'error', context }))
    const report = () => tracker.guards(watched.flag, watched.environment, startMs)[0]!
    let pauses = 0
    for (const _ of tracker.track(batch, startMs)) if (++pauses % 150 === 0) report()
    const { served, control, fires } = report()
    expect({ errors: served.x + control.x, fires }).toEqual({ errors: size, fires: false })
  })
  fc.assert(property, { numRuns: inputCount(20) })
})

test.for(['errors', 'exposures'])('%s sorted by variation trigger no guard while they replicate', (kind) => {
  const { all, watched, compiled, exchange } = guarded(2, { weights: weights(5_000), guards: [guard] })
  const [sender, peer] = [all[0]!, all[1]!]
  const batch = Array.from({ length: 1_000 }, (_, user) => {
    const context = { targetingKey: `user-${user}` }
    const exposure = { flag: 'risky', variation: compiled.evaluate(context, startMs).variation! }
    const event = kind === 'errors' ? 'error' : 'shown'
    return { namespace: 'default', environment: 'default', event, context, exposure }
  }).sort((a, b) => b.exposure.variation.localeCompare(a.exposure.variation))
  for (const { context } of batch) {
    if (kind === 'errors') sender.serve(context)
    else peer.track({ event: 'error', context })
  }
  exchange()
  runAtOnce(sender.tracker.track(batch, startMs))
  const reports = sender.samples.flush({ wallMs: startMs }).map(({ key, value }) => {
    peer.take(key, value)
    peer.samples.flush({ wallMs: startMs })
    return peer.tracker.guards(watched.flag, watched.environment, startMs)[0]!
  })
  expect(reports.length).toBeGreaterThan(2)
  const { served, control, fires } = reports.at(-1)!
  expect({ errors: served.x + control.x, fires }).toEqual({ errors: 1_000, fires: false })
})
