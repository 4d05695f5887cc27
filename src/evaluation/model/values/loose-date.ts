/** `Z`, or a name of a zone that `Date.parse` knows. */
const zone = /[\d\s]z\b|\b(?:utc?|gmt|[ecmp][sd]t)\b/i
/** An offset after the time, in a text without spaces and fractions of seconds. */
const offset = /:\d\d(?:[ap]m)?[+-]\d/i
/** ECMAScript reads these forms as UTC. */
const isoDate = /^(?:\d{4}|[+-]\d{6})(?:-\d\d){0,2}$/

/** Returns whether `Date.parse` would interpret a string in the process's local time zone. */
export function lacksZone(text: string): boolean {
  if (zone.test(text) || offset.test(text.replace(/\s|\.\d+/g, ''))) return false
  return !isoDate.test(text) && !Number.isNaN(Date.parse(text))
}

/**
 * Parses a date like `new Date(value)`, as Unleash does. Reads a time without a zone as UTC, so that all nodes and
 * clients agree. Returns NaN if it is invalid.
 */
export function parseLooseDate(value: unknown): number {
  if (typeof value !== 'string') return Number(value)
  if (!lacksZone(value)) return Date.parse(value)
  return Date.parse(/\dT\d/i.test(value) ? `${value}Z` : `${value} UTC`)
}
