import { lnGamma } from './special-functions.ts'

/** Weight of the prior in subjects. Detects losses of about 10% in samples of several thousand. */
const defaultConcentration = 1_000
/** A p-value at or below this counts as a sample ratio mismatch. */
export const mismatchAlpha = 0.001

/**
 * Tests whether the numbers of subjects match the weights (Lindon and Malek, NeurIPS 2022, arXiv 2011.03567). The
 * result is valid at any time. After a mismatch, no comparison is valid, because subjects are lost. `counts` are
 * distinct subjects.
 */
export function sampleRatio(
  counts: readonly number[],
  weights: readonly number[],
  concentration = defaultConcentration,
): { readonly logE: number; readonly p: number } {
  const weightSum = weights.reduce((sum, weight) => sum + weight, 0)
  const total = counts.reduce((sum, count) => sum + count, 0)
  let logE = lnGamma(concentration) - lnGamma(concentration + total)
  for (const [index, count] of counts.entries()) {
    if (count === 0) continue
    const share = (weights[index] as number) / weightSum
    // Subjects of a variation without weight are definite evidence.
    if (share === 0) return { logE: Number.POSITIVE_INFINITY, p: 0 }
    const prior = concentration * share
    logE += lnGamma(prior + count) - lnGamma(prior) - count * Math.log(share)
  }
  return { logE, p: Math.min(1, Math.exp(-logE)) }
}
