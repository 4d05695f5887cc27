import type { Now } from '../../base/clock.ts'
import type { Collection, ReplicaEvent } from '../../replica/ports.ts'

/** The time in which this node reads and writes, while other nodes do not. */
export interface Turn {
  /** False if the write has waited for too long. It is then concurrent with the writes at other nodes. */
  readonly isGranted: boolean
  /** Also false if a live peer has not responded, and so can have writes that this node lacks. */
  readonly isUnanimous: boolean
  /** Call it when the peers serve the write, even after an error. */
  end(): void
}

/** Converts the turns of the replica to promises. */
export class WriteTurns {
  readonly #collection: Pick<Collection, 'requestTurn' | 'endTurn'>
  readonly #now: () => Now
  readonly #waiting = new Map<number, (turn: Turn) => void>()
  #lastId = 0

  constructor(collection: Pick<Collection, 'requestTurn' | 'endTurn'>, now: () => Now) {
    this.#collection = collection
    this.#now = now
  }

  /** Resolves within `turnWaitMs`, and never rejects. */
  take(): Promise<Turn> {
    const id = ++this.#lastId
    return new Promise((resolve) => {
      this.#waiting.set(id, resolve)
      this.#collection.requestTurn(this.#now(), id)
    })
  }

  onEvent(event: ReplicaEvent): void {
    if (event.type !== 'turn') return
    const { id, isGranted, isUnanimous } = event
    this.#waiting.get(id)?.({ isGranted, isUnanimous, end: () => this.#collection.endTurn(this.#now(), id) })
    this.#waiting.delete(id)
  }
}
