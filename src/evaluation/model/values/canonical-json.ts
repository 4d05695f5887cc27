/**
 * Serializes with sorted keys, so that equal values produce equal strings. Accepts anything that JSON.parse returns.
 */
export function canonicalJson(value: unknown): string {
  return JSON.stringify(sorted(value))
}

/**
 * Copies the value, because JSON.stringify is several times faster than joining its parts. Returns the digits of a
 * `bigint`, because a replacer for JSON.stringify would double the time.
 */
function sorted(value: unknown): unknown {
  if (typeof value === 'bigint') return String(value)
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(sorted)
  const members = value as Readonly<Record<string, unknown>>
  const copy: Record<string, unknown> = {}
  for (const name of Object.keys(members).sort()) {
    // An assignment to this name would not create a member.
    if (name === '__proto__') Object.defineProperty(copy, name, { value: sorted(members[name]), enumerable: true })
    else copy[name] = sorted(members[name])
  }
  return copy
}
