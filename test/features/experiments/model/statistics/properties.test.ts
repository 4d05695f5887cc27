import cephes from 'cephes'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { experimentTightestAt } from '../../../../../src/features/experiments/model/statistics/confidence-sequence.ts'
import {
  type Arms,
  type Outcomes,
  stratifiedMeanDifference,
  stratifiedRateDifference,
} from '../../../../../src/features/experiments/model/statistics/difference.ts'
import { exactRate } from '../../../../../src/features/experiments/model/statistics/exact-rate.ts'
import {
  type GuardTest,
  guardEvidence,
} from '../../../../../src/features/experiments/model/statistics/guard-evidence.ts'
import {
  differenceEvidence,
  ratioEvidence,
  ratioInterval,
  swapArms,
} from '../../../../../src/features/experiments/model/statistics/ratio-evidence.ts'
import { sampleRatio } from '../../../../../src/features/experiments/model/statistics/sample-ratio.ts'
import { lnGamma } from '../../../../../src/features/experiments/model/statistics/special-functions.ts'
import { probabilityBest, thompsonWeights } from '../../../../../src/features/experiments/model/statistics/thompson.ts'
import { inputCount } from '../../../../support/input-count.ts'

await cephes.compiled

const level = { alpha: 0.05, tightestAt: experimentTightestAt }
const outcomes: fc.Arbitrary<Outcomes> = fc
  .integer({ min: 1, max: 1_000_000 })
  .chain((n) => fc.record({ n: fc.constant(n), x: fc.nat(n) }))
const arms = fc.record({ control: outcomes, variation: outcomes })

function expectClose(value: number, expected: number, tolerance = 1e-12): void {
  expect(Math.abs(value - expected)).toBeLessThanOrEqual(tolerance * Math.max(1, Math.abs(expected)))
}

const rateDifference = (pair: Arms<Outcomes>) => stratifiedRateDifference([pair], level)

test('the logarithm of gamma is that of Cephes', () => {
  fc.assert(
    fc.property(fc.double({ min: 0.01, max: 1e9, noNaN: true }), (x) => expectClose(lnGamma(x), cephes.lgam(x))),
  )
})

test('for two arms, the probability to be the best is that of the closed form', () => {
  const small = fc.integer({ min: 0, max: 300 }).chain((n) => fc.record({ n: fc.constant(n), x: fc.nat(n) }))
  fc.assert(
    fc.property(small, small, (a, b) => {
      // Evan Miller, "Formulas for Bayesian A/B Testing": a sum over the conversions of the second arm.
      let sum = 0
      for (let i = 0; i <= b.x; i++) {
        const [p, q, r, s] = [a.x + 1, a.n - a.x + 1, b.n - b.x + 1, i]
        sum += Math.exp(cephes.lbeta(p + s, q + r) - Math.log(r + s) - cephes.lbeta(1 + s, r) - cephes.lbeta(p, q))
      }
      // Five standard errors of 10,000 samples.
      expect(Math.abs((probabilityBest([a, b])[1] as number) - sum)).toBeLessThan(0.025)
    }),
    { numRuns: inputCount(20) },
  )
})

test('swapping control and variation turns a difference round, and nothing else', () => {
  fc.assert(
    fc.property(arms, ({ control, variation }) => {
      const there = rateDifference({ control, variation })
      const back = rateDifference({ control: variation, variation: control })
      expectClose(there.difference, -back.difference)
      expectClose(there.low, -back.high)
      expectClose(there.p, back.p)
      expect(there.low).toBeLessThanOrEqual(there.difference)
      expect(there.high).toBeGreaterThanOrEqual(there.difference)
    }),
  )
})

test('strata of equal rates say what they say together, and their order does not matter', () => {
  fc.assert(
    fc.property(fc.array(arms, { minLength: 1, maxLength: 5 }), (strata) => {
      const there = stratifiedRateDifference(strata, level)
      const back = stratifiedRateDifference(strata.toReversed(), level)
      expectClose(there.difference, back.difference)
      expectClose(there.variance, back.variance)
      expectClose(there.m, back.m)
    }),
  )
})

test('the mean of totals of 0 and 1 is the rate', () => {
  fc.assert(
    fc.property(arms, ({ control, variation }) => {
      fc.pre(control.n > 1 && variation.n > 1)
      const totals = ({ n, x }: Outcomes) => ({ n, sum: x, sumSquares: x })
      const mean = stratifiedMeanDifference([{ control: totals(control), variation: totals(variation) }], level)
      expectClose(mean.difference, rateDifference({ control, variation }).difference)
    }),
  )
})

