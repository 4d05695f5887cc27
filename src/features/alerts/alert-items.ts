import { calmAlerts } from './senders.ts'

/** What an object or an item of a list reports. */
export interface Reported {
  /** The first state that is no problem. */
  calm?: string | undefined
  /** True if a field has a state in one word. Datadog has a sentence in `alert_status`, and a kind in `event_type`. */
  isPlain?: boolean
}

/** Processes a list of alerts as its items stream in. */
export class AlertItems {
  #position: string | undefined
  #current: Reported = {}
  #calm: string | undefined
  #hasProblem = false

  at(position: string): Reported {
    if (position === this.#position) return this.#current
    this.#hasProblem ||= this.#position !== undefined && this.#current.calm === undefined
    this.#calm = this.#firstCalm()
    this.#position = position
    this.#current = {}
    return this.#current
  }

  /** Returns undefined if an item reports a problem, or if there is none. */
  get calm(): string | undefined {
    return this.#hasProblem || this.#current.calm === undefined ? undefined : this.#firstCalm()
  }

  /** Prefers the name of an alert that fires without a problem. */
  #firstCalm(): string | undefined {
    return calmAlerts.has(this.#current.calm ?? '') ? this.#current.calm : (this.#calm ?? this.#current.calm)
  }
}
