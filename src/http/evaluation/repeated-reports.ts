import { batchesRememberedMax } from '../../base/limits.ts'

/**
 * Results to the most recent batches. A client without a result sends its batch again, and it must count only once.
 * Other nodes know that the batch was accepted, but not the result.
 */
export class RecentBatches<Result> {
  readonly #results = new Map<string, Promise<Result>>()

  /** Processes a new batch. Returns the earlier result for a repeated name. */
  once(name: string, take: () => Promise<Result>): Promise<Result> {
    const held = this.#results.get(name)
    if (held) return held
    const result = take()
    this.#results.set(name, result)
    const [oldest] = this.#results.keys()
    if (this.#results.size > batchesRememberedMax && oldest !== undefined) this.#results.delete(oldest)
    return result
  }
}

/** Maximum clients with a remembered report, the most recent ones. */
const rememberedMax = 10_000

/** Resolves to true on the first node of the mesh that accepts this number, or a greater one, for the name. */
export type Claim = (name: string, number: number) => Promise<boolean>

/** Detects repeated reports. Clients number their reports consecutively. */
export class ReportedSequences {
  readonly taken = { counted: 0, repeated: 0 }
  readonly #claim: Claim
  readonly #last = new Map<string, number>()

  constructor(claim: Claim) {
    this.#claim = claim
  }

  /** Returns false if any node has already accepted this report or a later one of the client. */
  async take(client: string, sequence: number): Promise<boolean> {
    const isNew = this.#isNewHere(client, sequence) && (await this.#claim(`usage|${client}`, sequence))
    this.taken[isNew ? 'counted' : 'repeated']++
    return isNew
  }

  #isNewHere(client: string, sequence: number): boolean {
    const last = this.#last.get(client)
    if (last !== undefined && sequence <= last) return false
    this.#last.delete(client)
    this.#last.set(client, sequence)
    if (this.#last.size > rememberedMax) this.#last.delete(this.#last.keys().next().value as string)
    return true
  }
}
