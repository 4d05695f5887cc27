/**
 * A normal mixture, which keeps intervals valid at any time: Robbins; Howard, Ramdas, McAuliffe, Sekhon, Annals of
 * Statistics 49 (2021), arXiv 1810.08240; as an asymptotic sequence Waudby-Smith and others, Annals of Statistics 52
 * (2024), arXiv 2103.06476. It needs only sums, not the order of events.
 *
 * Its clock is `m = nA nB / (nA + nB)`, in subjects. Unequal arms need no correction.
 */

/** Parameters that must be fixed before the first look. */
export interface Level {
  /** The accepted probability of a false alarm over all looks, in (0, 1). */
  readonly alpha: number
  /** The value of the clock at which the interval is tightest. */
  readonly tightestAt: number
}

/** Tightest at 5,000 subjects per arm, which suits experiments with usual rates. */
export const experimentTightestAt = 2_500
/** Returns the clock of two arms. */
export function computeClock(control: number, variation: number): number {
  return (control * variation) / (control + variation)
}

/** Returns the variance of the mixture, rho squared in the papers. */
export function mixtureVariance({ alpha, tightestAt }: Level): number {
  const spent = -2 * Math.log(alpha)
  return (spent + Math.log(spent + 1)) / tightestAt
}

/** Returns half the width of the interval in standard errors. For a test with a single look, it is 1.96. */
export function intervalFactor(m: number, level: Level): number {
  const r = m * mixtureVariance(level)
  return Math.sqrt((1 + 1 / r) * (2 * Math.log(1 / level.alpha) + Math.log(1 + r)))
}

/**
 * Returns the probability of such a difference without an effect, valid at any time. `z` is the difference in standard
 * errors.
 */
export function alwaysValidP(z: number, m: number, level: Level): number {
  const r = m * mixtureVariance(level)
  return Math.min(1, Math.sqrt(1 + r) * Math.exp((-(z * z) / 2) * (r / (1 + r))))
}
