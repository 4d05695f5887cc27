import { isStopKey } from '../../base/register-keys.ts'

/** The moment at which a write reached this node. Its author cannot have meant to end a stop that came later. */
export interface Arrival {
  readonly number: number
  isLaterStop(registerKey: string): boolean
}

/** The stops that one write added or removed. */
interface StopChange {
  readonly registerKeys: readonly string[]
  readonly arrivalNumber: number
  next?: StopChange
}

/**
 * Tracks which stops have overtaken which writes. Each arrival points into a linked list of stop changes, so the list
 * is garbage collected along with the requests, and nobody has to unsubscribe.
 */
export class Arrivals {
  #last: StopChange = { registerKeys: [], arrivalNumber: 0 }
  #count = 0

  add(missedStops?: Iterable<string>): Arrival {
    const number = ++this.#count
    const laterStops = new Set(missedStops)
    let seen = this.#last
    return {
      number,
      isLaterStop(registerKey) {
        for (; seen.next; seen = seen.next) {
          const { registerKeys, arrivalNumber } = seen.next
          // An earlier write can move or replace a later stop, as a rename does. The replacement is still later.
          if (arrivalNumber > number || registerKeys.some((key) => laterStops.has(key)))
            for (const key of registerKeys) laterStops.add(key)
        }
        return laterStops.has(registerKey)
      },
    }
  }

  /** A peer's write has no arrival here, and counts as later than everything that is waiting. */
  onWrite(changedKeys: readonly string[], arrival?: Arrival): void {
    const registerKeys = changedKeys.filter(isStopKey)
    if (registerKeys.length === 0) return
    this.#last.next = { registerKeys, arrivalNumber: arrival?.number ?? Number.POSITIVE_INFINITY }
    this.#last = this.#last.next
  }
}
