import { experimentTightestAt, type Level } from './confidence-sequence.ts'
import {
  type Arms,
  type Difference,
  isEnough,
  isEnoughForShares,
  type Outcomes,
  outcomesMin,
  poolOutcomes,
  stratifiedLnRatio,
  stratifiedMeanDifference,
  stratifiedRateDifference,
  type Totals,
} from './difference.ts'
import { exactRate } from './exact-rate.ts'
import { sampledShare } from './level-alpha.ts'
import { differenceEvidence, ratioInterval } from './ratio-evidence.ts'

interface Interval {
  readonly low: number
  readonly high: number
}

export interface Estimated extends Interval {
  readonly estimate: number
}

/** The variation compared with the control. */
export interface ExperimentDifference {
  /** At most 0.05 exactly if the interval excludes 0. */
  readonly difference: Estimated & { readonly p: number }
  /** Relative to the control's rate. */
  readonly lift?: Estimated
}

export interface SampledLevel {
  /** The accepted probability of an error in this comparison, over all looks. */
  readonly alpha: number
  /** Levels of the samples of served subjects, and of subjects with the event. */
  readonly served: number
  readonly converted: number
}

/** The level at which `p` is read. */
const readAt = 0.05
/**
 * Distribution of the error level: the test of subjects with the event, the test of the rates, and the rate of the
 * control.
 */
const [eventsShare, ratesShare, controlShare] = [0.6, 0.35, 0.05] as const

/**
 * Compares the shares of subjects with an event by two tests. The normal one uses a sample of the subjects who were
 * served. That of `ratioEvidence` uses all subjects with the event, and finds differences of rare events. Some of these
 * subjects may not have been served, which moves the ratio towards 1. So this test only limits the difference on the
 * side of 0. Returns undefined while there are too few subjects.
 */
export function compareShares(
  strata: readonly Arms<Outcomes>[],
  tallies: readonly Arms<Outcomes>[],
  { alpha, served, converted }: SampledLevel,
): ExperimentDifference | undefined {
  const all = poolOutcomes(strata)
  const pairs = strata.filter(({ control, variation }) => control.n > 0 && variation.n > 0)
  if (!isEnoughForShares(all) || pairs.length === 0) return undefined
  const eventsAlpha = eventsShare * alpha * sampledShare([converted])
  const level = { alpha: ratesShare * alpha * sampledShare([served]), tightestAt: experimentTightestAt }
  const ratio = ratioInterval(tallies, eventsAlpha)
  const control = exactRate(all.control, controlShare * alpha)
  const byRates = stratifiedRateDifference(pairs, level)
  const difference = common(byRates, {
    low: ratio.low > 1 ? (ratio.low - 1) * control.low : Number.NEGATIVE_INFINITY,
    high: ratio.high < 1 ? (ratio.high - 1) * control.low : Number.POSITIVE_INFINITY,
  })
  const lowestP = Math.min(
    1,
    (readAt * 2 * Math.exp(-differenceEvidence(tallies))) / eventsAlpha,
    readP(byRates, level),
  )
  const p = lowestP <= readAt && difference.low <= 0 && difference.high >= 0 ? 1 : lowestP
  const shares = { difference: { estimate: within(difference, byRates.difference), ...difference, p } }
  if (Math.min(all.control.x, all.variation.x) < outcomesMin) return shares
  const lnRatio = stratifiedLnRatio(pairs, level)
  const lift = common(
    { low: Math.expm1(lnRatio.low), high: Math.expm1(lnRatio.high) },
    {
      low: ratio.low > 1 ? ratio.low - 1 : Number.NEGATIVE_INFINITY,
      high: ratio.high < 1 ? ratio.high - 1 : Number.POSITIVE_INFINITY,
    },
  )
  return { ...shares, lift: { estimate: within(lift, Math.expm1(lnRatio.difference)), ...lift } }
}

/** Compares the means of the subjects' totals. Returns undefined while there are too few subjects. */
export function compareMeans(
  strata: readonly Arms<Outcomes & Totals>[],
  { alpha, served }: SampledLevel,
): ExperimentDifference | undefined {
  const pairs = strata.filter(({ control, variation }) => Math.min(control.n, variation.n) > 1)
  if (!isEnough(poolOutcomes(pairs))) return undefined
  const level = { alpha: alpha * sampledShare([served]), tightestAt: experimentTightestAt }
  const found = stratifiedMeanDifference(pairs, level)
  return { difference: { estimate: found.difference, low: found.low, high: found.high, p: readP(found, level) } }
}

function readP(difference: Difference | undefined, level: Level): number {
  return difference ? Math.min(1, (readAt * difference.p) / level.alpha) : 1
}

/**
 * Returns the intersection of two intervals. If they contradict each other, because the effect changes with time,
 * returns the range between them.
 */
function common(a: Interval, b: Interval): Interval {
  const low = Math.max(a.low, b.low)
  const high = Math.min(a.high, b.high)
  return low <= high ? { low, high } : { low: high, high: low }
}

function within({ low, high }: Interval, value: number): number {
  return Math.max(low, Math.min(high, value))
}
