import { clockSkewMsMax } from './limits.ts'
import { stampToWallMs } from './register.ts'

/** A smaller difference may just be a slow response. */
export const toleratedOffsetMs = 30_000
let correctionMs = 0

/**
 * `Date.now()` for the CLI and the dashboard, corrected once a node has responded. Otherwise, "in 30 minutes" on a
 * laptop that is an hour behind would take effect immediately.
 */
export function clusterNow(): number {
  return Date.now() + correctionMs
}

/** What the CLI or the dashboard has learned about the cluster's time. The user's own clock can be far off. */
export class ClusterClock {
  /** How long the last answered read took. */
  roundTripMs = 0
  #latest = ''
  #offsetMs = 0
  #isSet = false

  /** False until a node has reported its time. Older nodes never do. */
  get isSet(): boolean {
    return this.#isSet
  }

  /** Lags by the time that the last response took to get here. */
  nowMs(): number {
    return Date.now() + this.#offsetMs
  }

  setTime(timeMs: number): void {
    this.#offsetMs = timeMs - Date.now()
  }

  onResponse({ headers }: Response): void {
    const timeMs = Number(headers.get('flags-time'))
    if (!timeMs) return
    this.#isSet = true
    this.setTime(timeMs)
    correctionMs = Math.abs(this.#offsetMs) > toleratedOffsetMs ? this.#offsetMs : 0
    this.onVersion(headers.get('flags-latest') ?? '')
  }

  onVersion(version: string): void {
    if (version > this.#latest) this.#latest = version
  }

  /**
   * Returns the headers that keep a write from ending any stop made after this moment, or after `agoMs` before it.
   * Versions order events exactly, so the time only serves as a fallback.
   */
  mark(agoMs = 0): Readonly<Record<string, string>> {
    if (!this.isSet) return {}
    // A version from a node with a fast clock would cover stops that are yet to come.
    const needsTime = agoMs > 0 || stampToWallMs(this.#latest) > this.nowMs() + clockSkewMsMax
    return {
      'flags-seen': this.#latest,
      ...(needsTime && { 'flags-started': String(Math.round(this.nowMs() - agoMs)) }),
    }
  }
}
