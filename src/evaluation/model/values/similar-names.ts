/**
 * Returns whether one of two different names is probably a typo or a short form of the other: `Production`, `prodution`
 * and `prod` for `production`. Names that differ in digits, such as `eu-1` and `eu-2`, are not similar.
 */
export function areSimilar(one: string, other: string): boolean {
  const a = one.toLowerCase()
  const b = other.toLowerCase()
  if (a === b) return true
  let start = 0
  while (start < Math.min(a.length, b.length) && a[start] === b[start]) start++
  let end = 0
  while (end < Math.min(a.length, b.length) - start && a.at(-end - 1) === b.at(-end - 1)) end++
  const left = a.slice(start, a.length - end)
  const right = b.slice(start, b.length - end)
  if (!/^\p{L}+$/u.test(left + right) || start + end < 2) return false
  const isShortForm = end === 0 && (left === '' || right === '')
  const isOneLetter = left.length <= 1 && right.length <= 1
  const areExchanged = left.length === 2 && left === [...right].reverse().join('')
  return isShortForm || isOneLetter || areExchanged
}

/** Returns the event that was probably meant, such as `add-to-cart` for `add_to_cart` or `Add to cart`. */
export function findSimilarEvent(events: readonly string[], event: string): string | undefined {
  const plain = (name: string) => name.replace(/[^\p{L}\p{N}]/gu, '').toLowerCase()
  return events.find((other) => areSimilar(plain(other), plain(event)))
}
