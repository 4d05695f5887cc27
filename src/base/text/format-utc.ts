/** Formats a time for sentences: `2027-01-31 10:00 UTC`. Returns an invalid time unchanged. */
export function formatUtc(at: string | number, { hasSeconds = false } = {}): string {
  const time = new Date(at)
  if (Number.isNaN(time.getTime())) return String(at)
  const text = time.toISOString().slice(0, hasSeconds ? 19 : 16)
  return `${text.replace('T', ' ')} UTC`
}
