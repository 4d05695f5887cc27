/**
 * Milliseconds for which nodes must agree with their peers before a client takes an older version. A node needs a few
 * seconds to notice a partition, or to fetch what it has missed.
 */
export const agreedMs = 10_000
/** Maximum deleted flags that a client remembers. */
const deletedMax = 100

interface Keyed {
  readonly key: string
}

/**
 * Keeps a client from going back to an older version of a flag or segment (docs/decisions/061). Invariants:
 *
 * 1. An older version replaces a newer one only if the mesh has lost the newer one, as after a restored backup.
 * 2. `isAhead` is true while the client has a version that its node did not send.
 */
export class NewerVersions {
  isAhead = false
  /** The last version of each flag whose deletion the client has seen. */
  deleted = new Map<string, string>()
  #agreedSinceMs: number | undefined

  noteDeleted(key: string, version: string | undefined): void {
    if (version) this.deleted = new Map([...this.deleted, [key, version] as const].slice(-deletedMax))
  }

  /** Reads the headers of a response. Returns true if no node of the mesh has a version that this node lacks. */
  isComplete(headers: Headers): boolean {
    const isMissing = lacksPeers(headers)
    this.#agreedSinceMs = isMissing ? undefined : (this.#agreedSinceMs ?? Date.now())
    return !isMissing && (!headers.has('flags-peers') || Date.now() - (this.#agreedSinceMs ?? 0) >= agreedMs)
  }

  /**
   * Call it for each response with all flags. `headers` are undefined if they do not show whether the node has its
   * peers. Returns true if the client takes the response as it is, and false if it must call `merge`.
   */
  accepts(headers: Headers | undefined): boolean {
    if (!this.isAhead) this.#agreedSinceMs = undefined
    this.isAhead = false
    if (!headers || !this.isComplete(headers)) return false
    this.deleted.clear()
    return true
  }

  /**
   * Returns `sent` with the newer items of `held` in their place, and sets `isAhead` if there are any.
   */
  merge<Item extends Keyed>(
    held: readonly Item[],
    sent: readonly Item[],
    versionOf: (item: Item) => unknown,
    headers: Headers | undefined,
    deleted = this.deleted,
  ): Item[] {
    // Files have no versions, and the metadata of a flag can replace that of a result.
    const orderOf = (item: Item) => /^[0-9a-f]{32,}$/.exec(`${versionOf(item)}`)?.[0] ?? ''
    const isDeleted = (item: Item) => orderOf(item) && orderOf(item) <= (deleted.get(item.key) ?? '')
    const merged = new Map(sent.filter((item) => !isDeleted(item)).map((item) => [item.key, item]))
    this.isAhead ||= merged.size < sent.length
    const newest = sent.map(orderOf).reduce((one, other) => (one > other ? one : other), '')
    // An absent item was deleted, unless the node may not have received it.
    const absentAfter = headers?.has('flags-stale') ? '' : !headers || lacksPeers(headers) ? newest : 'z'
    for (const item of held) {
      const other = merged.get(item.key)
      if (isDeleted(item) || orderOf(item) <= (other ? orderOf(other) || 'z' : absentAfter)) continue
      merged.set(item.key, item)
      this.isAhead = true
    }
    return [...merged.values()]
  }
}

export function lacksPeers(headers: Headers): boolean {
  return headers.has('flags-stale') || headers.get('flags-peers') === 'missing'
}
