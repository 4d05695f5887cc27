import type { Weight } from '../../model/model.ts'
import { bucketsCount } from '../../model/names.ts'

/**
 * Other servers hash subjects into as many parts as the sum of their weights (100, 1,000, 3 …). Distributing these
 * parts over our 10,000 buckets, with the same rounding on both sides, keeps every subject in its range. Part p starts
 * at bucket floor(p * 10,000 / parts). Two parts never share a bucket, because parts <= 10,000.
 */
export function partToBucket(part: number, parts: number): number {
  return Math.floor((part * bucketsCount) / parts)
}

/** The number of parts of a variation. */
export interface PartShare {
  readonly variation: string
  readonly parts: number
}

/**
 * Returns weights whose ranges contain exactly the buckets of these parts, or undefined if there are no parts or too
 * many.
 */
export function partsToWeights(
  shares: readonly PartShare[],
): { readonly weights: Weight[]; readonly parts: number } | undefined {
  const parts = shares.reduce((sum, share) => sum + share.parts, 0)
  if (parts <= 0 || parts > bucketsCount) return undefined
  let before = 0
  const weights = shares.map(({ variation, parts: own }) => {
    const start = partToBucket(before, parts)
    before += own
    return { variation, weight: partToBucket(before, parts) - start }
  })
  return { weights, parts }
}
