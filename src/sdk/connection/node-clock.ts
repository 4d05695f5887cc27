/**
 * The cluster's time, which schedules use because a phone's or laptop's clock can be hours off. Responses give the time
 * in whole seconds. If the local clock agrees with them, the offset stays 0.
 */
export class NodeClock {
  #offsetMs = 0

  now(): number {
    return Date.now() + this.#offsetMs
  }

  /** Updates the offset from the `Date` header of a response. `sentAtMs` is the local time of the request. */
  learn(date: string | null, sentAtMs: number): void {
    const nodeMs = Date.parse(date ?? '')
    // NaN without a date, and then not less than anything.
    const leastMs = nodeMs - Date.now()
    const mostMs = nodeMs + 999 - sentAtMs
    if (leastMs <= mostMs) this.#offsetMs = Math.min(Math.max(this.#offsetMs, leastMs), mostMs)
  }
}
