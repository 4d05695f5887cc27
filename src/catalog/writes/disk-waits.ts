import { FlagsError } from '../../base/errors.ts'
import { diskBytesPerMsMin, diskStallMs } from '../../base/limits.ts'
import { RunningClock } from '../../base/running-clock.ts'

/** How often to look for overdue writes. */
const checkEveryMs = 250

interface Waiting {
  readonly resolve: () => void
  readonly reject: (error: Error) => void
  readonly bytes: number
}

/**
 * Tracks local writes that are waiting for the disk. A slow disk only delays them, but after `diskStallMs` without
 * progress, they are all overdue and their callers get an error. They may still take effect, so no other write starts
 * until the disk has answered.
 */
export class DiskWaits {
  readonly #delay: (ms: number) => Promise<void>
  readonly #waiting = new Map<number, Waiting>()
  /** Large writes that the disk has stored. The node prepares them, which takes long on a busy machine. */
  readonly #stored = new Map<number, Waiting>()
  readonly #overdue = new Set<number>()
  #isWatching = false
  readonly #clock = new RunningClock(checkEveryMs)
  #progressMs = 0

  constructor(delay: (ms: number) => Promise<void>) {
    this.#delay = delay
  }

  /** Throws STORAGE_UNAVAILABLE while a write is overdue. */
  check(): void {
    if (this.#overdue.size > 0) throw unavailable("This node's disk is not responding.")
  }

  /** Resolves when the disk has the write. Rejects with WRITE_UNCONFIRMED if it is overdue. */
  wait(id: number, bytes: number): Promise<void> {
    const stored = new Promise<void>((resolve, reject) => this.#waiting.set(id, { resolve, reject, bytes }))
    if (!this.#isWatching) void this.#watch()
    return stored
  }

  /** The disk has responded. */
  onProgress(): void {
    this.#progressMs = this.#clock.nowMs
  }

  /** The disk has stored a large write, of which a part is merged. */
  onStored(id: number): void {
    this.#progressMs = this.#clock.nowMs
    const waiting = this.#waiting.get(id)
    if (waiting === undefined) return
    this.#waiting.delete(id)
    this.#stored.set(id, waiting)
  }

  onVisible(id: number): void {
    this.#remove(id)?.resolve()
  }

  onRefused(id: number, reason: string): void {
    this.#remove(id)?.reject(unavailable(`This node cannot store the write: ${reason}.`))
  }

  #remove(id: number): Waiting | undefined {
    const waiting = this.#waiting.get(id) ?? this.#stored.get(id)
    for (const writes of [this.#waiting, this.#stored, this.#overdue]) writes.delete(id)
    return waiting
  }

  async #watch(): Promise<void> {
    this.#isWatching = true
    this.#progressMs = this.#clock.nowMs
    while (this.#waiting.size > 0) {
      await this.#delay(checkEveryMs)
      this.#clock.tick()
      let bytes = 0
      for (const waiting of this.#waiting.values()) bytes += waiting.bytes
      if (this.#clock.since(this.#progressMs) < diskStallMs + bytes / diskBytesPerMsMin) continue
      for (const [id, { reject }] of this.#waiting) {
        this.#overdue.add(id)
        reject(unconfirmed())
      }
      this.#waiting.clear()
    }
    this.#isWatching = false
  }
}

function unavailable(reason: string): FlagsError {
  const message = `${reason} Nothing was stored. Retry, or use another node.`
  return new FlagsError('STORAGE_UNAVAILABLE', message, { retryAfterSeconds: 5 })
}

function unconfirmed(): FlagsError {
  const message =
    "This node's disk is not responding. The write may still take effect once it recovers. Read the current state before you retry."
  return new FlagsError('WRITE_UNCONFIRMED', message, { retryAfterSeconds: 5 })
}
