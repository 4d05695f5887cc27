import type { Json, Operator } from '../../model/model.ts'
import { isInSeconds } from '../../model/relative-time.ts'
import { requireLibrary } from '../libraries.ts'
import { toBoolean, toInstant, toNumber } from './operands.ts'

/** The type that an operator accepts. */
interface Comparable {
  readonly name: string
  reads(value: unknown): boolean
}

const text: Comparable = { name: 'text', reads: (value) => typeof value === 'string' }
const number: Comparable = { name: 'number', reads: (value) => toNumber(value) !== undefined }
const instant: Comparable = {
  name: 'RFC 3339 date-time, nor epoch milliseconds',
  reads: (value) => toInstant(value) !== undefined,
}
const version: Comparable = {
  name: 'semantic version',
  reads: (value) => requireLibrary('semver').toSemver(value) !== undefined,
}
const address: Comparable = {
  name: 'IPv4 or IPv6 address',
  reads: (value) => requireLibrary('ipaddr').toAddress(value) !== undefined,
}
const boolean: Comparable = { name: 'boolean', reads: (value) => toBoolean(value) !== undefined }
const scalar: Comparable = { name: 'text, number or boolean', reads: (value) => typeof value !== 'object' }

/** For operators on whole lists. A single value is a list with one item. */
const list: Comparable = { name: 'list', reads: (value) => typeof value !== 'object' || Array.isArray(value) }

function same(comparable: Comparable, ...operators: Operator[]): [Operator, Comparable][] {
  return operators.map((operator) => [operator, comparable])
}

const comparables: ReadonlyMap<Operator, Comparable> = new Map([
  ...same(text, 'contains', 'notContains', 'startsWith', 'endsWith', 'matches'),
  ...same(text, 'textLt', 'textLte', 'textGt', 'textGte'),
  ...same(number, 'lt', 'lte', 'gt', 'gte', 'between', 'modulo'),
  ...same(instant, 'before', 'after'),
  ...same(version, 'semverEq', 'semverNeq', 'semverLt', 'semverLte', 'semverGt', 'semverGte', 'semverRange'),
  ...same(address, 'cidr', 'notCidr'),
  ...same(scalar, 'arrayContainsAny', 'arrayContainsAll'),
  ...same(list, 'sizeEq', 'sizeGt', 'sizeLt'),
])
const equalities: ReadonlySet<Operator> = new Set(['eq', 'neq', 'in', 'notIn'])
const takesAnything: ReadonlySet<Operator> = new Set(['exists', 'notExists'])

/** Displayed characters of a value in a trace. */
const shownMax = 60

/** Explains why an operator cannot compare an attribute, for traces. Returns undefined if it can. */
export function explainMismatch(op: Operator, values: readonly Json[], actual: unknown): string | undefined {
  if (takesAnything.has(op)) return undefined
  if (actual === undefined || actual === null) return 'the attribute is missing'
  const wanted = equalities.has(op) ? ofTypes(values) : comparables.get(op)
  if (!wanted) return undefined
  if (wanted === instant && isInSeconds(actual)) return `${actual} milliseconds are in 1970: append 000 to seconds`
  if (wanted === list || !Array.isArray(actual))
    return wanted.reads(actual) ? undefined : `${shown(actual)} is not a valid ${wanted.name}`
  if (actual.length === 0) return 'the list is empty and counts as a missing attribute'
  return actual.some((item) => wanted.reads(item)) ? undefined : `the list contains no valid ${wanted.name}`
}

/** Equality requires the type of one of the values, or a text that represents it. */
function ofTypes(values: readonly Json[]): Comparable {
  const types = new Set(values.map((value) => typeof value))
  const parts = [text, number, boolean].filter(({ name }) => types.has((name === 'text' ? 'string' : name) as 'string'))
  return { name: parts.map(({ name }) => name).join(' or '), reads: (value) => parts.some((part) => part.reads(value)) }
}

function shown(value: unknown): string {
  let json: string
  try {
    json = JSON.stringify(value) ?? String(value)
  } catch {
    json = typeof value
  }
  return json.length > shownMax ? `${json.slice(0, shownMax)}…` : json
}
