import type SemVer from 'semver/classes/semver.js'
import type { LaunchDarklyOperator } from '../../model/model.ts'
import type { Compile } from '../compilation.ts'
import { any, compileParsedComparison } from '../conditions/comparisons.ts'
import { requireLibrary } from '../libraries.ts'

/**
 * LaunchDarkly's comparisons, which are stricter than ours: the string `21` is not a number, the string `true` is not a
 * boolean, and a version has no leading v. As with our operators, a list matches if any item does. A value of the wrong
 * type is a mismatch, not an error.
 */
export const launchDarklyOperators: Readonly<Record<LaunchDarklyOperator, Compile>> = {
  'launchdarkly:in': (values) => {
    const wanted = new Set<unknown>(values)
    return compileParsedComparison(toScalar, (actual) => wanted.has(actual), 1)
  },
  'launchdarkly:lessThan': comparing(toNumber, (actual, value) => actual < value),
  'launchdarkly:lessThanOrEqual': comparing(toNumber, (actual, value) => actual <= value),
  'launchdarkly:greaterThan': comparing(toNumber, (actual, value) => actual > value),
  'launchdarkly:greaterThanOrEqual': comparing(toNumber, (actual, value) => actual >= value),
  'launchdarkly:before': comparing(toInstant, (actual, value) => actual < value),
  'launchdarkly:after': comparing(toInstant, (actual, value) => actual > value),
  'launchdarkly:semVerEqual': comparing(toVersion, (actual, value) => actual.compare(value) === 0),
  'launchdarkly:semVerLessThan': comparing(toVersion, (actual, value) => actual.compare(value) < 0),
  'launchdarkly:semVerGreaterThan': comparing(toVersion, (actual, value) => actual.compare(value) > 0),
}

/** `read` returns undefined for values of another type, both in the context and in the condition. */
function comparing<Value>(
  read: (value: unknown) => Value | undefined,
  holds: (actual: Value, value: Value) => boolean,
): Compile {
  return (values) => {
    const wanted = values.map(read).filter((value) => value !== undefined)
    return compileParsedComparison(read, any(wanted, holds), wanted.length)
  }
}

function toScalar(value: unknown): string | number | boolean | undefined {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? value : undefined
}

function toNumber(value: unknown): number | undefined {
  return typeof value === 'number' ? value : undefined
}

const rfc3339 = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)$/

/** Reads epoch milliseconds or RFC 3339. */
export function toInstant(value: unknown): number | undefined {
  if (typeof value !== 'string') return toNumber(value)
  const instantMs = rfc3339.test(value) ? Date.parse(value) : Number.NaN
  return Number.isNaN(instantMs) ? undefined : instantMs
}

/** A missing minor or patch number counts as 0. */
export function toVersion(value: unknown): SemVer | undefined {
  if (typeof value !== 'string' || value.startsWith('v')) return undefined
  const { parse } = requireLibrary('semver')
  const strict = parse(value)
  if (strict) return strict
  const [numbers = ''] = value.split(/[-+]/, 1)
  const missing = ['.0.0', '.0'][numbers.split('.').length - 1] ?? ''
  return parse(`${numbers}${missing}${value.slice(numbers.length)}`) ?? undefined
}
