/** A flag or segment. Every change replaces the object. */
interface Keyed {
  readonly key: string
}

/** Finds an entry of a list that is sorted by key. */
export function findSorted<T extends Keyed>(list: readonly T[], key: string): T | undefined {
  for (let low = 0, high = list.length; low < high; ) {
    const middle = (low + high) >> 1
    const found = list[middle] as T
    if (found.key === key) return found
    if (found.key < key) low = middle + 1
    else high = middle
  }
  return undefined
}

/** Returns the keys whose entries differ between two sorted lists. */
export function findChangedKeys(before: readonly Keyed[], after: readonly Keyed[]): readonly string[] {
  const keys: string[] = []
  if (before === after) return keys
  for (let i = 0, j = 0; i < before.length || j < after.length; ) {
    const old = before[i]
    const next = after[j]
    if (old && (!next || old.key < next.key)) {
      keys.push(old.key)
      i++
      continue
    }
    if (next && old !== next) keys.push(next.key)
    if (old?.key === next?.key) i++
    j++
  }
  return keys
}

/** Returns a sorted map with these values, where undefined deletes a key. Does not change the given map. */
export function withValues<Value>(
  sorted: ReadonlyMap<string, Value>,
  values: ReadonlyMap<string, Value | undefined>,
): ReadonlyMap<string, Value> {
  if (values.size === 0) return sorted
  const copy = new Map(sorted)
  let hasNewKey = false
  for (const [key, value] of values) {
    if (value === undefined) copy.delete(key)
    else {
      hasNewKey ||= !sorted.has(key)
      copy.set(key, value)
    }
  }
  return hasNewKey ? new Map([...copy].sort(([a], [b]) => (a < b ? -1 : 1))) : copy
}
