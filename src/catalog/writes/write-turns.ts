import type { Now } from '../../base/clock.ts'
import { isStopKey } from '../../base/register-keys.ts'
import type { Collection, ReplicaEvent } from '../../replica/ports.ts'

/** The time in which a request reads and writes, while other nodes do not. */
export interface Turn {
  /** False if the request has waited for too long. It is then concurrent with the writes at other nodes. */
  readonly isGranted: boolean
  /** The registers of the stops that arrived while the request waited. See `WriteOptions`. */
  readonly laterStops: ReadonlySet<string>
  /** Call it when the peers serve the writes of the request, also after an error. */
  end(): void
}

/** Converts the turns of the replica to promises. */
export class WriteTurns {
  readonly #collection: Pick<Collection, 'requestTurn' | 'endTurn'>
  readonly #now: () => Now
  readonly #waiting = new Map<number, { readonly start: (turn: Turn) => void; readonly laterStops: Set<string> }>()
  #lastId = 0

  constructor(collection: Pick<Collection, 'requestTurn' | 'endTurn'>, now: () => Now) {
    this.#collection = collection
    this.#now = now
  }

  /** Resolves within `turnWaitMs`, and never rejects. */
  take(): Promise<Turn> {
    const id = ++this.#lastId
    return new Promise((start) => {
      this.#waiting.set(id, { start, laterStops: new Set() })
      this.#collection.requestTurn(this.#now(), id)
    })
  }

  /** Takes registers that a peer has changed, or that this node has begun to write. */
  noteRegisters(registerKeys: readonly string[]): void {
    if (this.#waiting.size === 0) return
    for (const key of registerKeys.filter(isStopKey))
      for (const { laterStops } of this.#waiting.values()) laterStops.add(key)
  }

  onEvent(event: ReplicaEvent): void {
    if (event.type === 'changed' && !event.local) this.noteRegisters(event.keys)
    if (event.type !== 'turn') return
    const { id, isGranted } = event
    const waiting = this.#waiting.get(id)
    this.#waiting.delete(id)
    waiting?.start({ isGranted, laterStops: waiting.laterStops, end: () => this.#collection.endTurn(this.#now(), id) })
  }
}