test('the exact interval holds the rate that was seen, and more subjects of the same rate narrow it', () => {
  fc.assert(
    fc.property(outcomes, ({ n, x }) => {
      const { low, high } = exactRate({ n, x }, 0.05)
      const twice = exactRate({ n: 2 * n, x: 2 * x }, 0.05)
      expect(low).toBeLessThanOrEqual(x / n)
      expect(high).toBeGreaterThanOrEqual(x / n)
      expect(twice.high - twice.low).toBeLessThan(high - low)
    }),
  )
})

const tallies = fc.array(
  fc.record({ control: outcomes, variation: outcomes }).map(({ control, variation }) => ({
    control: { n: control.n, x: control.x % 500 },
    variation: { n: variation.n, x: variation.x % 500 },
  })),
  { minLength: 1, maxLength: 5 },
)

test('the evidence for a higher ratio is never stronger', () => {
  const ratio = fc.double({ min: 0.1, max: 10, noNaN: true })
  fc.assert(
    fc.property(tallies, ratio, ratio, (all, a, b) => {
      expect(ratioEvidence(all, Math.max(a, b))).toBeLessThanOrEqual(ratioEvidence(all, Math.min(a, b)) + 1e-9)
    }),
  )
})

test('the interval of a ratio turns round when the variations are exchanged, and excludes 1 exactly if the evidence suffices', () => {
  fc.assert(
    fc.property(tallies, (all) => {
      const { low, high } = ratioInterval(all, 0.05)
      const back = ratioInterval(swapArms(all), 0.05)
      // Otherwise the ratio has changed between the tallies.
      fc.pre(low <= high)
      expectClose(low, 1 / back.high, 1e-6)
      expect(low > 1 || high < 1).toBe(differenceEvidence(all) > Math.log(40))
    }),
    { numRuns: inputCount(30) },
  )
})

test('one more subject with an error is more evidence', () => {
  const guard: GuardTest = { worseBy: { relative: 0 }, better: 'down', alpha: 0.01, minSubjects: 200 }
  fc.assert(
    fc.property(arms, ({ control, variation }) => {
      const worse = { ...variation, x: variation.x + 1 }
      const before = guardEvidence([{ control, variation }], guard)
      expect(guardEvidence([{ control, variation: worse }], guard).logE).toBeGreaterThan(before.logE)
      expect(guardEvidence([{ control, variation: control }], guard).fires).toBe(false)
    }),
  )
})

test('the sample ratio does not depend on the order of the variations, nor on the unit of the weights', () => {
  const variations = fc.array(fc.tuple(fc.nat(100_000), fc.integer({ min: 1, max: 10_000 })), {
    minLength: 2,
    maxLength: 8,
  })
  fc.assert(
    fc.property(variations, (rows) => {
      const ratio = (of: typeof rows, unit: number) =>
        sampleRatio(
          of.map(([count]) => count),
          of.map(([, weight]) => weight * unit),
        ).logE
      expectClose(ratio(rows, 1), ratio(rows.toReversed(), 3), 1e-8)
    }),
  )
})

test('subjects of a variation without weight are a mismatch for certain', () => {
  expect(sampleRatio([10, 1], [1, 0])).toEqual({ logE: Number.POSITIVE_INFINITY, p: 0 })
  expect(sampleRatio([10, 0], [1, 0]).p).toBe(1)
})

test('weights of a bandit sum to 10,000, respect the floor, and favour the better arm', () => {
  fc.assert(
    fc.property(
      fc.array(outcomes, { minLength: 2, maxLength: 6 }),
      fc.constantFrom(0, 0.01, 0.05, 0.1),
      (all, floor) => {
        const weights = thompsonWeights(all, floor)
        expect(weights.reduce((sum, weight) => sum + weight, 0)).toBe(10_000)
        for (const weight of weights) expect(weight).toBeGreaterThanOrEqual(Math.floor(floor * 10_000))
        const better = { n: 2_000, x: 400 }
        const [first, second] = thompsonWeights([better, { n: 2_000, x: 200 }], floor) as [number, number]
        expect(first).toBeGreaterThan(second)
      },
    ),
    { numRuns: inputCount(10) },
  )
})
