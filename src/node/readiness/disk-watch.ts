import { diskBytesPerMsMin } from '../../base/limits.ts'
import type { RunningClock } from '../../base/running-clock.ts'

/** A flush takes milliseconds, or some hundred on an SD card. Large writes get more time. */
const slowMs = 1_000
/** A node that takes no writes may not notice that its disk has recovered, so it tries again after this time. */
const rememberedMs = 60_000

/** Notices a slow disk from the time that appends take. */
export class DiskWatch {
  readonly #clock: RunningClock
  #pendingCount = 0
  #pendingBytes = 0
  #progressMs = 0
  /** When a slow append ended, unless a quick one has followed. */
  #slowAtMs = Number.NEGATIVE_INFINITY

  constructor(clock: RunningClock) {
    this.#clock = clock
  }

  /** Returns the function to call when the append has ended. */
  onAppend(bytes: number): () => void {
    const startedMs = this.#clock.nowMs
    if (this.#pendingCount++ === 0) this.#progressMs = startedMs
    this.#pendingBytes += bytes
    return () => {
      if (this.#isOverdue()) this.#slowAtMs = this.#clock.nowMs
      else if (startedMs > this.#slowAtMs) this.#slowAtMs = Number.NEGATIVE_INFINITY
      this.#progressMs = this.#clock.nowMs
      this.#pendingCount--
      this.#pendingBytes -= bytes
    }
  }

  isSlow(): boolean {
    return this.#isOverdue() || this.#clock.since(this.#slowAtMs) < rememberedMs
  }

  #isOverdue(): boolean {
    return (
      this.#pendingCount > 0 &&
      this.#clock.since(this.#progressMs) >= slowMs + Math.floor(this.#pendingBytes / diskBytesPerMsMin)
    )
  }
}
