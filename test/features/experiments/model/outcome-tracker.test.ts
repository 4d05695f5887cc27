import { expect, test } from 'vitest'
import { randomFraction, seededRandom } from '../../../../src/base/random.ts'
import { checkout, meshOf, startMs } from '../../../support/outcome-mesh.ts'

test('subjects are served at one node and buy at another, and all nodes report the same', () => {
  const { all, exchange } = meshOf(3)
  const random = seededRandom(1)
  const bought = { on: 0, off: 0 }
  for (let user = 0; user < 3_000; user++) {
    const context = { targetingKey: `user-${user}` }
    const variation = all[user % 3]!.serve(context) as 'on' | 'off'
    // A returning subject counts once, even on another node.
    all[(user + 1) % 3]!.serve(context, startMs + 500)
    if (randomFraction(random) >= (variation === 'on' ? 0.2 : 0.1)) continue
    bought[variation]++
    all[(user + 1) % 3]!.track({ event: 'purchase', context })
    all[(user + 2) % 3]!.track({ event: 'purchase', context })
  }
  exchange()
  const [report, ...others] = all.map((node) => node.report())
  for (const other of others) expect(other).toEqual(report)
  const [on, off] = report!.events[0]!.variations
  expect(report!.subjects).toBe(3_000)
  expect(on!.subjects + off!.subjects).toBe(3_000)
  expect([on!.outcomes, off!.outcomes]).toEqual([bought.on, bought.off])
  expect(on!.difference!.low).toBeGreaterThan(0)
  expect(report!.sampleRatio.mismatch).toBe(false)
  expect(report!.verdict).toMatch(
    /^"on" is better than "off": "purchase" is .* points higher\. The experiment has not covered all days/,
  )
})

test('the values of a subject are summed up to the cap', () => {
  const { all, exchange } = meshOf(2)
  for (let user = 0; user < 200; user++) {
    const context = { targetingKey: `user-${user}` }
    all[0]!.serve(context)
    all[0]!.track({ event: 'revenue', context, value: 10 })
    all[1]!.track({ event: 'revenue', context, value: user === 7 ? 1e9 : 20 })
  }
  exchange()
  // A node reports outcomes only after it has received the exposure from its peer.
  exchange()
  const variations = all[1]!.report().events[1]!.variations
  expect(variations.reduce((sum, { estimate, subjects }) => sum + estimate * subjects, 0)).toBeCloseTo(199 * 30 + 100)
  expect(variations.reduce((sum, { capped = 0 }) => sum + capped, 0)).toBe(1)
})

test('events before the exposure do not count', () => {
  const { all, exchange } = meshOf(1)
  const context = { targetingKey: 'early' }
  expect(all[0]!.track({ event: 'purchase', context }, startMs)).toBe('taken')
  all[0]!.serve(context, startMs + 10_000)
  exchange()
  const outcomes = () => all[0]!.report().events[0]!.variations.reduce((sum, one) => sum + one.outcomes, 0)
  expect(outcomes()).toBe(0)
  all[0]!.track({ event: 'purchase', context }, startMs + 20_000)
  expect(outcomes()).toBe(1)
})

test('unknown events and events of subjects outside of the rollout have separate counts', () => {
  const { all } = meshOf(1, { ...checkout, overrides: { targetingKey: { boss: 'on' } } })
  expect(all[0]!.track({ event: 'typo', context: { targetingKey: 'user-1' } })).toBe('unknownEvent')
  expect(all[0]!.track({ event: 'purchase', context: { targetingKey: 'boss' } })).toBe('notSplit')
  expect(all[0]!.track({ event: 'purchase', context: {} })).toBe('notSplit')
})

test('an exposure from a client counts only if the variation is possible', () => {
  const { all } = meshOf(1)
  const context = { targetingKey: 'user-1' }
  const variation = all[0]!.serve(context)!
  const { all: fresh } = meshOf(1)
  const exposure = { flag: 'new-checkout', variation }
  const other = { flag: 'new-checkout', variation: variation === 'on' ? 'off' : 'on' }
  expect(fresh[0]!.track({ event: 'shown', context, exposure: other })).toBe('notSplit')
  expect(fresh[0]!.report().subjects).toBe(0)
  expect(fresh[0]!.track({ event: 'shown', context, exposure })).toBe('taken')
  expect(fresh[0]!.report().subjects).toBe(1)
})

test('a ramp under a falling base rate shows no effect where there is none', () => {
  const at = new Date(startMs + 3_600_000).toISOString()
  const weights = (on: number) => [
    { variation: 'on', weight: on },
    { variation: 'off', weight: 10_000 - on },
  ]
  const rollout = { weights: weights(1_000), schedule: [{ at, weights: weights(5_000) }] }
  const { all, exchange } = meshOf(1, { ...checkout, fallthrough: { rollout } })
  const random = seededRandom(2)
  for (let user = 0; user < 4_000; user++) {
    const context = { targetingKey: `user-${user}` }
    const isLate = user >= 2_000
    const nowMs = startMs + (isLate ? 7_200_000 : 0)
    all[0]!.serve(context, nowMs)
    if (randomFraction(random) < (isLate ? 0.05 : 0.4)) all[0]!.track({ event: 'purchase', context }, nowMs + 1_000)
  }
  exchange()
  const report = all[0]!.report(startMs + 8_000_000)
  const [on, off] = report.events[0]!.variations
  // The raw rates suggest harm.
  expect(on!.estimate).toBeLessThan(off!.estimate - 0.05)
  expect(Math.abs(on!.difference!.estimate)).toBeLessThan(0.05)
  expect(report.verdict).toMatch(/^No significant difference/)
})

test('when a comparison is over, its registers go', () => {
  const { all } = meshOf(1)
  all[0]!.serve({ targetingKey: 'user-1' })
  const { samples } = all[0]!
  const [register] = samples.flush({ wallMs: startMs })
  samples.take(register!.key, register!.value)
  const id = register!.key.split('|')[2]!.split('.')[0]!
  expect(samples.retain(new Set([id]), startMs)).toEqual([])
  expect(samples.retain(new Set(), startMs)).toEqual([])
  expect(samples.retain(new Set(), startMs + 3_600_000)).toEqual([{ key: register!.key, value: new Uint8Array() }])
  expect(all[0]!.report().subjects).toBe(0)
})
