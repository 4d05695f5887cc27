/**
 * A shared quota, such as of bytes or streams. No holder may take more than it leaves free, so the first can take half
 * and the next a quarter.
 */
export class SharedQuota {
  readonly max: number
  /** Returns a further limit for all holders together, which changes. */
  readonly #room: () => number
  readonly #held = new Map<string, number>()
  #used = 0
  #rejected = 0

  constructor(max: number, room = () => Number.POSITIVE_INFINITY) {
    this.max = max
    this.#room = room
  }

  get used(): number {
    return this.#used
  }

  /** Number of rejected calls of `take`. */
  get refused(): number {
    return this.#rejected
  }

  /** Returns a holder's current usage and limit. */
  getShare(holder: string): { readonly held: number; readonly most: number } {
    const held = this.#held.get(holder) ?? 0
    return { held, most: Math.floor((this.max - this.#used + held) / 2) }
  }

  /** Takes the amount for the holder. Returns false, without taking anything, if that exceeds its share. */
  take(holder: string, amount: number): boolean {
    const { held, most } = this.getShare(holder)
    if (held + amount > most || this.#used + amount > this.#room()) {
      this.#rejected++
      return false
    }
    this.#held.set(holder, held + amount)
    this.#used += amount
    return true
  }

  give(holder: string, amount: number): void {
    const held = (this.#held.get(holder) ?? 0) - amount
    if (held > 0) this.#held.set(holder, held)
    else this.#held.delete(holder)
    this.#used -= amount
  }
}
