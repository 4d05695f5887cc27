import { expect, test } from 'vitest'
import type { ExperimentReport } from '../../../../src/features/experiments/model/experiment-report.ts'
import type { GuardReport } from '../../../../src/features/experiments/model/guard-report.ts'
import { createVisited, ids, split } from './visits.ts'

type Visited = Awaited<ReturnType<typeof createVisited>>

async function guardOf({ call }: Visited, key: string): Promise<GuardReport> {
  const { guards } = await call<{ guards: GuardReport[] }>('GET', `/flags/${key}/guards`)
  return guards[0] as GuardReport
}

function reportOf({ call }: Visited, key: string): Promise<ExperimentReport> {
  return call('GET', `/flags/${key}/experiment`)
}

const weigh = ({ call }: Visited, key: string, rollout: object) =>
  call('PATCH', `/flags/${key}`, { fallthrough: { rollout } })

// A constant, because the linter treats an object with the property `then` as a promise.
const action = 'then'

/** Sends the same 3,000 subjects at each step of a rollout until the guard fires. Returns that step. */
async function firesAt(
  guard: object,
  steps: readonly { readonly weights: object; readonly rate: Record<string, number> }[],
): Promise<number> {
  const node = await createVisited()
  const guards = [{ event: 'event', against: 'off', [action]: 'off', ...guard }]
  const rollout = { weights: split(100), guards }
  await node.call('POST', '/flags', { key: 'ramp', enabled: true, fallthrough: { rollout } })
  let evidence = 0
  for (const [index, { weights, rate }] of steps.entries()) {
    await weigh(node, 'ramp', weights)
    await node.visit('ramp', 'event', ids(0, 3_000), rate)
    const found = await guardOf(node, 'ramp')
    expect(found.evidence).toBeGreaterThanOrEqual(evidence)
    evidence = found.evidence
    if (found.fires) return index
  }
  return -1
}

const growing = [100, 1_000, 5_000, 5_000]
const always = (rate: Record<string, number>) => growing.map((on) => ({ weights: { weights: split(on) }, rate }))

test('a guard counts returning subjects under each weight of a growing rollout', async () => {
  expect(await firesAt({}, always({ on: 20, off: 5 }))).toBe(1)
  expect(await firesAt({}, always({ on: 5, off: 5 }))).toBe(-1)
})

test('a guard also sees that returning subjects stop to do what they always did', async () => {
  expect(await firesAt({ better: 'up' }, always({ on: 10, off: 30 }))).toBe(1)
  expect(await firesAt({ better: 'up' }, always({ on: 30, off: 30 }))).toBe(-1)
})

test('a guard sees harm that begins after the weights have changed', async () => {
  const late = growing.map((on, index) => ({
    weights: { weights: split(on) },
    rate: { on: index < 2 ? 5 : 20, off: 5 },
  }))
  expect(await firesAt({}, late)).toBe(2)
})

test('a guard sees harm while the coverage grows', async () => {
  const steps = [100, 1_000, 2_500, 10_000].map((coverage) => ({
    weights: { weights: split(5_000), coverage },
    rate: { on: 20, off: 5 },
  }))
  expect(await firesAt({}, steps)).toBeGreaterThan(0)
})

const purchases = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }

test('an experiment counts events during its whole duration, also after changes of weights', async () => {
  const node = await createVisited()
  const rollout = { weights: split(5_000) }
  await node.call('POST', '/flags', { key: 'shop', enabled: true, fallthrough: { rollout }, experiment: purchases })
  await node.visit('shop', 'purchase', ids(0, 4_000), { on: 3, off: 2 })
  expect((await reportOf(node, 'shop')).verdict).toMatch(/^No significant difference/)
  await weigh(node, 'shop', { weights: split(5_100) })
  await node.visit('shop', 'purchase', ids(0, 4_000), { on: 30, off: 20 })
  const { events, verdict, subjects, sampleRatio } = await reportOf(node, 'shop')
  const [on, off] = events[0]!.variations
  expect(on!.estimate).toBeCloseTo(0.3, 1)
  expect(off!.estimate).toBeCloseTo(0.2, 1)
  expect(on!.difference!.low).toBeLessThan(0.1)
  expect(on!.difference!.high).toBeGreaterThan(0.1)
  expect(verdict).toMatch(/^"on" is better than "off"/)
  expect(subjects).toBe(4_000)
  expect(sampleRatio.mismatch).toBe(false)
})

test('returning subjects cause no sample ratio mismatch after a change of weights, and count once', async () => {
  const node = await createVisited()
  const rollout = { weights: split(2_000) }
  await node.call('POST', '/flags', { key: 'again', enabled: true, fallthrough: { rollout }, experiment: purchases })
  await node.visit('again', 'purchase', ids(0, 20_000), { on: 10, off: 10 })
  await weigh(node, 'again', { weights: split(5_000) })
  await node.visit('again', 'purchase', ids(0, 6_000), { on: 10, off: 10 })
  const { subjects, sampleRatio, verdict } = await reportOf(node, 'again')
  expect(sampleRatio.mismatch).toBe(false)
  expect(Math.abs(subjects / 20_000 - 1)).toBeLessThan(0.05)
  expect(verdict).toMatch(/^No significant difference/)
})

test('a proven difference stays proven while more subjects come', async () => {
  const node = await createVisited()
  const rollout = { weights: split(5_000) }
  await node.call('POST', '/flags', { key: 'basket', enabled: true, fallthrough: { rollout }, experiment: purchases })
  const verdicts: string[] = []
  for (let from = 0; from < 20_000; from += 1_000) {
    await node.visit('basket', 'purchase', ids(from, from + 1_000), { on: 25, off: 20 })
    const { events, verdict } = await reportOf(node, 'basket')
    const { low, high, p } = events[0]!.variations[0]!.difference!
    expect(p <= 0.05).toBe(low > 0 || high < 0)
    verdicts.push(verdict.split(':')[0]!)
  }
  const provenAt = verdicts.indexOf('"on" is better than "off"')
  expect(provenAt).toBeGreaterThan(0)
  expect(new Set(verdicts.slice(provenAt)).size).toBe(1)
})

test('subjects with two devices, which are split separately, cause no difference', async () => {
  const node = await createVisited()
  const serve = (salt: string) => ({ rollout: { weights: split(2_000), salt } })
  const rules = [{ if: { attribute: 'device', op: 'in', values: ['phone'] }, serve: serve('phone') }]
  const plans = { key: 'plans', enabled: true, rules, fallthrough: serve('desktop'), experiment: purchases }
  await node.call('POST', '/flags', plans)
  const phones = ids(0, 1_200).map((targetingKey) => ({ flagKey: 'plans', context: { targetingKey, device: 'phone' } }))
  await node.visit('plans', 'purchase', ids(0, 1_200), { on: 40, off: 40 })
  for (const from of [0, 600]) await node.call('POST', '/evaluate/batch', { requests: phones.slice(from, from + 600) })
  await node.visit('plans', 'purchase', ids(1_200, 4_000), { on: 10, off: 10 })
  const { events, switched, verdict } = await reportOf(node, 'plans')
  for (const { estimate } of events[0]!.variations) expect(Math.abs(estimate - 0.19)).toBeLessThan(0.03)
  expect(verdict).toMatch(/^No significant difference/)
  expect(switched).toBeGreaterThan(0.05)
})
