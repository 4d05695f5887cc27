import { expect, test } from 'vitest'
import {
  experimentTightestAt,
  intervalFactor,
  mixtureVariance,
} from '../../../../../src/features/experiments/model/statistics/confidence-sequence.ts'
import {
  type Arms,
  isEnoughForShares,
  type Outcomes,
  stratifiedLnRatio,
  stratifiedMeanDifference,
  stratifiedRateDifference,
  type Totals,
} from '../../../../../src/features/experiments/model/statistics/difference.ts'
import { exactRate } from '../../../../../src/features/experiments/model/statistics/exact-rate.ts'
import {
  type GuardTest,
  guardEvidence,
} from '../../../../../src/features/experiments/model/statistics/guard-evidence.ts'
import { levelAlpha } from '../../../../../src/features/experiments/model/statistics/level-alpha.ts'
import { sampleRatio } from '../../../../../src/features/experiments/model/statistics/sample-ratio.ts'
import { probabilityBest, thompsonWeights } from '../../../../../src/features/experiments/model/statistics/thompson.ts'
import vectors from '../../../../support/vectors/stats.json' with { type: 'json' }

interface Input extends Arms<Outcomes & Totals>, GuardTest {
  readonly tallies: readonly Arms<Outcomes>[]
  readonly concentration: number
  readonly mStar: number
  readonly m: number
  readonly strata: readonly Arms<Outcomes>[]
  readonly n: number
  readonly x: number
  readonly counts: readonly number[]
  readonly weights: readonly number[]
  readonly arms: readonly Outcomes[]
  readonly floor: number
  readonly levels: readonly number[]
}

const levelOf = ({ alpha, mStar }: Input) => ({ alpha, tightestAt: mStar })

/** The functions under test. Each returns at least the properties that its cases expect. */
const functions: Record<string, (input: Input) => Record<string, unknown>> = {
  rho2: (input) => ({ rho2: mixtureVariance(levelOf(input)) }),
  factor: (input) => ({ factor: intervalFactor(input.m, levelOf(input)) }),
  rateDifference: (input) => ({
    ...stratifiedRateDifference([input], levelOf(input)),
    enough: isEnoughForShares(input),
  }),
  meanDifference: (input) => ({ ...stratifiedMeanDifference([input], levelOf(input)) }),
  relativeRate: (input) => {
    const { difference, low, high } = stratifiedLnRatio([input], levelOf(input))
    return { lift: Math.expm1(difference), low: Math.expm1(low), high: Math.expm1(high) }
  },
  stratifiedRateDifference: (input) => ({ ...stratifiedRateDifference(input.strata, levelOf(input)) }),
  guard: (input) => ({ ...guardEvidence(input.tallies, input) }),
  exactRate: (input) => exactRate(input, input.alpha),
  srm: (input) => sampleRatio(input.counts, input.weights, input.concentration),
  thompson: ({ arms, floor }) => ({
    probabilityBest: probabilityBest(arms),
    weights10000: thompsonWeights(arms, floor),
  }),
  levelAlpha: ({ alpha, levels }) => ({ alpha: levelAlpha(alpha, levels) }),
}

const cases = vectors.cases.filter(({ fn }) => fn !== 'subjectSample')

test('every function of the reference cases is tried', () => {
  expect(new Set(cases.map(({ fn }) => fn))).toEqual(new Set(Object.keys(functions)))
  expect(cases.length).toBe(71)
})

/** Returns the permitted absolute error for cases whose notes allow more than the relative tolerance. */
function absoluteTolerance(fn: string, property: string, name: string): number {
  // Thompson sampling uses 10,000 samples: five standard errors, and half of a basis point for rounding.
  if (fn === 'thompson') return property === 'weights10000' ? 251 : 0.025
  // For huge counts, the differences of log-gamma values lose precision.
  if (fn === 'srm' && name.startsWith('huge')) return 1e-6
  return fn === 'guard' || fn === 'srm' ? 1e-9 : 1e-16
}

test.each(cases.map((one) => [one.fn, one.name, one] as const))('%s agrees with mpmath: %s', (fn, name, one) => {
  const found = functions[fn]?.(one.input as unknown as Input) ?? {}
  for (const [property, expected] of Object.entries(one.expected)) {
    const values = [found[property]].flat()
    for (const [index, wanted] of [expected].flat().entries()) {
      const value = values[index]
      if (typeof wanted !== 'number') expect(value, property).toBe(wanted)
      else {
        const tolerance = Math.max(one.relTol * Math.abs(wanted), absoluteTolerance(fn, property, name))
        expect(Math.abs((value as number) - wanted), `${property}: ${value} for ${wanted}`).toBeLessThanOrEqual(
          tolerance,
        )
      }
    }
  }
})

test('an experiment is tightest at 5,000 subjects an arm', () => {
  const factorAt = (m: number) => intervalFactor(m, { alpha: 0.05, tightestAt: experimentTightestAt }) / Math.sqrt(m)
  expect(factorAt(2_500)).toBeLessThan(factorAt(2_400))
})
