import type { EvaluationContext } from '../../evaluation/model/model.ts'
import { replaceNonJson } from '../../evaluation/model/values/whole-numbers.ts'

/** A user event in the format of `POST /track`. */
export interface TrackedEvent {
  readonly event: string
  readonly context: EvaluationContext
  readonly value?: number | undefined
  /** RFC 3339. */
  readonly at: string
}

/** Maximum events and characters in one report. */
const eventsMax = 500
const reportCharactersMax = 100_000
/**
 * Maximum characters of all waiting reports: more than 5,000,000 exposures, because a program can evaluate faster than
 * a node accepts reports. Beyond it, the client drops the oldest report.
 */
const waitingCharactersMax = 64 * 1024 * 1024
/** Separates events in a batch. */
export const separator = '\0'
export interface Events {
  readonly count: number
  readonly text: string
}

/** Buffers user events until a node accepts them. */
export class EventQueue {
  readonly #onDropped: (count: number) => void
  readonly #batches: Events[] = []
  #waitingCharacters = 0
  #open: string[] = []
  #openCharacters = 0
  /** `onDropped` receives the number of events that no node will receive. */
  constructor(onDropped: (count: number) => void) {
    this.#onDropped = onDropped
  }

  get isEmpty(): boolean {
    return this.#open.length + this.#batches.length === 0
  }

  /** Removes the events of the next report. Returns their number and a JSON list, or undefined if there are none. */
  take(): Events | undefined {
    if (this.#batches.length === 0) this.#close()
    const batch = this.#batches.shift()
    if (!batch) return undefined
    this.#waitingCharacters -= measureEvents(batch)
    return { count: batch.count, text: `[${this.unpack(batch).join()}]` }
  }

  /** Adds an event, or the context of one between other JSON. Returns true if a full report waits. */
  add(value: TrackedEvent | EvaluationContext, before = '', after = ''): boolean {
    let text: string
    try {
      text = before + stringify(value) + after
    } catch {
      // JSON cannot represent a circular context.
      this.#onDropped(1)
      return false
    }
    this.#open.push(text)
    this.#openCharacters += text.length
    if (this.#open.length >= eventsMax || this.#openCharacters >= reportCharactersMax) this.#close()
    return this.#batches.length > 0
  }

  protected pack(events: readonly string[]): Events {
    return { count: events.length, text: events.join(separator) }
  }

  protected unpack({ text }: Events): readonly string[] {
    return text.split(separator)
  }

  #close(): void {
    if (this.#open.length === 0) return
    const batch = this.pack(this.#open)
    this.#open = []
    this.#openCharacters = 0
    this.#batches.push(batch)
    this.#waitingCharacters += measureEvents(batch)
    while (this.#waitingCharacters > waitingCharactersMax) this.#onDropped(this.take()?.count ?? 0)
  }
}

/** Includes the numbers that `ExposureQueue` stores for each event. */
function measureEvents({ text, count }: Events): number {
  return text.length + 8 * count
}

/** A replacer makes `JSON.stringify` ten times as slow, and only a `bigint` needs it. */
function stringify(value: object): string {
  try {
    return JSON.stringify(value)
  } catch {
    return JSON.stringify(value, replaceNonJson)
  }
}
