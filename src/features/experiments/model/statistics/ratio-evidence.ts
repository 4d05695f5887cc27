import type { Arms, Outcomes } from './difference.ts'

/**
 * Evidence about the ratio of two event rates, only from subjects with the event.
 *
 * A rollout assigns the variation with probability w, and otherwise the control. If the variation multiplies the event
 * rate by r, a subject with the event has the variation with probability p(w, r) = w r / (w r + 1 - w). The product of
 * p(w, r) / p(w, r0) over all subjects is a test martingale against "the ratio is at most r0": the probability that it
 * ever reaches 1 / alpha is at most alpha (Ville). It does not need the number of other subjects. See Lindon and Malek,
 * NeurIPS 2022, arXiv 2011.03567, and ter Schure and others, arXiv 2011.06931, where the subjects at risk replace the
 * weights.
 */

/** The ratios r / r0 that guards average over: 1.05 to 8, in equal steps of the logarithm. */
const harmfulRatios = stepsBetween(1.05, 8)
/** The effects of experiments are smaller. */
const smallRatios = stepsBetween(1.02, 2.5)

/**
 * The average also includes products that start later, one every 128 subjects, so that a long time without an effect
 * does not hide a new one.
 */
export const restartEvery = 128
/**
 * The share of the product that starts with the first subject. The k-th later one has the rest divided by k (k + 1).
 */
const firstShare = 0.9

/**
 * Returns the logarithm of the evidence that the rate of the variation is more than `ratio` times the rate of the
 * control. `tallies` are in chronological order. `n` is the weight of each arm, in any unit, and `x` is the number of
 * subjects with the event.
 */
export function ratioEvidence(tallies: readonly Arms<Outcomes>[], ratio: number, ratios = harmfulRatios): number {
  const products = new Float64Array(ratios.length)
  const starts = [{ lnShare: Math.log(firstShare), products: products.slice() }]
  let seen = 0
  for (const { control, variation } of tallies) {
    if (control.n === 0 || variation.n === 0) continue
    if (seen >= restartEvery * starts.length) {
      const lnShare = Math.log((1 - firstShare) / (starts.length * (starts.length + 1)))
      starts.push({ lnShare, products: products.slice() })
    }
    const all = variation.x + control.x
    // Dividing by the ratio also supports infinity.
    const others = control.n / ratio
    for (const [index, more] of ratios.entries()) {
      const lnScale = Math.log((variation.n + others) / (variation.n * more + others))
      products[index] = (products[index] as number) + variation.x * Math.log(more) + all * lnScale
    }
    seen += all
  }
  const terms = starts.flatMap((start) =>
    Array.from(products, (product, index) => start.lnShare + product - (start.products[index] as number)),
  )
  const largest = terms.reduce((a, b) => Math.max(a, b))
  return largest + Math.log(terms.reduce((sum, term) => sum + Math.exp(term - largest), 0) / ratios.length)
}

function stepsBetween(lowest: number, highest: number): readonly number[] {
  const steps = 40
  return Array.from({ length: steps }, (_, step) => lowest * (highest / lowest) ** (step / (steps - 1)))
}

/** Ratios beyond e^20 count as unlimited. */
const lnRatioMax = 20
/** Halvings in the search for a limit, for a precision of 1e-8. */
const halvings = 32

/** Returns the evidence of a difference in either direction. `ratioInterval` excludes 1 if it reaches 2 / alpha. */
export function differenceEvidence(tallies: readonly Arms<Outcomes>[]): number {
  return Math.max(...[tallies, swapArms(tallies)].map((each) => ratioEvidence(each, 1, smallRatios)))
}

export function swapArms(tallies: readonly Arms<Outcomes>[]): Arms<Outcomes>[] {
  return tallies.map(({ control, variation }) => ({ control: variation, variation: control }))
}

/**
 * Returns the ratios that the evidence does not exclude. They contain the true ratio at all times, except with a
 * probability of `alpha`.
 */
export function ratioInterval(
  tallies: readonly Arms<Outcomes>[],
  alpha: number,
): { readonly low: number; readonly high: number } {
  return { low: lowestRatio(tallies, alpha / 2), high: 1 / lowestRatio(swapArms(tallies), alpha / 2) }
}

/** The evidence decreases as the ratio grows, so the rejected ratios are those below a limit. */
function lowestRatio(tallies: readonly Arms<Outcomes>[], alpha: number): number {
  const isRejected = (lnRatio: number) => ratioEvidence(tallies, Math.exp(lnRatio), smallRatios) >= -Math.log(alpha)
  let rejected = -lnRatioMax
  let possible = lnRatioMax
  if (!isRejected(rejected)) return 0
  // Ensures that the interval excludes 1 exactly if the evidence against 1 is sufficient.
  if (isRejected(0)) rejected = 0
  else possible = 0
  for (let step = 0; step < halvings; step++) {
    const middle = (rejected + possible) / 2
    if (isRejected(middle)) rejected = middle
    else possible = middle
  }
  return Math.exp(rejected)
}
