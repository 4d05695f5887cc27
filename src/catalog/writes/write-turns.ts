import type { Now } from '../../base/clock.ts'
import type { Collection, ReplicaEvent } from '../../replica/ports.ts'

/** A period in which this node may read and write while other nodes wait. */
export interface Turn {
  /** False if a live peer has not granted the turn in time, and so can be writing too. */
  readonly isUnanimous: boolean
  /** Restarts the lease. Returns false if the turn was lost. */
  extend(): boolean
  /** Call it when the peers serve the write, even after an error. */
  end(): void
}

type TurnSource = Pick<Collection, 'requestTurn' | 'extendTurn' | 'endTurn'>

/** Converts the turns of the replica to promises. */
export class WriteTurns {
  readonly #collection: TurnSource
  readonly #now: () => Now
  readonly #waiting = new Map<number, (turn: Turn) => void>()
  #lastId = 0

  constructor(collection: TurnSource, now: () => Now) {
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
    const { id, isUnanimous } = event
    this.#waiting.get(id)?.({
      isUnanimous,
      extend: () => this.#collection.extendTurn(this.#now(), id),
      end: () => this.#collection.endTurn(this.#now(), id),
    })
    this.#waiting.delete(id)
  }
}
