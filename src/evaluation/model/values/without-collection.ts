/** Converts a Set to an array and a Map to an object. `JSON.stringify` would write both as `{}`. */
export function withoutCollection(value: unknown): unknown {
  if (typeof value !== 'object') return value
  if (value instanceof Set) return [...value]
  return value instanceof Map ? Object.fromEntries(value) : value
}
