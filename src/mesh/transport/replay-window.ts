/** `old` means that the counter is too old to know. */
export type ReplayCheck = 'new' | 'repeated' | 'old'

/**
 * Remembers the last items: at least half of `itemsMax`, at most all. Forgets half of them together, which is faster
 * than one by one.
 */
export class RecentItems<Value> {
  readonly #itemsMax: number
  #recent = new Map<string, Value>()
  #earlier = this.#recent

  constructor(itemsMax: number) {
    this.#itemsMax = itemsMax
  }

  get(key: string): Value | undefined {
    return this.#recent.get(key) ?? this.#earlier.get(key)
  }

  set(key: string, value: Value): void {
    if (this.#recent.size >= this.#itemsMax / 2 && !this.#recent.has(key)) {
      this.#earlier = this.#recent
      this.#recent = new Map()
    }
    this.#recent.set(key, value)
  }
}

/**
 * Remembers nonces, so that recorded datagrams cannot be replayed. A nonce is a sender id and a counter. Nodes of
 * earlier releases keep their id, and their counter increases (the sliding window of RFC 6479, as a ring of bits).
 * Every nonce of newer ones has another id, which is remembered without bits.
 */
export class ReplayWindow {
  readonly #senders: RecentItems<Seen | number>

  /** Remembers up to `sendersMax` senders with at most 300 bytes each. */
  constructor(sendersMax: number) {
    this.#senders = new RecentItems(sendersMax)
  }

  see(senderId: string, counter: number): ReplayCheck {
    const known = this.#senders.get(senderId)
    const seen = typeof known === 'number' ? windowWith(known) : known
    const replay = seen === undefined ? 'new' : mark(seen, counter)
    this.#senders.set(senderId, seen ?? counter)
    return replay
  }
}

function windowWith(counter: number): Seen {
  const seen = { highest: -1, bits: new Uint32Array(windowCounters / 32) }
  mark(seen, counter)
  return seen
}

/** Maximum reordering of datagrams: two seconds of the busiest sender. */
const windowCounters = 2_048

interface Seen {
  highest: number
  readonly bits: Uint32Array
}

function mark(seen: Seen, counter: number): ReplayCheck {
  if (counter <= seen.highest - windowCounters) return 'old'
  if (counter > seen.highest) {
    clearBetween(seen, counter)
    seen.highest = counter
  }
  const bit = counter % windowCounters
  const word = bit >>> 5
  const mask = 1 << (bit & 31)
  if (((seen.bits[word] ?? 0) & mask) !== 0) return 'repeated'
  seen.bits[word] = (seen.bits[word] ?? 0) | mask
  return 'new'
}

/** Clears the positions between the highest counter and `counter`, which belong to the previous window. */
function clearBetween(seen: Seen, counter: number): void {
  if (counter - seen.highest >= windowCounters) {
    seen.bits.fill(0)
    return
  }
  for (let passed = seen.highest + 1; passed <= counter; passed++) {
    const bit = passed % windowCounters
    seen.bits[bit >>> 5] = (seen.bits[bit >>> 5] ?? 0) & ~(1 << (bit & 31))
  }
}
