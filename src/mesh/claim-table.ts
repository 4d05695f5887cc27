import { BoundedCache } from '../base/cache/bounded-cache.ts'

/** Remembered names, the most recent ones: about 7 MB. */
const rememberedMax = 50_000

interface Claim {
  readonly number: number
  readonly attempt: string
}

/**
 * Determines the first claim per name. The numbers of a name increase, so a number that is not greater than the last
 * one was already claimed.
 */
export class ClaimTable {
  readonly #last: BoundedCache<string, Claim>

  constructor(max = rememberedMax) {
    this.#last = new BoundedCache(max)
  }

  /** Returns true for the winning attempt, even when it retries. */
  take(name: string, number: number, attempt: string): boolean {
    const existing = this.#last.get(name)
    if (existing && number <= existing.number) return number === existing.number && attempt === existing.attempt
    this.#last.set(name, { number, attempt })
    return true
  }
}
