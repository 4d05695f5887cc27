import type { ComparisonSample } from './comparison-sample.ts'
import type { Arms, Outcomes } from './statistics/difference.ts'
import { allBuckets, type Buckets, countBuckets, rangeAt, type Stratum } from './stratum.ts'
import type { SubjectKey } from './subject-hash.ts'

/** The variation of a subject at an event, and the buckets that were possible before. */
export interface Assignment {
  readonly stratum: Stratum
  readonly at: number
  readonly variation: number
  readonly possible: Buckets
}

/**
 * Returns the assignments of all subjects at an event, in chronological order.
 *
 * Subjects count again after a change of weights. Earlier events have shown a range that contains their bucket, so only
 * the buckets of this range are possible, and the weights within it determine the probability of each variation.
 * Without an effect, the event contains no information about the bucket, so each assignment is a fair draw.
 */
export function assignmentsAt(sample: ComparisonSample, event: number): Assignment[] {
  const known = new Map<number, Map<SubjectKey, Buckets>>()
  return (sample.converted[event]?.inOrder() ?? []).map(({ key, stratum: index, bucket, at }) => {
    const stratum = sample.strata[index] as Stratum
    const subjects = known.get(stratum.bucketing) ?? new Map<SubjectKey, Buckets>()
    known.set(stratum.bucketing, subjects)
    const possible = subjects.get(key) ?? allBuckets
    const { variation, from, to } = rangeAt(stratum, bucket, at)
    subjects.set(key, { from: Math.max(from, possible.from), to: Math.min(to, possible.to) })
    return { stratum, at, variation, possible }
  })
}

/** Counts the assignments to two variations by their probability, separately for each `blockSize` subjects. */
export function tallyAssignments(
  assignments: readonly Assignment[],
  { control, variation }: Arms<number>,
  blockSize = Number.POSITIVE_INFINITY,
): Arms<Outcomes>[] {
  const tallies: Arms<Outcomes>[] = []
  let block = new Map<number, Arms<{ n: number; x: number }>>()
  let size = 0
  for (const { stratum, at, variation: assigned, possible } of assignments) {
    if (assigned !== control && assigned !== variation) continue
    const weights = {
      control: countBuckets(stratum, control, possible, at),
      variation: countBuckets(stratum, variation, possible, at),
    }
    if (weights.control === 0 || weights.variation === 0) continue
    const share = weights.variation / weights.control
    const held = block.get(share) ?? {
      control: { n: weights.control, x: 0 },
      variation: { n: weights.variation, x: 0 },
    }
    held[assigned === control ? 'control' : 'variation'].x++
    block.set(share, held)
    if (++size < blockSize) continue
    tallies.push(...block.values())
    block = new Map()
    size = 0
  }
  return [...tallies, ...block.values()]
}
