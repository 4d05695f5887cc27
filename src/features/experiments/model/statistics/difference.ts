import { alwaysValidP, computeClock, intervalFactor, type Level } from './confidence-sequence.ts'

/** The number of subjects of one variation, and how many had the outcome. */
export interface Outcomes {
  readonly n: number
  readonly x: number
}

/**
 * The number of subjects of one variation, and the sum and sum of squares of their totals. Each subject has one total
 * for all of its events.
 */
export interface Totals {
  readonly n: number
  readonly sum: number
  readonly sumSquares: number
}

/** Two arms that were served at the same time under the same weights. */
export interface Arms<T> {
  readonly control: T
  readonly variation: T
}

/** The difference between variation and control, with an interval that is valid at any time. */
export interface Difference {
  readonly difference: number
  /** The square of the standard error. */
  readonly variance: number
  /** The clock of the sequence, in subjects. */
  readonly m: number
  readonly low: number
  readonly high: number
  readonly p: number
}

/** Minimum subjects for a result, because the normal approximation needs them. */
export const subjectsMin = 50
export const outcomesMin = 10

/** Returns the rate with half an outcome added. Only for variances, because 0 of 50 does not prove a rate of 0. */
function shrunkRate({ n, x }: Outcomes): number {
  return (x + 0.5) / (n + 1)
}

function variancePerSubject(outcomes: Outcomes): number {
  const rate = shrunkRate(outcomes)
  return rate * (1 - rate)
}

/** Adds up subjects and events. */
export function poolOutcomes(strata: readonly Arms<Outcomes>[]): Arms<Outcomes> {
  const sum = (arm: keyof Arms<Outcomes>) =>
    strata.reduce((total, one) => ({ n: total.n + one[arm].n, x: total.x + one[arm].x }), { n: 0, x: 0 })
  return { control: sum('control'), variation: sum('variation') }
}

/** True if each arm has enough subjects, and both together have enough events. */
export function isEnough({ control, variation }: Arms<Outcomes>): boolean {
  return Math.min(control.n, variation.n) >= subjectsMin && control.x + variation.x >= outcomesMin
}

/** True if there are also enough subjects without the event, which a comparison of shares needs. */
export function isEnoughForShares(arms: Arms<Outcomes>): boolean {
  const { control, variation } = arms
  return isEnough(arms) && control.n + variation.n - control.x - variation.x >= outcomesMin
}

/**
 * Returns the difference of rates over strata, which are periods with constant weights. Each subject belongs to the
 * stratum of its first exposure. Without strata, a rollout that grows while the base rate changes would show an effect
 * that does not exist (Simpson's paradox).
 */
export function stratifiedRateDifference(strata: readonly Arms<Outcomes>[], level: Level): Difference {
  return bounded(overStrata(strata, byRate), level, 1)
}

/**
 * Returns the difference of the means of the subjects' totals. Only valid for capped totals, because one subject could
 * otherwise dominate.
 */
export function stratifiedMeanDifference(strata: readonly Arms<Totals>[], level: Level): Difference {
  return bounded(overStrata(strata, byMean), level, Number.POSITIVE_INFINITY)
}

/**
 * Returns the difference of the logarithms of both rates. Only valid with `outcomesMin` subjects with the event in each
 * arm.
 */
export function stratifiedLnRatio(strata: readonly Arms<Outcomes>[], level: Level): Difference {
  return bounded(overStrata(strata, byRatio), level, Number.POSITIVE_INFINITY)
}

function byRate({ control, variation }: Arms<Outcomes>): Estimate {
  const both = variancePerSubject({ n: control.n + variation.n, x: control.x + variation.x })
  return {
    difference: variation.x / variation.n - control.x / control.n,
    variance: computeDifferenceVariance({ control, variation }, variancePerSubject, both),
  }
}

/**
 * Returns the variance of a difference. Each arm has at least the variance per subject of both arms together, because a
 * small arm without events would otherwise seem exact.
 */
function computeDifferenceVariance<T extends { readonly n: number }>(
  { control, variation }: Arms<T>,
  perSubject: (arm: T) => number,
  both: number,
): number {
  return [control, variation].reduce((sum, arm) => sum + Math.max(both, perSubject(arm)) / arm.n, 0)
}

function byRatio({ control, variation }: Arms<Outcomes>): Estimate {
  const spread = (arm: Outcomes) => (1 - shrunkRate(arm)) / (arm.x + 0.5)
  return {
    difference: Math.log(shrunkRate(variation) / shrunkRate(control)),
    variance: spread(control) + spread(variation),
  }
}

/** A difference of two arms on any scale, and the square of its standard error. */
type Estimate = Pick<Difference, 'difference' | 'variance'>

function byMean({ control, variation }: Arms<Totals>): Estimate {
  const both = computeVariance({
    n: control.n + variation.n,
    sum: control.sum + variation.sum,
    sumSquares: control.sumSquares + variation.sumSquares,
  })
  return {
    difference: variation.sum / variation.n - control.sum / control.n,
    variance: computeDifferenceVariance({ control, variation }, computeVariance, both),
  }
}

/** Returns the variance of the totals. */
function computeVariance({ n, sum, sumSquares }: Totals): number {
  return Math.max(0, sumSquares - (sum * sum) / n) / (n - 1)
}

/** Estimates each stratum separately, and weights it by its clock, which measures its information. */
function overStrata<T extends { readonly n: number }>(
  strata: readonly Arms<T>[],
  estimate: (arms: Arms<T>) => Estimate,
): Estimate & { readonly m: number } {
  const clocks = strata.map(({ control, variation }) => computeClock(control.n, variation.n))
  const m = clocks.reduce((sum, clock) => sum + clock, 0)
  let difference = 0
  let variance = 0
  for (const [index, arms] of strata.entries()) {
    const weight = (clocks[index] as number) / m
    const one = estimate(arms)
    difference += weight * one.difference
    variance += weight * weight * one.variance
  }
  return { difference, variance, m }
}

function bounded(of: Estimate & { readonly m: number }, level: Level, largest: number): Difference {
  const { difference, variance, m } = of
  const width = intervalFactor(m, level) * Math.sqrt(variance)
  const z = difference === 0 ? 0 : difference / Math.sqrt(variance)
  return {
    ...of,
    low: Math.max(-largest, difference - width),
    high: Math.min(largest, difference + width),
    p: alwaysValidP(z, m, level),
  }
}
