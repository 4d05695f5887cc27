/** Maximum candidates. */
const watchedMax = 100
/** Occurrences before a name is reported. Random names occur once. */
const heardMin = 2
/** Maximum new names per flush, and maximum names in total. Each costs a little on every node. */
const newNamesMax = 10
const namesMax = 1_000

/**
 * Finds frequent names among any number of rare ones in bounded memory (Misra and Gries, "Finding repeated elements",
 * 1982). Typos stay visible even if a client sends millions of random names. The count of '' is the sum of all other
 * names.
 */
export class FrequentNames {
  readonly #watched = new Map<string, number>()
  readonly #named = new Map<string, number>([['', 0]])

  /** Counts a name. `times` applies only to known names. An unknown name counts once, regardless of `times`. */
  add(name: string, times = 1): void {
    const count = this.#named.get(name)
    if (count !== undefined) this.#named.set(name, count + times)
    else if (this.#watched.has(name) || this.#watched.size < watchedMax)
      this.#watched.set(name, (this.#watched.get(name) ?? 0) + 1)
    else this.#makeRoom()
  }

  /** Passes on the counts since the last call. */
  drain(take: (name: string, count: number) => void): void {
    const often = [...this.#watched].filter(([, count]) => count >= heardMin).sort(([, a], [, b]) => b - a)
    if (this.#named.size + Math.min(often.length, newNamesMax) > namesMax) this.#forgetUnused()
    for (const [name, count] of often.slice(0, Math.min(newNamesMax, namesMax - this.#named.size))) {
      this.#watched.delete(name)
      this.#named.set(name, count)
    }
    for (const [name, count] of this.#named) {
      if (count > 0) take(name, count)
      this.#named.set(name, 0)
    }
  }

  /** Removes the names that have not occurred since the last flush. */
  #forgetUnused(): void {
    for (const [name, count] of this.#named) if (count === 0 && name !== '') this.#named.delete(name)
  }

  /** Subtracts one from each candidate. The new name and the subtracted counts go to ''. */
  #makeRoom(): void {
    let lost = 1
    for (const [name, count] of this.#watched) {
      lost++
      if (count === 1) this.#watched.delete(name)
      else this.#watched.set(name, count - 1)
    }
    this.#named.set('', (this.#named.get('') ?? 0) + lost)
  }
}
