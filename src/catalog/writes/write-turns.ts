import type { Now } from '../../base/clock.ts'
import { isStopKey } from '../../base/register-keys.ts'
import type { Collection, ReplicaEvent } from '../../replica/ports.ts'

/** The time in which a request reads and writes, while other nodes do not. */
export interface Turn {
  /** False if the request has waited for too long. It is then concurrent with the writes at other nodes. */
  readonly isGranted: boolean
  /** Also false if a live peer has not responded, and so can have writes that this node lacks. */
  readonly isUnanimous: boolean
  /** The registers of the stops that have overtaken the request. See `WriteOptions`. */
  readonly laterStops: ReadonlySet<string>
  /** Call it when the peers serve the writes of the request, also after an error. */
  end(): void
}

/** Converts the turns of the replica to promises. */
export class WriteTurns {
  readonly #collection: Pick<Collection, 'requestTurn' | 'endTurn'>
  readonly #now: () => Now
  readonly #waiting = new Map<
    number,
    { readonly start: (grant: Pick<Turn, 'isGranted' | 'isUnanimous'>) => void; readonly laterStops: Set<string> }
  >()
  /** The later stops of all requests that wait or run. */
  readonly #open = new Set<Set<string>>()
  #lastId = 0

  constructor(collection: Pick<Collection, 'requestTurn' | 'endTurn'>, now: () => Now) {
    this.#collection = collection
    this.#now = now
  }

  /** Resolves within `turnWaitMs`, and never rejects. */
  take(): Promise<Turn> {
    const id = ++this.#lastId
    const laterStops = new Set<string>()
    const end = () => {
      this.#open.delete(laterStops)
      this.#collection.endTurn(this.#now(), id)
    }
    this.#open.add(laterStops)
    return new Promise((resolve) => {
      this.#waiting.set(id, { start: (grant) => resolve({ ...grant, laterStops, end }), laterStops })
      this.#collection.requestTurn(this.#now(), id)
    })
  }

  /** Takes the registers of a local write. It cannot overtake requests that run, because locks keep their order. */
  onWrite(registerKeys: readonly string[]): void {
    for (const key of registerKeys.filter(isStopKey))
      for (const { laterStops } of this.#waiting.values()) laterStops.add(key)
  }

  onEvent(event: ReplicaEvent): void {
    if (event.type === 'turn') {
      this.#waiting.get(event.id)?.start(event)
      this.#waiting.delete(event.id)
    } else if (event.type === 'changed' && !event.local) {
      for (const key of event.keys.filter(isStopKey)) for (const laterStops of this.#open) laterStops.add(key)
    }
  }
}
