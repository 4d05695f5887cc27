interface Slot<Value> {
  readonly value: Value
  isUsed: boolean
}

/**
 * A size-limited map with clock eviction: when full, it drops the oldest entry that has not been read since the last
 * sweep. This approximates LRU without reordering entries on reads.
 */
export class BoundedCache<Key, Value> {
  readonly #sizeMax: number
  readonly #slots = new Map<Key, Slot<Value>>()
  /** A new iterator would skip all deleted entries again. */
  #hand: Iterator<[Key, Slot<Value>], undefined> | undefined

  constructor(sizeMax: number) {
    this.#sizeMax = sizeMax
  }

  get(key: Key): Value | undefined {
    const slot = this.#slots.get(key)
    if (slot === undefined) return undefined
    slot.isUsed = true
    return slot.value
  }

  /** Replacing a value counts as a use. */
  set(key: Key, value: Value): void {
    const isUsed = this.#slots.has(key)
    if (!isUsed && this.#slots.size >= this.#sizeMax) this.#dropOne()
    this.#slots.set(key, { value, isUsed })
  }

  get size(): number {
    return this.#slots.size
  }

  has(key: Key): boolean {
    return this.#slots.has(key)
  }

  delete(key: Key): void {
    this.#slots.delete(key)
    // An idle iterator keeps all earlier tables of its map in memory.
    this.#hand = undefined
  }

  keys(): Iterable<Key> {
    return this.#slots.keys()
  }

  *[Symbol.iterator](): Iterator<readonly [Key, Value]> {
    for (const [key, { value }] of this.#slots) yield [key, value]
  }

  *values(): Iterable<Value> {
    for (const { value } of this.#slots.values()) yield value
  }

  clear(): void {
    this.#slots.clear()
    this.#hand = undefined
  }

  #dropOne(): void {
    for (;;) {
      this.#hand ??= this.#slots.entries()
      // The hand deletes every entry that it passes, so all entries are ahead of it.
      const [key, slot] = this.#hand.next().value as [Key, Slot<Value>]
      this.#slots.delete(key)
      if (!slot.isUsed) return
      slot.isUsed = false
      this.#slots.set(key, slot)
    }
  }
}
