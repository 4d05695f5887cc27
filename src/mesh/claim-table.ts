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
  readonly #last = new Map<string, Claim>()
  readonly #rememberedMax: number

  constructor(max = rememberedMax) {
    this.#rememberedMax = max
  }

  /** Returns true for the first attempt, also if it repeats its question. */
  take(name: string, number: number, attempt: string): boolean {
    const held = this.#last.get(name)
    if (held && number <= held.number) return number === held.number && attempt === held.attempt
    this.#last.delete(name)
    this.#last.set(name, { number, attempt })
    if (this.#last.size > this.#rememberedMax) this.#last.delete(this.#last.keys().next().value as string)
    return true
  }
}
