import { packedBytesMax } from '../crdt/delta.ts'
import type { RegisterRecord } from '../crdt/register.ts'
import type { RegisterMap } from '../crdt/register-map.ts'
import type { Retention } from './retention.ts'

/** The limits of the window. See `Retention`. */
type WindowLimits = Pick<Retention, 'newestMax' | 'newestBytesMax'>
type Place = Pick<RegisterRecord, 'stamp' | 'key'>

/** Outdated entries in the heap, in addition to the number of valid ones. */
const stalePlacesMax = 1_000

/**
 * Keeps the newest registers of a group, such as the audit log: at most `newestMax`, and at most `newestBytesMax` bytes
 * plus the entry that exceeds this limit. The result does not depend on clocks. An entry that a part removes is older
 * than enough others in this part, and thus in the union. Adding and truncating therefore form a merge that is
 * associative, commutative and idempotent. (Without the entry that exceeds the limit, the result would depend on the
 * order.) A node rejects entries that it has removed, and sends the newer ones to nodes that still have them.
 *
 * Implemented as a binary heap with the oldest entry on top. Outdated entries stay until they reach the top, or there
 * are too many.
 */
export class NewestWindow {
  readonly #map: RegisterMap
  readonly #limits: WindowLimits
  #heap: Place[] = []
  #entries = 0
  #bytes = 0

  /** Both limits are at least 1. */
  constructor(map: RegisterMap, limits: WindowLimits) {
    this.#map = map
    this.#limits = limits
  }

  /** Returns false for entries older than a full window. */
  admits(entry: Place): boolean {
    const { newestMax, newestBytesMax } = this.#limits
    if (this.#entries < newestMax && this.#bytes < newestBytesMax) return true
    return compareAge(entry, this.#oldest()) >= 0
  }

  /** The map has merged this entry, which replaces `before`. */
  onMerged(entry: RegisterRecord, before: RegisterRecord | undefined): void {
    this.#push({ stamp: entry.stamp, key: entry.key })
    if (before === undefined) this.#entries++
    else this.#bytes -= packedBytesMax(before)
    this.#bytes += packedBytesMax(entry)
    if (this.#heap.length > 2 * this.#entries + stalePlacesMax) this.#compact()
  }

  /** Returns the key of the oldest entry if the others already reach the limit. */
  surplus(): string | undefined {
    const { newestMax, newestBytesMax } = this.#limits
    if (this.#entries <= newestMax && this.#bytes <= newestBytesMax) return undefined
    const { key } = this.#oldest()
    const bytes = packedBytesMax(this.#map.get(key) as RegisterRecord)
    return this.#entries > newestMax || this.#bytes - bytes >= newestBytesMax ? key : undefined
  }

  /** The map has removed this entry. */
  onForgotten(entry: RegisterRecord): void {
    this.#entries--
    this.#bytes -= packedBytesMax(entry)
  }

  /** Requires at least one entry. */
  #oldest(): Place {
    while (!this.#isThere(this.#at(0))) this.#pop()
    return this.#at(0)
  }

  #isThere({ stamp, key }: Place): boolean {
    return this.#map.getStamp(key) === stamp
  }

  /** A sorted array is a valid heap. */
  #compact(): void {
    this.#heap = this.#heap.filter((place) => this.#isThere(place)).sort(compareAge)
  }

  #push(place: Place): void {
    let at = this.#heap.push(place) - 1
    while (at > 0 && this.#swapIfOlder(at, (at - 1) >> 1)) at = (at - 1) >> 1
  }

  #pop(): void {
    const last = this.#heap.pop() as Place
    if (this.#heap.length === 0) return
    this.#heap[0] = last
    let at = 0
    for (;;) {
      const left = 2 * at + 1
      const right = left + 1
      if (left >= this.#heap.length) return
      const child = right < this.#heap.length && compareAge(this.#at(right), this.#at(left)) < 0 ? right : left
      if (!this.#swapIfOlder(child, at)) return
      at = child
    }
  }

  #swapIfOlder(child: number, parent: number): boolean {
    const lower = this.#at(child)
    const upper = this.#at(parent)
    if (compareAge(lower, upper) >= 0) return false
    this.#heap[child] = upper
    this.#heap[parent] = lower
    return true
  }

  #at(index: number): Place {
    return this.#heap[index] as Place
  }
}

/** All entries of a write have the same stamp, so the key decides. */
function compareAge(a: Place, b: Place): number {
  if (a.stamp !== b.stamp) return a.stamp < b.stamp ? -1 : 1
  if (a.key === b.key) return 0
  return a.key < b.key ? -1 : 1
}
