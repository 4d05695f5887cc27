import type { Outcomes } from './difference.ts'
import { lnBeta } from './special-functions.ts'

/** Halvings of an interval of length 1 until its ends are equal as doubles, for rates down to 1e-12. */
const halvings = 100

/**
 * Returns the possible rates after `x` of `n` subjects had an event, valid at any time and exact from the first
 * subject: the beta-binomial mixture of Robbins (Howard and others 2021).
 */
export function exactRate({ n, x }: Outcomes, alpha: number): { readonly low: number; readonly high: number } {
  const mixture = lnBeta(x + 1, n - x + 1)
  /** True if the data excludes this rate. */
  const isOut = (rate: number) =>
    mixture - power(x, Math.log(rate)) - power(n - x, Math.log1p(-rate)) > Math.log(1 / alpha)
  const estimate = n === 0 ? 0.5 : x / n
  return {
    low: x === 0 ? 0 : boundary(0, estimate, isOut),
    high: x === n ? 1 : boundary(1, estimate, isOut),
  }
}

/** Returns count · ln(rate), and 0 for a count of 0. */
function power(count: number, logarithm: number): number {
  return count === 0 ? 0 : count * logarithm
}

function boundary(outside: number, inside: number, isOut: (rate: number) => boolean): number {
  let out = outside
  let within = inside
  for (let i = 0; i < halvings; i++) {
    const middle = (out + within) / 2
    if (isOut(middle)) out = middle
    else within = middle
  }
  return within
}
