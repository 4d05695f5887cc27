import type { Bucketing, Weight } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'

/** The search for the best places takes time in the fourth power of the number of variations. */
const searchedMax = 20

/**
 * Orders new weights so that few users move, whatever order they come in. Variations keep their `former` order, so that
 * returning to the former percentages moves the same users back. A new variation goes where it displaces the fewest.
 */
export function arrangeWeights(weights: readonly Weight[], former: readonly Weight[]): readonly Weight[] {
  // Someone who lists a variation twice is laying out the ranges by hand.
  if (former.length === 0 || new Set(weights.map(({ variation }) => variation)).size < weights.length) return weights
  const findPlace = ({ variation }: Weight) => former.findIndex((one) => one.variation === variation)
  const kept = weights.filter((one) => findPlace(one) >= 0).sort((a, b) => findPlace(a) - findPlace(b))
  const added = weights.filter((one) => findPlace(one) < 0).sort((a, b) => (a.variation < b.variation ? -1 : 1))
  const countAllMoved = (next: readonly Weight[]) =>
    kept.reduce((sum, { variation }) => sum + countLost(variation, former, next), 0)
  // Contexts without a user ID get the last variation, so it stays last unless that moves more users.
  let best = kept.toSpliced(-1, 0, ...added)
  for (const weight of weights.length > searchedMax ? [] : added) {
    const others = best.filter((one) => one !== weight)
    for (const place of weights.keys()) {
      const candidate = others.toSpliced(place, 0, weight)
      if (countAllMoved(candidate) < countAllMoved(best)) best = candidate
    }
  }
  return best
}

/** Returns the share of all users who have a variation `before` but not `after`, in basis points. */
export function countLost(variation: string, before: readonly Weight[], after: readonly Weight[]): number {
  const next = listRanges(variation, after)
  let lost = 0
  for (const { start, end } of listRanges(variation, before)) {
    lost += end - start
    for (const range of next) lost -= Math.max(0, Math.min(end, range.end) - Math.max(start, range.start))
  }
  // LaunchDarkly's weights have one decimal.
  return Math.round(lost * 10) / 10
}

function listRanges(variation: string, weights: readonly Weight[]) {
  let end = 0
  return weights.flatMap((one) => {
    const start = end
    end += one.weight
    return one.variation === variation ? { start, end } : []
  })
}

/** True if two rollouts of a flag put signed-in users in the same order. */
export function hasSameBuckets(one: Bucketing, other: Bucketing, flagKey: string): boolean {
  const identify = ({ algorithm = 'flags', bucketBy = 'targetingKey', salt, buckets }: Bucketing) => [
    algorithm,
    [bucketBy].flat()[0],
    salt ?? (algorithm === 'launchdarkly' ? `${flagKey}.${flagKey}` : flagKey),
    // flagd scales its hash, whereas the others take a remainder.
    algorithm === 'flagd' ? undefined : buckets,
  ]
  return sameJson(identify(one), identify(other))
}
