import { expect, test } from 'vitest'
import { lostBy } from '../../../../../bench/support/simulated-bandit.ts'
import { type Rollout, runRollout } from '../../../../../bench/support/simulated-rollouts.ts'
import type { GuardReport } from '../../../../../src/features/experiments/model/guard-report.ts'

/** `npm run bench -- statistics` runs the same simulations a hundred times as often. The seeds are fixed. */
const seeds = (count: number) => Array.from({ length: count }, (_, index) => index + 1)
const action = 'then'
const guards = [{ event: 'error', against: 'off', [action]: 'off' }]
const growing = { weights: [100, 1_000, 5_000, 5_000], subjects: 1_000, areReturning: true, guards, lookEvery: 250 }

function stopsOf(rollout: Rollout, runs: number): (number | undefined)[] {
  return seeds(runs).map((seed) => runRollout(seed, rollout, ({ guards }) => guards().some(({ fires }) => fires)))
}

test('a guard lets a harmless rollout grow, and stops a harmful one', () => {
  const harmless = stopsOf({ ...growing, rates: { error: { on: 0.05, off: 0.05 } } }, 20)
  expect(harmless.filter((visits) => visits !== undefined).length).toBeLessThanOrEqual(1)
  const harmful = stopsOf({ ...growing, rates: { error: { on: 0.3, off: 0.05 } } }, 10)
  expect(harmful).not.toContain(undefined)
})

test('three nodes that each see a part of the events find the same evidence', () => {
  const rates = { error: { on: 0.1, off: 0.05 } }
  const found: (readonly GuardReport[])[] = []
  const look = ({ everywhere }: { everywhere: () => readonly (readonly GuardReport[])[] }) => {
    found.push(...everywhere())
    return true
  }
  for (const nodes of [1, 3]) runRollout(1, { ...growing, weights: [5_000], rates, nodes, lookEvery: 1_000 }, look)
  expect(found).toHaveLength(4)
  expect(found[0]?.[0]?.affected).toBeGreaterThan(50)
  for (const guards of found) expect(guards).toEqual(found[0])
})

test('a bandit loses less than a fixed split', () => {
  const run = { rates: [0.05, 0.1], users: 5_000, floor: 0.05 }
  const lost = (sliceUsers: number) => seeds(3).reduce((sum, seed) => sum + lostBy({ ...run, seed, sliceUsers }), 0)
  expect(lost(500)).toBeLessThan(lost(Number.POSITIVE_INFINITY) / 2)
})
