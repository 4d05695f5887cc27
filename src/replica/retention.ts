import { stampToWallMs } from '../base/register.ts'
import type { RegisterHead, RegisterRecord } from '../crdt/register.ts'

/** Registers expire on the hour, so that nodes agree despite small clock skew. */
export const expiryGridMs = 3_600_000
/** Expired registers are rejected for this long after the hour. By then, every roughly synced node has removed them. */
const sweepMs = 600_000

/** Defines what a collection keeps. All functions must be pure, so that the roots of all nodes agree. */
export interface Retention {
  /** False if registers only expire. */
  readonly hasDeletions: boolean
  /**
   * Returns the lifetime of a register in ms after its stamp, or Infinity. `get` reads other registers of the
   * collection.
   */
  getRetentionMs(register: RegisterHead, get: (key: string) => RegisterRecord | undefined): number
  /** True for registers of which only the newest are kept. See `newest-window.ts`. */
  isCounted(key: string): boolean
  readonly newestMax: number
  readonly newestBytesMax: number
  /** False for records that their author cannot have written. They are rejected. */
  isGenuine(record: RegisterRecord): boolean
}

/** Keeps all values and tombstones until they are replaced. */
export function keepAll(): Retention {
  return {
    hasDeletions: true,
    getRetentionMs: () => Number.POSITIVE_INFINITY,
    isCounted: () => false,
    newestMax: Number.POSITIVE_INFINITY,
    newestBytesMax: Number.POSITIVE_INFINITY,
    isGenuine: () => true,
  }
}

/** True if a register with the lifetime `keptMs` had expired at the last full hour before `wallMs`. */
export function isExpired(record: Pick<RegisterHead, 'stamp'>, wallMs: number, keptMs: number): boolean {
  return stampToWallMs(record.stamp) < Math.floor(wallMs / expiryGridMs) * expiryGridMs - keptMs
}

/** True while other nodes may still have registers that expired at the full hour. */
export function isSweepTime(wallMs: number): boolean {
  return wallMs % expiryGridMs < sweepMs
}

/** Milliseconds until the next full hour. */
export function untilNextExpiryMs(wallMs: number): number {
  return expiryGridMs - (wallMs % expiryGridMs)
}
