import type { Stamp } from '../../crdt/stamp.ts'

/** The chronological position of an entry. */
export interface Place {
  /** Wall clock of the author's node in ms. */
  readonly atMs: number
  readonly stamp: Stamp
  readonly id: string
  readonly registerKey: string
}

/** A full log loses an entry on every write, so removed entries are only compacted once they reach this share. */
const gonePart = 1 / 8

/** The log entries in chronological order. Most arrive in this order, and need no sorting. */
export class Timeline {
  /** Oldest first after sorting. Can contain removed entries. */
  #places: Place[] = []
  #sorted = true
  readonly #gone = new Set<string>()

  /** Adds an entry that is not in the timeline. */
  add(place: Place): void {
    if (this.#gone.has(place.registerKey)) this.#clearAway()
    const last = this.#places.at(-1)
    if (last && byTime(last, place) > 0) this.#sorted = false
    this.#places.push(place)
  }

  /** Removes an entry that is in the timeline. */
  remove(registerKey: string): void {
    this.#gone.add(registerKey)
    if (this.#gone.size > this.#places.length * gonePart) this.#clearAway()
  }

  get oldest(): Place | undefined {
    this.#sort()
    return this.#places.find(({ registerKey }) => !this.#gone.has(registerKey))
  }

  *registerKeys(): Iterable<string> {
    for (const { registerKey } of this.#places) if (!this.#gone.has(registerKey)) yield registerKey
  }

  /** Yields entries before the cursor, from `fromMs` (inclusive) to `toMs` (exclusive), in wall clock ms. */
  *newestFirst({ cursor, fromMs = 0, toMs = Number.POSITIVE_INFINITY }: TimelineQuery): Iterable<Place> {
    this.#sort()
    const places = this.#places
    const below = cursor === undefined ? places.length : countBelow(places, cursor)
    for (let i = below - 1; i >= 0; i--) {
      const place = places[i] as Place
      if (place.atMs < fromMs) return
      if (place.atMs < toMs && !this.#gone.has(place.registerKey)) yield place
    }
  }

  /** Copy on write, because a paused search may be iterating over the array. */
  #sort(): void {
    if (!this.#sorted) this.#places = this.#places.toSorted(byTime)
    this.#sorted = true
  }

  #clearAway(): void {
    this.#places = this.#places.filter(({ registerKey }) => !this.#gone.has(registerKey))
    this.#gone.clear()
  }
}

/** Returns the number of sorted entries before a cursor. */
function countBelow(places: readonly Place[], cursor: string): number {
  let low = 0
  let high = places.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (encodeCursor(places[middle] as Place) < cursor) low = middle + 1
    else high = middle
  }
  return low
}

export interface TimelineQuery {
  readonly cursor?: string
  readonly fromMs?: number
  readonly toMs?: number
}

/** Returns a text that sorts like the entries. */
export function encodeCursor({ atMs, stamp, id }: Place): string {
  return `${atMs.toString(16).padStart(12, '0')}.${stamp}.${id}`
}

/** Compares entries by time, and simultaneous ones by stamp, which keeps the order of one node's writes. */
export function byTime(a: Place, b: Place): number {
  if (a.atMs !== b.atMs) return a.atMs - b.atMs
  if (a.stamp !== b.stamp) return a.stamp < b.stamp ? -1 : 1
  return a.id < b.id ? -1 : 1
}
