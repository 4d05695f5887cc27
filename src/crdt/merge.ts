import { compareBytes } from './bytes.ts'
import type { RegisterRecord } from './register.ts'

/**
 * Orders writes to one register by stamp. Stamps are unique, so the other comparisons matter only for forged records,
 * broken disks and values that merges write again, where all nodes must still agree. Returns a negative number if `a`
 * loses, 0 if both are equal.
 */
export function compareRecords(a: RegisterRecord, b: RegisterRecord): number {
  if (a.stamp !== b.stamp) return a.stamp < b.stamp ? -1 : 1
  if (a.seen !== b.seen) return a.seen < b.seen ? -1 : 1
  return compareBytes(a.value, b.value)
}

/** A conflict means that the winner was written without seeing the loser. */
export function isConflict(winner: RegisterRecord, loser: RegisterRecord): boolean {
  return winner.seen < loser.stamp
}
