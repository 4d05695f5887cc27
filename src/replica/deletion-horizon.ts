import type { Now } from '../base/clock.ts'
import { recentDeletionMs, stampToWallMs } from '../base/register.ts'
import { emptyRoot } from '../crdt/digest.ts'
import type { RegisterHead } from '../crdt/register.ts'
import { lastStoredWallMs } from './clock-check.ts'
import type { ReplicaNotes } from './ports.ts'
import { expiryGridMs, isExpired } from './retention.ts'
import type { SyncFrame } from './wire/wire-fields.ts'

/** Sentinel values for `forgotAtWallMs` on the wire. */
export const neverForgot = -1
const stillForgets = 0

/** Registers expire on the full hour, and a stored time can be an hour old. */
const gapMsMax = recentDeletionMs - 2 * expiryGridMs

/**
 * Tracks which deletions this node's data may have missed (decision 74).
 *
 * Nodes keep tombstones forever, so copies of any age can merge. However, versions up to 0.4.0 drop them after 30 days.
 * Each copy therefore records when it last shared a cluster with such a node, and a merge keeps the later time.
 *
 * If a peer's time is over 30 days after ours, it may have forgotten deletions that we never saw. Any old value that
 * the peer lacks could then be a deleted one, so the two nodes refuse to merge.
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
    this.advanceTo(notes.forgotAtWallMs ?? (notes.lastContactWallMs || lastStoredWallMs(notes)))
  }

  advanceTo(wallMs: number): void {
    if (this.#hasDeletions) this.#forgotAtWallMs = Math.max(this.#forgotAtWallMs, Math.floor(wallMs))
  }

  /** Returns the sender's horizon. An empty node is no evidence that anything was deleted. */
  read(now: Now, { forgotAtWallMs, wallMs, root }: SyncFrame): number {
    if (!this.#hasDeletions || forgotAtWallMs === neverForgot || root === emptyRoot) return 0
    return forgotAtWallMs === stillForgets ? Math.min(now.wallMs, wallMs) : forgotAtWallMs
  }

  /**
   * A new node on an older release is about to copy our data, and will forget its deletions. Old data keeps its time.
   */
  onEarlierNewcomer(now: Now): void {
    if (this.#forgotAtWallMs === 0) this.advanceTo(now.wallMs)
  }

  /**
   * A new node on an older release would mistake a horizon for its own downtime, and expire nothing for 30 days. So we
   * only send it one if the data really is old.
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

/** True if an older release could already have dropped this value's tombstone. */
export function predates({ stamp, isTombstone }: RegisterHead, forgotAtWallMs: number): boolean {
  return !isTombstone && stampToWallMs(stamp) < forgotAtWallMs - recentDeletionMs
}

/** True for a tombstone that earlier releases have removed by this time. */
export function isForgottenBy(register: RegisterHead, wallMs: number): boolean {
  return register.isTombstone && isExpired(register, wallMs, recentDeletionMs)
}
