import { referenceDepthMax } from '../../../base/limits.ts'
import type { BucketCondition, Condition, Json, SegmentDefinition } from '../../../evaluation/model/model.ts'
import { lacksZone, parseLooseDate } from '../../../evaluation/model/values/loose-date.ts'
import { Inexpressible } from '../../../formats/inexpressible.ts'
import { wholeSegment } from '../../../formats/whole-segment.ts'
import type { SharedLists } from './shared-lists.ts'
import type { UnleashConstraint } from './unleash-document.ts'

/** Constraints that must all match, and at most one percentage, as in a strategy of Unleash. */
export interface Clause {
  readonly constraints: readonly UnleashConstraint[]
  readonly bucket?: BucketCondition
}

export type FindSegment = (key: string) => SegmentDefinition | undefined

/** With more strategies, evaluating the flag at a node is faster. */
const clausesMax = 100
/** Per strategy. */
const constraintsMax = 1_000

const allContexts: readonly Clause[] = [{ constraints: [] }]

/**
 * Converts conditions to clauses. Caches the result for each segment, because segments can refer to each other hundreds
 * of times.
 */
export class Clauses {
  readonly #findSegment: FindSegment
  readonly #lists: SharedLists | undefined
  /** The key combines the wanted result with the segment. Null while the segment is being converted. */
  readonly #ofSegments = new Map<string, readonly Clause[] | null>()
  #depth = 0

  /** `lists` learns which constraints come from which segment. */
  constructor(findSegment: FindSegment, lists?: SharedLists) {
    this.#lists = lists
    this.#findSegment = findSegment
  }

  /**
   * Returns the disjunctive normal form of the condition, or of its negation. Throws Inexpressible for constraints that
   * some client of Unleash does not support, because such a client treats an unknown operator as false.
   */
  of(condition: Condition, holds: boolean): readonly Clause[] {
    const clauses = (inner: Condition) => this.of(inner, holds)
    if ('all' in condition) return holds ? product(condition.all.map(clauses)) : union(condition.all, clauses)
    if ('any' in condition) return holds ? union(condition.any, clauses) : product(condition.any.map(clauses))
    if ('not' in condition) return this.of(condition.not, !holds)
    if ('segment' in condition) return this.#ofSegment(condition.segment, holds)
    if ('bucket' in condition) return [{ constraints: [], bucket: shareOf(condition.bucket, holds) }]
    if ('during' in condition) throw new Inexpressible('it has weekly hours')
    if (!('attribute' in condition))
      throw new Inexpressible(`it has a condition of the kind "${Object.keys(condition)[0]}"`)
    return comparison(condition, holds)
  }

