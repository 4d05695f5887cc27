/** The time of an event, read once by the adapter that received it. Code below the adapters does not read clocks. */
export interface Now {
  /** Milliseconds since an arbitrary point. Never decreases. For timers, timeouts and rates. */
  readonly monotonicMs: number
  /** Milliseconds since 1970, as well as the node knows. Can jump and be wrong. */
  readonly wallMs: number
  /** The same according to the system clock, if that differs. Only for comparisons with the clocks of peers. */
  readonly systemMs?: number
}

/** A more accurate time than the system clock's: `wallMs` at `monotonicMs`, advancing by `rate` per millisecond. */
export interface Correction {
  readonly monotonicMs: number
  readonly wallMs: number
  readonly rate: number
}

export function correctedMs({ monotonicMs, wallMs, rate }: Correction, nowMonotonicMs: number): number {
  return Math.floor(wallMs + (nowMonotonicMs - monotonicMs) * rate)
}

/** What a node knows about its clock. */
export interface ClockState {
  /** False if half of the peers agree on another time. The node then rejects writes. */
  readonly trusted: boolean
  /** The time of the node minus the system clock. */
  readonly offsetMs: number
  readonly correction: Correction | null
}

/** The clocks of the machine. */
export interface SystemClocks {
  readonly monotonicMs: () => number
  readonly wallMs: () => number
}

/**
 * The time of a node. It follows the system clock, except while the node knows a better time. `ClockCheck` decides
 * that.
 */
export class Clock {
  readonly #system: SystemClocks
  #state: ClockState = { trusted: true, offsetMs: 0, correction: null }

  constructor(system: SystemClocks) {
    this.#system = system
  }

  now(): Now {
    const monotonicMs = this.#system.monotonicMs()
    const systemMs = this.#system.wallMs()
    const { correction } = this.#state
    if (correction === null) return { monotonicMs, wallMs: systemMs }
    return { monotonicMs, wallMs: correctedMs(correction, monotonicMs), systemMs }
  }

  /** Returns only the time in milliseconds since 1970. */
  wallMs(): number {
    const { correction } = this.#state
    return correction === null ? this.#system.wallMs() : correctedMs(correction, this.#system.monotonicMs())
  }

  /** The better time, or null while the clock follows the system clock. */
  get correction(): Correction | null {
    return this.#state.correction
  }

  /** The better time minus the system clock if half of the peers contradict this clock. Otherwise null. */
  get untrustedByMs(): number | null {
    return this.#state.trusted ? null : this.#state.offsetMs
  }

  correct(state: ClockState): void {
    this.#state = state
  }
}
