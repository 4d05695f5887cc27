import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { batchesRememberedMax } from '../../base/limits.ts'

/**
 * Remembers the results of recent batches, because a client that got no response retries, and its batch must only count
 * once. Other nodes know that the batch was accepted, but not the result.
 */
export class RecentBatches<Result> {
  readonly #results = new BoundedCache<string, Promise<Result>>(batchesRememberedMax)

  /** Processes a new batch. Returns the earlier result for a repeated name. */
  once(name: string, take: () => Promise<Result>): Promise<Result> {
    const existing = this.#results.get(name)
    if (existing) return existing
    const result = take()
    this.#results.set(name, result)
    return result
  }
}

/** Maximum clients with a remembered report, the most recent ones. */
const rememberedMax = 10_000

/** Resolves to true on the first node of the mesh that accepts this number, or a greater one, for the name. */
export type Claim = (name: string, number: number) => Promise<boolean>

/** Detects duplicate reports by the sequence numbers that clients give them. */
export class ReportedSequences {
  readonly taken = { counted: 0, repeated: 0 }
  readonly #claim: Claim
  readonly #last = new BoundedCache<string, number>(rememberedMax)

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
    this.#last.set(client, sequence)
    return true
  }
}
