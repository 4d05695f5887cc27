import { type Arms, type Outcomes, outcomesMin, poolOutcomes } from './difference.ts'
import { exactRate } from './exact-rate.ts'
import { ratioEvidence, swapArms } from './ratio-evidence.ts'

/** Accepted difference: in the rate itself (0.01 is one percentage point), or relative to the control's rate. */
export type Tolerance = { readonly absolute: number } | { readonly relative: number }

export interface GuardTest {
  readonly worseBy: Tolerance
  /** `down` if fewer events are better, for example for errors. */
  readonly better: 'up' | 'down'
  /** The accepted probability of a false alarm over all looks. */
  readonly alpha: number
  /** Minimum subjects of each arm. */
  readonly minSubjects: number
  /** All served subjects, and those with the event. Default: the sum of the tallies. */
  readonly served?: Arms<Outcomes>
}

export interface GuardEvidence {
  /** The natural logarithm of the evidence: 4.6 is 100 to 1. */
  readonly logE: number
  readonly enough: boolean
  readonly fires: boolean
}

/** The part of alpha for the control's rate, which an absolute tolerance needs. */
const rateShare = 0.1

/**
 * Returns the evidence that a variation is worse than the control by more than the tolerance. Without such harm, the
 * probability that it ever reaches 1 / alpha is at most alpha. `tallies` are those of `ratioEvidence`.
 */
export function guardEvidence(tallies: readonly Arms<Outcomes>[], test: GuardTest): GuardEvidence {
  const { worseBy, better, alpha, minSubjects, served = poolOutcomes(tallies) } = test
  const isExact = 'relative' in worseBy || worseBy.absolute === 0
  const tolerated = 'relative' in worseBy ? worseBy.relative : relativeTo(served.control, worseBy.absolute, alpha)
  // If more events are better, fewer are harmful, so the arms are exchanged.
  const harmful = better === 'down' ? tallies : swapArms(tallies)
  const ratio = better === 'down' ? 1 + tolerated : 1 / Math.max(0, 1 - tolerated)
  const logE = ratioEvidence(harmful, ratio) + (isExact ? 0 : Math.log(1 - rateShare))
  const enough =
    Math.min(served.control.n, served.variation.n) >= minSubjects &&
    served.control.x + served.variation.x >= outcomesMin
  return { logE, enough, fires: enough && logE >= Math.log(1 / alpha) }
}

/**
 * Returns the highest possible value of a difference relative to the control's rate, which is known only from a sample.
 */
function relativeTo(control: Outcomes, difference: number, alpha: number): number {
  return difference === 0 ? 0 : difference / exactRate(control, rateShare * alpha).low
}
