import type { Json, Operator } from './model.ts'

const unitMs: Readonly<Record<string, number>> = { m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 }

/** Converts `-30d` or `+12h` to milliseconds. Returns undefined for anything else, such as a fixed date. */
export function parseRelativeTime(value: Json): number | undefined {
  const [, sign, count, unit = ''] = (typeof value === 'string' && /^([+-])(\d{1,5})([mhdw])$/.exec(value)) || []
  return count === undefined ? undefined : (sign === '-' ? -1 : 1) * Number(count) * (unitMs[unit] as number)
}

/** Returns whether a comparison has a relative time. */
export function isRelative(op: Operator, values: readonly Json[] = []): boolean {
  return (op === 'before' || op === 'after') && values.some((value) => parseRelativeTime(value) !== undefined)
}

/**
 * Returns whether a number looks like a present-day timestamp in seconds. Read as milliseconds, it would be in 1970.
 */
export function isInSeconds(value: unknown): boolean {
  const number = Number(value)
  return number > 1e9 && number < 1e10
}

/** Converts a duration such as `30m` or `2d` to milliseconds. Returns undefined if it is invalid or 0. */
export function parseDuration(text: string): number | undefined {
  return parseRelativeTime(`+${text.replaceAll(' ', '')}`) || undefined
}