  #ofSegment(key: string, holds: boolean): readonly Clause[] {
    const name = `${holds} ${key}`
    const known = this.#ofSegments.get(name)
    if (known) return known
    // A merge of valid writes can cause circular references.
    if (known === null) throw new Inexpressible(`the segment "${key}" refers to itself`)
    if (this.#depth === referenceDepthMax)
      throw new Inexpressible(`the segment "${key}" ends too long a chain of references`)
    this.#ofSegments.set(name, null)
    this.#depth++
    const clauses = this.of(segmentCondition(key, this.#findSegment), holds)
    this.#depth--
    this.#ofSegments.set(name, clauses)
    this.#lists?.note(
      key,
      holds,
      clauses.flatMap(({ constraints }) => constraints),
    )
    return clauses
  }
}

function union(conditions: readonly Condition[], clauses: (one: Condition) => readonly Clause[]): readonly Clause[] {
  const all = conditions.flatMap((one) => clauses(one))
  if (all.length > clausesMax) throw tooMany('strategies', clausesMax)
  return all
}

/** Returns every combination of one clause per part. */
export function product(parts: readonly (readonly Clause[])[]): readonly Clause[] {
  return parts.reduce((sofar, part) => {
    if (sofar.length * part.length > clausesMax) throw tooMany('strategies', clausesMax)
    return sofar.flatMap((one) => part.map((other) => both(one, other)))
  }, allContexts)
}

function both(one: Clause, other: Clause): Clause {
  if (one.bucket && other.bucket) throw new Inexpressible('it has several percentages in one condition')
  const bucket = one.bucket ?? other.bucket
  const constraints = [...one.constraints, ...other.constraints]
  if (constraints.length > constraintsMax) throw tooMany('constraints', constraintsMax)
  return { constraints, ...(bucket && { bucket }) }
}

export function tooMany(what: string, max: number): Inexpressible {
  return new Inexpressible(`it would need more than ${max} ${what}`)
}

/** `excluded` takes precedence over `included`, and `included` over the condition of the segment. */
function segmentCondition(key: string, findSegment: FindSegment): Condition {
  const segment = wholeSegment(key, findSegment)
  if (!segment) throw new Inexpressible(`there is no segment "${key}"`)
  const listed = (values: readonly string[] = []): Condition =>
    values.length === 0 ? { any: [] } : { attribute: 'targetingKey', op: 'in', values: values as string[] }
  const member: Condition = { any: [listed(segment.included), ...(segment.if ? [segment.if] : [])] }
  return segment.excluded?.length ? { all: [{ not: listed(segment.excluded) }, member] } : member
}

function shareOf(bucket: BucketCondition, holds: boolean): BucketCondition {
  if (bucket.algorithm !== 'unleash')
    throw new Inexpressible(
      `its percentage uses the algorithm "${bucket.algorithm ?? 'flags'}", and Unleash has only "unleash"`,
    )
  if (!holds) throw new Inexpressible('it has a negated percentage')
  if (bucket.below % 100 !== 0) throw new Inexpressible('its percentage is not a whole number')
  return bucket
}

type Comparison = Extract<Condition, { attribute: string }>

/** Maps our operators on texts to those of Unleash. */
const textual: Readonly<Record<string, readonly [operator: string, inverted: boolean]>> = {
  contains: ['STR_CONTAINS', false],
  notContains: ['STR_CONTAINS', true],
  startsWith: ['STR_STARTS_WITH', false],
  endsWith: ['STR_ENDS_WITH', false],
}

const listed: Readonly<Record<string, boolean>> = { eq: false, in: false, neq: true, notIn: true }

/** Operators that accept a single value in Unleash. */
const numeric: Readonly<Record<string, string>> = { lt: 'NUM_LT', lte: 'NUM_LTE', gt: 'NUM_GT', gte: 'NUM_GTE' }

/** SDKs would read a time without a zone in that of their machine. */
function withZone(value: Json): Json {
  return typeof value === 'string' && lacksZone(value) ? (new Date(parseLooseDate(value)).toJSON() ?? value) : value
}

function comparison({ attribute, op, values = [], caseInsensitive }: Comparison, holds: boolean): readonly Clause[] {
  // The JavaScript clients would find the properties of every object.
  if (attribute in {}) throw new Inexpressible(`it reads an attribute named ${attribute}`)
  if (op.startsWith('unleash:DATE_') && attribute !== 'currentTime')
    throw new Inexpressible('it compares a date other than the current time')
  const contextName = attribute === 'targetingKey' ? 'userId' : attribute
  const one = (constraint: Partial<UnleashConstraint> & { operator: string }, inverted = false): Clause => ({
    constraints: [{ contextName, ...constraint, ...(inverted === holds && { inverted: true }) }],
  })
  if (op.startsWith('unleash:DATE_'))
    return [one(ownConstraint(op.slice('unleash:'.length), values.map(withZone), caseInsensitive))]
  if (op.startsWith('unleash:')) return [one(ownConstraint(op.slice('unleash:'.length), values, caseInsensitive))]
  if (attribute.includes('.')) throw new Inexpressible(`it reads ${attribute}, which is part of another attribute`)
  if (Object.hasOwn(listed, op) && !caseInsensitive) {
    return [one({ operator: 'IN', values: cleanTexts(values) }, listed[op])]
  }
  const text = Object.hasOwn(textual, op) ? textual[op] : undefined
  if (text)
    return [
      one({ operator: text[0], values: cleanTexts(values), ...(caseInsensitive && { caseInsensitive }) }, text[1]),
    ]
  const number = Object.hasOwn(numeric, op) ? numeric[op] : undefined
  if (number && values.length === 1 && typeof values[0] === 'number') {
    return [one({ operator: number, value: String(values[0]) })]
  }
  throw new Inexpressible(`it compares ${attribute} by ${op}${caseInsensitive ? ' without regard to case' : ''}`)
}

/** Restores the constraint that an import translated. */
function ownConstraint(operator: string, values: readonly Json[], caseInsensitive?: boolean) {
  const takesSeveral = operator === 'IN' || operator.startsWith('STR_') || operator === 'IN_CIDR'
  const compared = takesSeveral
    ? { values: operator === 'IN' ? cleanTexts(values) : asTexts(values) }
    : { value: String(values[0] ?? '') }
  return { operator, ...compared, ...(caseInsensitive && { caseInsensitive }) }
}

/** Results are cached here and below, because many flags share the long list of a segment. */
const convertedLists = new WeakMap<readonly Json[], string[]>()
const cleanLists = new WeakSet<readonly Json[]>()

function asTexts(values: readonly Json[]): string[] {
  return convertedLists.getOrInsertComputed(values, () => values.map(String))
}

/** Unleash trims the values of a constraint and ignores empty ones. Numbers and booleans differ from their texts. */
function cleanTexts(values: readonly Json[]): string[] {
  for (const value of cleanLists.has(values) ? [] : values) {
    if (typeof value !== 'string')
      throw new Inexpressible(`it compares with ${JSON.stringify(value)}, which is not text`)
    if (value === '' || value !== value.trim())
      throw new Inexpressible('it compares with a text that is empty, or starts or ends with a space')
  }
  cleanLists.add(values)
  return values as string[]
}
