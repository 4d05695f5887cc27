import type { SwimUpdate } from 'swim'
import type { Address } from '../../replica/ports.ts'
import { bytesInCompound, encodeSwimMessage, swimTypes } from './swim-messages.ts'

interface Queued {
  readonly update: SwimUpdate
  readonly message: Buffer
  /** Number of times that this node has sent the update, or received it again. */
  transmits: number
}

/**
 * Keeps each member's latest change until it has been sent often enough. Replaces swim's own queue, which re-encodes
 * every change for every datagram.
 */
export class MemberNews {
  readonly #memberCount: () => number
  readonly #byHost = new Map<Address, Queued>()
  /** The index is the number of transmits. Each set has the oldest first. */
  readonly #byTransmits: Set<Queued>[] = []
  /** Changes that do not wait for a probe. */
  readonly #urgent = new Set<Queued>()

  constructor(memberCount: () => number) {
    this.#memberCount = memberCount
  }

  get hasUrgent(): boolean {
    return this.#urgent.size > 0
  }

  add(update: SwimUpdate, isUrgent: boolean): void {
    const earlier = this.#byHost.get(update.host)
    if (earlier) this.#remove(earlier)
    const queued = { update, message: encodeSwimMessage(swimTypes.update, update), transmits: 0 }
    this.#insert(queued)
    if (isUrgent) this.#urgent.add(queued)
  }

  /** Counts a change that arrives again as sent, because other nodes spread it too. */
  onRepeated({ host, state, incarnation }: SwimUpdate): void {
    const queued = this.#byHost.get(host)
    if (queued?.update.state === state && queued.update.incarnation === incarnation) this.#count(queued, 1)
  }

  /** Returns the least sent changes that fit into `bytes`, for one receiver. */
  take(bytes: number): readonly Buffer[] {
    return this.#byHost.size === 0 ? [] : this.#takeFrom(this.#byTransmits, bytes, 1)
  }

  /** Returns the oldest urgent changes that fit into `bytes`, for several receivers. */
  takeUrgent(bytes: number, receivers: number): readonly Buffer[] {
    return this.#takeFrom([this.#urgent], bytes, receivers)
  }

  #takeFrom(sets: readonly Set<Queued>[], bytes: number, receivers: number): readonly Buffer[] {
    const taken: Queued[] = []
    let room = bytes
    for (const queued of sets.values().flatMap((set) => set.values())) {
      room -= bytesInCompound(queued.message)
      if (room < 0 && taken.length > 0) break
      taken.push(queued)
    }
    for (const queued of taken) {
      if (sets[0] === this.#urgent) this.#urgent.delete(queued)
      this.#count(queued, receivers)
    }
    return taken.map(({ message }) => message)
  }

  #count(queued: Queued, transmits: number): void {
    this.#byTransmits[queued.transmits]?.delete(queued)
    queued.transmits += transmits
    if (queued.transmits < transmitsMax(this.#memberCount())) this.#insert(queued)
    else this.#remove(queued)
  }

  #insert(queued: Queued): void {
    while (this.#byTransmits.length <= queued.transmits) this.#byTransmits.push(new Set())
    this.#byTransmits[queued.transmits]?.add(queued)
    this.#byHost.set(queued.update.host, queued)
  }

  #remove(queued: Queued): void {
    this.#byTransmits[queued.transmits]?.delete(queued)
    this.#byHost.delete(queued.update.host)
    this.#urgent.delete(queued)
  }
}

/** Transmits per change: 4 * ceil(log10(N + 1)), as in memberlist. Exchanges of member lists repair the rest. */
function transmitsMax(members: number): number {
  return 4 * Math.ceil(Math.log10(members + 1))
}
