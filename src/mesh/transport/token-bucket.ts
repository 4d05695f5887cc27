/** A token bucket with bursts up to `capacity` and a rate of `perSecond`. */
export class TokenBucket {
  readonly #capacity: number
  readonly #perSecond: number
  #tokens: number
  #filledMs = Number.NEGATIVE_INFINITY

  constructor(capacity: number, perSecond: number) {
    this.#capacity = capacity
    this.#perSecond = perSecond
    this.#tokens = capacity
  }

  /** Takes tokens, on credit if there are too few. Returns false if there is none. `nowMs` is monotonic. */
  take(nowMs: number, tokens = 1): boolean {
    const earned = ((nowMs - this.#filledMs) / 1_000) * this.#perSecond
    this.#tokens = Math.min(this.#capacity, this.#tokens + earned)
    this.#filledMs = nowMs
    if (this.#tokens < 1) return false
    this.#tokens -= tokens
    return true
  }
}
