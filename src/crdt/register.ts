import type { Stamp } from './stamp.ts'

/** A register without its value. */
export interface RegisterHead {
  readonly key: string
  readonly stamp: Stamp
  readonly isTombstone: boolean
}

export function toHead({ key, stamp, value }: RegisterRecord): RegisterHead {
  return { key, stamp, isTombstone: value === null }
}

/** The last write to one register. `crdt/` and `replica/` do not interpret the value. */
export interface RegisterRecord {
  /** At most `registerKeyBytesMax` bytes of UTF-8. */
  readonly key: string
  readonly stamp: Stamp
  /** The stamp that the author overwrote, or `noStamp`. Distinguishes a conflict from a sequence of writes. */
  readonly seen: Stamp
  /** At most `registerValueBytesMax` bytes. Null is a tombstone. */
  readonly value: Uint8Array | null
}
