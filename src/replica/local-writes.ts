import type { Now } from '../base/clock.ts'
import { FlagsError } from '../base/errors.ts'
import { pendingWritesMax } from '../base/limits.ts'
import type { RegisterChange } from '../base/register.ts'
import type { HybridClock } from '../crdt/hybrid-clock.ts'
import type { RegisterRecord } from '../crdt/register.ts'
import { noStamp, type Stamp, type Writer } from '../crdt/stamp.ts'
import { type ContentHash, checkChanges } from './check-changes.ts'
import type { ClockCheck } from './clock-check.ts'
import type { LocalWrite, PendingWrites } from './pending-writes.ts'
import type { LocalWriteOptions, ReplicaNotes } from './ports.ts'

export interface LocalWritesDeps {
  readonly clock: HybridClock
  readonly clockCheck: ClockCheck
  readonly pendingWrites: PendingWrites
  /** Random for each process start, so that cloned disks and restored backups never repeat a stamp. */
  readonly salt: string
}

/** Creates stamped records for local changes. They become visible when they are on disk. */
export class LocalWrites {
  readonly #clock: HybridClock
  readonly #clockCheck: ClockCheck
  readonly #pendingWrites: PendingWrites
  readonly #salt: string
  #nextId = 1

  constructor({ clock, clockCheck, pendingWrites, salt }: LocalWritesDeps) {
    this.#clock = clock
    this.#clockCheck = clockCheck
    this.#pendingWrites = pendingWrites
    this.#salt = salt
  }

  /** The last stamp and the time, stored with the registers. */
  get notes(): Pick<ReplicaNotes, 'issued' | 'wallMs'> {
    return { issued: this.#clock.issued, wallMs: this.#clockCheck.wallMs }
  }

  restore(now: Now, issued: Stamp): void {
    this.#clock.restore(issued, now.wallMs)
  }

  /**
   * All changes get one stamp, greater than the last stamp of each register, including pending writes. Throws
   * MALFORMED, LIMIT_EXCEEDED, CLOCK_UNTRUSTED or OVERLOADED without any effect.
   */
  write(now: Now, changes: readonly RegisterChange[], options: LocalWriteOptions): LocalWrite {
    const content = checkChanges(changes)
    this.#checkNode(now)
    const write: LocalWrite = {
      id: this.#nextId++,
      startedMs: now.monotonicMs,
      ...this.#stamp(this.#clockCheck.wallMs, changes, content),
      ...options,
    }
    this.#pendingWrites.write(write)
    return write
  }

  /** Like `write`, for changes that are visible before they are on disk. Ignores errors of the disk and the clock. */
  publish(now: Now, changes: readonly RegisterChange[]): readonly RegisterRecord[] {
    return this.#stamp(now.wallMs, changes, checkChanges(changes)).records
  }

  #stamp(
    wallMs: number,
    changes: readonly RegisterChange[],
    content: ContentHash,
  ): Pick<LocalWrite, 'stamp' | 'records'> {
    const seen = changes.map(({ key }) => this.#pendingWrites.lastStamp(key))
    const newest = seen.reduce((a, b) => (b > a ? b : a), noStamp)
    const stamp = this.#clock.tick(wallMs, this.#deriveWriter(content, seen), newest)
    const records = changes.map(({ key, value }, i) => ({ key, stamp, seen: seen[i] ?? noStamp, value }))
    return { stamp, records }
  }

  /**
   * Two processes resumed from one VM snapshot can write at the same instant. Hashing the write into the stamp ensures
   * that equal stamps still mean equal records.
   */
  #deriveWriter(content: ContentHash, seen: readonly Stamp[]): Writer {
    return content.update(`${this.#salt} ${seen.join()}`).digest('hex').slice(0, 16)
  }

  #checkNode(now: Now): void {
    if (this.#pendingWrites.localsUnderWay >= pendingWritesMax) {
      throw new FlagsError('OVERLOADED', 'Too many writes are waiting for the disk. Nothing was stored. Retry later.', {
        retryAfterSeconds: 1,
      })
    }
    const isClockTrusted = this.#clockCheck.judge(now)
    if (!isClockTrusted) {
      const message =
        "This node's clock disagrees with at least half of its peers. Nothing was changed. Correct the clock, or use another node."
      throw new FlagsError('CLOCK_UNTRUSTED', message, { retryAfterSeconds: 30 })
    }
  }
}
