/** The timeout on a good link, and on the worst one. */
const timeoutMsMin = 5_000
const timeoutMsMax = 60_000
/** On a congested link, the waits vary widely. */
const headroom = 4
/** Part of a long wait that still counts after the next frame. */
const memory = 0.9

/**
 * A session's idle timeout, which adapts to the longest recent wait. With a fixed timeout, a congested link would spend
 * all its bandwidth on restarted comparisons.
 */
export class SyncTimeout {
  #longestMs = 0

  get ms(): number {
    return Math.min(timeoutMsMax, Math.max(timeoutMsMin, Math.ceil(headroom * this.#longestMs)))
  }

  /** A frame has arrived after this time, possibly too late for its session. */
  onWait(waitedMs: number): void {
    this.#longestMs = Math.min(timeoutMsMax / headroom, Math.max(waitedMs, memory * this.#longestMs))
  }
}
