/** Milliseconds after which a success sends all waiting messages again, and not only those that are due. */
const longMs = 300_000

/** The failures of a receiver since its last success. Wall clock ms. */
interface Outage {
  readonly sinceMs: number
  readonly lastMs: number
  /** Earlier messages wait until then. */
  readonly untilMs: number
  /** False if the receiver responds. Otherwise, another node may reach it. */
  readonly isUnreachable: boolean
}

/** Tracks webhooks whose receivers are failing. Only one message at a time probes an unavailable receiver. */
export class Outages {
  readonly #outages = new Map<string, Outage>()

  /** Notes a failed message, and the time of its next attempt if the receiver is unavailable. Others wait for it. */
  failed(webhook: string, nowMs: number, nextMs: number | undefined, isUnreachable: boolean): void {
    const { sinceMs, untilMs } = this.#outages.get(webhook) ?? { sinceMs: nowMs, untilMs: nowMs }
    // A new message has shorter retries than the others.
    const laterMs = nextMs === undefined ? nowMs : Math.max(untilMs, nextMs)
    this.#outages.set(webhook, { sinceMs, lastMs: nowMs, untilMs: laterMs, isUnreachable })
  }

  isUnreachable(webhook: string): boolean {
    return this.#outages.get(webhook)?.isUnreachable === true
  }

  /** Returns whether a message waits for the next attempt of another one. Messages after the last failure do not. */
  holds(webhook: string, offeredMs: number, nowMs: number): boolean {
    const outage = this.#outages.get(webhook)
    return outage !== undefined && offeredMs < outage.lastMs && nowMs < outage.untilMs
  }

  /** Notes a success. Returns whether the receiver had failed for long, so that retries are far away. */
  ended(webhook: string, nowMs: number): boolean {
    const outage = this.#outages.get(webhook)
    this.#outages.delete(webhook)
    return outage !== undefined && nowMs - outage.sinceMs >= longMs
  }
}
