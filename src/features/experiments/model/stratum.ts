import { murmur32 } from '../../../base/hashing/hash.ts'
import type { Weights } from '../../../evaluation/compile/serve/split.ts'
import { bucketsCount } from '../../../evaluation/model/names.ts'

/** The weights by which subjects were assigned, and the hash function. Times are seconds since 1970. */
export interface Stratum {
  /** Hash of the name of the hash function. Subjects have the same bucket in all strata with this number. */
  readonly bucketing: number
  /** Consecutive ranges of buckets from 0. A range ends before `end`, which a ramp moves to `endAfter`. */
  readonly ranges: readonly StratumRange[]
  /** Start and end of the ramp. Both are 0 if the weights are constant. */
  readonly from: number
  readonly to: number
  /** The tenth of the ramp, from 0. Subjects who return in the next tenth count again, with its weights. */
  readonly part: number
}

export interface StratumRange {
  /** Index among the variations of the flag. */
  readonly variation: number
  readonly end: number
  readonly endAfter: number
}

/** Buckets from `from` to before `to`. */
export interface Buckets {
  readonly from: number
  readonly to: number
}

export const allBuckets: Buckets = { from: 0, to: bucketsCount }
const partsOfRamp = 10

/** The bucketing ID for strata with an unknown hash function: those from bandits and from 0.1.0. */
export const anyBucketing = 0

/** The stratum of bandits, which change the weights continuously. Contains no ranges. */
export const pooled: Stratum = { bucketing: anyBucketing, ranges: [], from: 0, to: 0, part: 0 }

export function createStratum(
  { bucketing, ranges, ramp }: Weights,
  variations: readonly string[],
  nowMs: number,
): Stratum {
  return {
    bucketing: murmur32(bucketing),
    ranges: ranges.map(({ variation, end, endAfter }) => ({ variation: variations.indexOf(variation), end, endAfter })),
    from: ramp ? Math.floor(ramp.fromMs / 1_000) : 0,
    to: ramp ? Math.floor(ramp.toMs / 1_000) : 0,
    part: partOfRamp(ramp, nowMs),
  }
}

export function partOfRamp(ramp: Weights['ramp'], nowMs: number): number {
  return ramp ? Math.floor((partsOfRamp * (nowMs - ramp.fromMs)) / (ramp.toMs - ramp.fromMs)) : 0
}

/** Returns the name of a stratum in register keys. Equal weights always have the same name. */
export function formatStratumName({ bucketing, ranges, from, to, part }: Stratum): string {
  const numbers = ranges.map(({ variation, end, endAfter }) => [variation, end, endAfter])
  return murmur32(JSON.stringify([bucketing, numbers, from, to, part])).toString(16)
}

/** Returns the range of a bucket at a time. */
export function rangeAt(stratum: Stratum, bucket: number, at: number): Buckets & { readonly variation: number } {
  let from = 0
  for (const range of stratum.ranges) {
    const to = endAt(stratum, range, at)
    if (bucket < to) return { variation: range.variation, from, to }
    from = to
  }
  return { variation: -1, from, to: bucketsCount }
}

/** Returns how many of these buckets have the variation at a time. */
export function countBuckets(stratum: Stratum, variation: number, among: Buckets, at: number): number {
  let count = 0
  let from = 0
  for (const range of stratum.ranges) {
    const to = endAt(stratum, range, at)
    if (range.variation === variation) count += Math.max(0, Math.min(to, among.to) - Math.max(from, among.from))
    from = to
  }
  return count
}

function endAt({ from, to }: Stratum, { end, endAfter }: StratumRange, at: number): number {
  if (to === from) return end
  const progress = Math.max(0, Math.min(1, (at - from) / (to - from)))
  // Buckets are whole numbers: a range that ends at 12.3 contains bucket 12.
  return Math.ceil(end + (endAfter - end) * progress)
}
