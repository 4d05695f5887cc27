/** Converts a Set to a list and a Map to an object. JSON has both as empty objects. */
export function withoutCollection(value: unknown): unknown {
  if (typeof value !== 'object') return value
  if (value instanceof Set) return [...value]
  return value instanceof Map ? Object.fromEntries(value) : value
}
