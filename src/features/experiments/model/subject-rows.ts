import type { SubjectKey } from './subject-hash.ts'

const capacityMin = 8
/** The table grows by this factor when more than `fullness` of its places are taken. */
const growth = 1.5
const fullness = 0.8
/** The first word has 8 bits of the key, and the tag. */
const keyMask = 0xff

/**
 * Rows of 32-bit words by the key of a subject. Several rows may have the same key. The first word has the key's first
 * 8 bits and a tag of 24 bits, the second word the rest of the key. All rows are in one buffer, so a subject takes a
 * dozen bytes instead of a hundred in a Map. Collisions take the next free place. A place is free if both words are 0.
 */
export class SubjectRows {
  readonly #width: number
  #words: Uint32Array
  #size = 0

  /** `width` is the number of words of a row, with the two of the key. */
  constructor(width: number) {
    this.#width = width
    this.#words = new Uint32Array(capacityMin * width)
  }

  get size(): number {
    return this.#size
  }

  /**
   * Returns the place of a row of this subject, or of the next one after `after`; -1 if there is none. Valid until the
   * next `add` or `retain`.
   */
  find(key: SubjectKey, after = -1): number {
    const [high, low] = [Math.floor(key / 2 ** 32), key >>> 0]
    let at = after < 0 ? this.#home(low) : this.#next(after)
    for (; this.#isTaken(at); at = this.#next(at))
      if (this.#words[at + 1] === low && ((this.#words[at] as number) & keyMask) === high) return at
    return -1
  }

  /** Adds a row of this subject, and returns its place. */
  add(key: SubjectKey, tag = 0): number {
    const capacity = this.#words.length / this.#width
    if (this.#size + 1 > fullness * capacity) this.#rebuild(Math.ceil(capacity * growth), () => true)
    this.#size++
    return this.#place(tag * (keyMask + 1) + Math.floor(key / 2 ** 32), key >>> 0)
  }

  /** Removes all other rows, and shrinks the buffer. */
  retain(isWanted: (at: number) => boolean): void {
    const wanted = new Set(this.all().filter(isWanted))
    this.#size = wanted.size
    this.#rebuild(Math.max(capacityMin, Math.ceil((wanted.size + 1) / fullness)), (at) => wanted.has(at))
  }

  /** Returns the places of all rows. */
  all(): number[] {
    const places: number[] = []
    for (let at = 0; at < this.#words.length; at += this.#width) if (this.#isTaken(at)) places.push(at)
    return places
  }

  keyAt(at: number): SubjectKey {
    return (this.word(at, 0) & keyMask) * 2 ** 32 + this.word(at, 1)
  }

  tagAt(at: number): number {
    return this.word(at, 0) >>> 8
  }

  word(at: number, column: number): number {
    return this.#words[at + column] as number
  }

  setWord(at: number, column: number, value: number): void {
    this.#words[at + column] = value
  }

  #rebuild(capacity: number, isWanted: (at: number) => boolean): void {
    const held = this.#words
    const places = this.all().filter(isWanted)
    this.#words = new Uint32Array(capacity * this.#width)
    for (const from of places) {
      const at = this.#place(held[from] as number, held[from + 1] as number)
      this.#words.set(held.subarray(from, from + this.#width), at)
    }
  }

  #place(first: number, low: number): number {
    let at = this.#home(low)
    while (this.#isTaken(at)) at = this.#next(at)
    this.#words[at] = first
    this.#words[at + 1] = low
    return at
  }

  /** Fibonacci hashing (Knuth, 6.4), because the keys of a thinned sample all begin with zeros. */
  #home(low: number): number {
    const spread = Math.imul(low, 0x9e3779b1) >>> 0
    return Math.floor((spread / 2 ** 32) * (this.#words.length / this.#width)) * this.#width
  }

  #next(at: number): number {
    return at + this.#width === this.#words.length ? 0 : at + this.#width
  }

  #isTaken(at: number): boolean {
    return this.#words[at] !== 0 || this.#words[at + 1] !== 0
  }
}
