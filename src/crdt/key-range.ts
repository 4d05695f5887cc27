import type { Fingerprint } from './digest.ts'

/**
 * Registers whose position (a 32-bit hash of the key) starts with `bits` bits of `prefix`. Buckets are ranges with 8
 * bits. Anti-entropy splits ranges that are too large to list (range-based set reconciliation, Aljoscha Meyer 2022).
 */
export interface KeyRange {
  /** 8, 12, 16 … 32. */
  readonly bits: number
  /** An unsigned number of `bits` bits. */
  readonly prefix: number
}

export interface RangeSummary extends KeyRange {
  readonly count: number
  /** XOR of the fingerprints in the range. */
  readonly fingerprint: Fingerprint
}

export const bucketBits = 8
export const splitBits = 4
export const positionBits = 32
const splitWays = 2 ** splitBits

export function bucketIndex(position: number): number {
  return position >>> (positionBits - bucketBits)
}

export function covers(range: KeyRange, position: number): boolean {
  return position >>> (positionBits - range.bits) === range.prefix
}

/** Returns the bucket that contains the whole range. */
export function bucketOfRange(range: KeyRange): number {
  return range.prefix >>> (range.bits - bucketBits)
}

/** Splits a range of at most 28 bits into 16 parts, in order. */
export function splitRange(range: KeyRange): KeyRange[] {
  const bits = range.bits + splitBits
  return Array.from({ length: splitWays }, (_, part) => ({ bits, prefix: (range.prefix * splitWays + part) >>> 0 }))
}

/** Summarizes the registers of a range. */
export function summarizeRange(range: KeyRange, entries: readonly Fingerprint[]): RangeSummary {
  let high = 0
  let low = 0
  for (const entry of entries) {
    high ^= entry.high
    low ^= entry.low
  }
  const fingerprint = { high: high >>> 0, low: low >>> 0 }
  return { bits: range.bits, prefix: range.prefix, count: entries.length, fingerprint }
}
