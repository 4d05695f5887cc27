import { pino } from 'pino'
import { expect, onTestFinished, test, vi } from 'vitest'
import { randomFraction, seededRandom } from '../../../../src/base/random.ts'
import { findDefaultRollout } from '../../../../src/evaluation/model/served.ts'
import { ActiveComparisons } from '../../../../src/features/experiments/model/active-comparisons.ts'
import { groupByFirstVariation } from '../../../../src/features/experiments/model/compare.ts'
import { ComparisonSample } from '../../../../src/features/experiments/model/comparison-sample.ts'
import { pooled } from '../../../../src/features/experiments/model/stratum.ts'
import { toSubjectKey } from '../../../../src/features/experiments/model/subject-hash.ts'
import { type AutomationDeps, automateRollouts } from '../../../../src/features/releases/automation.ts'
import { BanditUpdater } from '../../../../src/features/releases/model/bandit-updater.ts'
import { createTestbed } from '../../../http/testbed.ts'
import { meshOf, sha256, startMs } from '../../../support/outcome-mesh.ts'

const weights = [
  { variation: 'a', weight: 3_334 },
  { variation: 'b', weight: 3_333 },
  { variation: 'c', weight: 3_333 },
]
const rollout = { weights, bandit: { event: 'purchase' } }
const flag = {
  key: 'headline',
  type: 'string',
  enabled: true,
  variations: { a: 'A', b: 'B', c: 'C' },
  fallthrough: { rollout },
}
const hourMs = 3_600_000

test('after each slice all nodes find the same weights: more for what does better, and some for the rest; one of them writes', () => {
  const { all, exchange, ruleset } = meshOf(3, flag)
  const random = seededRandom(1)
  const rates = { a: 0.05, b: 0.05, c: 0.15 }
  for (let user = 0; user < 3_000; user++) {
    const context = { targetingKey: `user-${user}` }
    const variation = all[user % 3]!.serve(context) as keyof typeof rates
    if (randomFraction(random) < rates[variation]) all[(user + 1) % 3]!.track({ event: 'purchase', context })
  }
  exchange()
  exchange()
  const [moved] = new ActiveComparisons(ruleset, sha256).at('root', 0).bandits
  const keepers = all.map(({ tracker }) => new BanditUpdater(tracker, ruleset))
  const judged = (afterMs: number) =>
    keepers.map((keeper, rank) => keeper.judge(moved!, startMs + hourMs + afterMs, rank))
  // The slice in which the flag was written has not ended.
  expect(judged(130_000 - hourMs)).toEqual([undefined, undefined, undefined])
  expect(judged(119_000)).toEqual([undefined, undefined, undefined])
  const [change, ...others] = judged(120_000)
  expect(others).toEqual([undefined, undefined])
  expect(change).toMatchObject({
    version: moved!.flag.version,
    patch: {
      fallthrough: {
        rollout: {
          weights: [
            { variation: 'a', weight: 500 },
            { variation: 'b', weight: 500 },
            { variation: 'c', weight: 9_000 },
          ],
          bandit: { event: 'purchase', decidedAt: new Date(startMs + hourMs).toISOString() },
        },
      },
    },
    reason: expect.stringMatching(/^The bandit changed the weights by the rate of "purchase": \d+ of \d+ with "a", /),
  })
  expect(judged(150_000)).toEqual([undefined, change, change])
  expect(judged(200_000)).toEqual([undefined, undefined, undefined])
})

test('a subject who is moved to another variation counts for the first one', () => {
  const sample = new ComparisonSample({ kind: 'bandit', variations: ['a', 'b'], events: [] })
  const serve = (variation: number, hash: string, at: number) =>
    sample.expose(pooled, { variation, hash, bucket: 0 }, at)
  serve(1, 'aa00000000', 200)
  serve(0, 'aa00000000', 100)
  serve(1, 'bb00000000', 300)
  expect(groupByFirstVariation(sample).map((subjects) => [...subjects])).toEqual([
    [[toSubjectKey('aa00000000'), 100]],
    [[toSubjectKey('bb00000000'), 300]],
  ])
})

test.each<[string, object, string]>([
  ['a schedule', { schedule: [{ at: '2027-01-01T00:00:00Z', weights }] }, 'fallthrough.rollout.bandit'],
  ['a floor that leaves nothing', { bandit: { event: 'purchase', floor: 0.4 } }, 'fallthrough.rollout.bandit.floor'],
  ['slices of a minute', { bandit: { event: 'purchase', every: '1m' } }, 'fallthrough.rollout.bandit.every'],
])('a bandit with %s is rejected', async (_, more, path) => {
  const { send } = await createTestbed()
  const { json } = await send('POST', '/flags', { ...flag, fallthrough: { rollout: { ...rollout, ...more } } })
  expect(json).toMatchObject({ errors: [{ path }] })
})

test('a manual change of the percentage ends the bandit', async () => {
  const { send } = await createTestbed()
  const twoWay = {
    weights: ['on', 'off'].map((variation) => ({ variation, weight: 5_000 })),
    bandit: { event: 'purchase' },
  }
  expect(
    (await send('POST', '/flags', { key: 'banner', enabled: true, fallthrough: { rollout: twoWay } })).status,
  ).toBe(201)
  const { json } = await send('POST', '/flags/banner/rollout', { percentage: 20 })
  expect(json).toMatchObject({ fallthrough: { rollout: { weights: [{ weight: 2_000 }, { weight: 8_000 }] } } })
  expect(JSON.stringify(json)).not.toContain('bandit')
})

test('the bandits of two environments both learn, even after an unrelated change of their flag', async () => {
  vi.setSystemTime(startMs)
  onTestFinished(() => void vi.useRealTimers())
  const { send, catalog } = await createTestbed()
  await send('POST', '/flags', { ...flag, environments: { production: { fallthrough: { rollout } } } })
  vi.setSystemTime(startMs + hourMs + 130_000)
  await send('PATCH', '/flags/headline', { owner: 'web' })
  const arms = new Map([
    ['a', { n: 1_000, x: 0 }],
    ['b', { n: 1_000, x: 0 }],
    ['c', { n: 1_000, x: 500 }],
  ])
  const inForce = () => new ActiveComparisons(catalog.ruleset, sha256).at('root', Date.now())
  await automateRollouts({
    isStarting: () => false,
    peersMissNodes: async () => false,
    catalog,
    outcomes: { tracker: { bandit: () => arms }, publish() {}, inForce },
    metrics: { judge: () => [] },
    releases: { judge: () => [], list: () => [] },
    refreshServices: () => undefined,
    rank: () => 0,
    outOfReach: () => 0,
    now: () => ({ wallMs: Date.now() }),
    logger: pino({ enabled: false }),
  } as unknown as AutomationDeps).checkRollouts()
  const bestIn = (name: string) =>
    findDefaultRollout(catalog.flags.get('default', 'headline')!, name)?.weights[2]?.weight
  await expect.poll(() => ['default', 'production'].map(bestIn)).toEqual([9_000, 9_000])
})
