import type { Now } from '../base/clock.ts'
import { recentDeletionMs, wallMsOf } from '../base/register.ts'
import { emptyRoot } from '../crdt/digest.ts'
import type { RegisterHead } from '../crdt/register.ts'
import { storedWallMsOf } from './clock-check.ts'
import type { ReplicaNotes } from './ports.ts'
import { expiryGridMs, isExpired } from './retention.ts'
import type { SyncFrame } from './wire/wire-fields.ts'

/** Values of `forgotAtWallMs` in frames that are no time. */
export const neverForgot = -1
const stillForgets = 0

/** Registers expire on the full hour, and a stored time can be an hour old. */
const gapMsMax = recentDeletionMs - 2 * expiryGridMs

/**
 * Says which deletions the data of this node may lack (decision 74).
 *
 * Nodes keep all tombstones, so copies of any age merge. But version 0.4.0 and earlier remove them after 30 days.
 * Therefore data has one time: when it last was in a mesh with such a node. Nodes that merge take the later one.
 *
 * If the time of a peer is more than 30 days later, this node is behind it: the peer may have forgotten deletions that
 * this node never received. An old value of which the peer has no version is then in doubt, and the two do not merge.
 */
export class DeletionHorizon {
  #forgotAtWallMs = 0
  readonly #hasDeletions: boolean

  constructor(hasDeletions: boolean) {
    this.#hasDeletions = hasDeletions
  }

  /** 0 if the data has never been in a mesh that forgets. */
  get forgotAtWallMs(): number {
    return this.#forgotAtWallMs
  }

  /** Call it if the node has stored registers. */
  restore(notes: ReplicaNotes): void {
    this.advanceTo(notes.forgotAtWallMs ?? (notes.lastContactWallMs || storedWallMsOf(notes)))
  }

  advanceTo(wallMs: number): void {
    if (this.#hasDeletions) this.#forgotAtWallMs = Math.max(this.#forgotAtWallMs, Math.floor(wallMs))
  }

  /** Returns the time of the sender of a frame. An empty node proves no deletion. */
  read(now: Now, { forgotAtWallMs, wallMs, root }: SyncFrame): number {
    if (!this.#hasDeletions || forgotAtWallMs === neverForgot || root === emptyRoot) return 0
    return forgotAtWallMs === stillForgets ? Math.min(now.wallMs, wallMs) : forgotAtWallMs
  }

  /** A new node of an earlier release takes the data, and will forget its deletions. Old data keeps its time. */
  onEarlierNewcomer(now: Now): void {
    if (this.#forgotAtWallMs === 0) this.advanceTo(now.wallMs)
  }

  /**
   * Returns the value for a frame. A new node of an earlier release takes a time for its own absence, and then lets
   * nothing expire for 30 days. So it receives one only if the data is old.
   */
  toWire(now: Now, isForEarlierNewcomer: boolean): number {
    return isForEarlierNewcomer && !this.isBehind(now.wallMs) ? stillForgets : this.#forgotAtWallMs || neverForgot
  }

  isBehind(theirsWallMs: number): boolean {
    return theirsWallMs - this.#forgotAtWallMs > gapMsMax
  }

  /** True if the sender of a frame is behind this node, so its records may have been deleted. */
  isAheadOf({ forgotAtWallMs }: SyncFrame): boolean {
    return forgotAtWallMs > 0 && this.#forgotAtWallMs - forgotAtWallMs > gapMsMax
  }
}

/** True for a value whose tombstone an earlier release can have removed by this time. */
export function predates({ stamp, isTombstone }: RegisterHead, forgotAtWallMs: number): boolean {
  return !isTombstone && wallMsOf(stamp) < forgotAtWallMs - recentDeletionMs
}

/** True for a tombstone that earlier releases have removed by this time. */
export function isForgottenBy(register: RegisterHead, wallMs: number): boolean {
  return register.isTombstone && isExpired(register, wallMs, recentDeletionMs)
}
