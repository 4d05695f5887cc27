import { referenceDepthMax } from '../../../base/limits.ts'
import type { BucketCondition, Condition, Json, SegmentDefinition } from '../../../evaluation/model/model.ts'
import { lacksZone, parseLooseDate } from '../../../evaluation/model/values/loose-date.ts'
import { assembleSegment, expandSegment } from '../../../formats/assemble-segment.ts'
import { Inexpressible } from '../../../formats/inexpressible.ts'
import type { SharedLists } from './shared-lists.ts'
import { type Comparison, cleanTexts, toUnleashOperators } from './to-unleash-operators.ts'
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

  /** Returns the disjunctive normal form of the condition, or of its negation. Throws Inexpressible. */
  of(condition: Condition, holds: boolean): readonly Clause[] {
    const clauses = (inner: Condition) => this.of(inner, holds)
    if ('all' in condition) return holds ? combineClauses(condition.all.map(clauses)) : union(condition.all, clauses)
    if ('any' in condition) return holds ? union(condition.any, clauses) : combineClauses(condition.any.map(clauses))
    if ('not' in condition) return this.of(condition.not, !holds)
    if ('segment' in condition) return this.#ofSegment(condition.segment, holds)
    if ('bucket' in condition) return [{ constraints: [], bucket: exportShare(condition.bucket, holds) }]
    if ('during' in condition) throw new Inexpressible('it has weekly hours')
    if (!('attribute' in condition))
      throw new Inexpressible(`it has a condition of the kind "${Object.keys(condition)[0]}"`)
    if (!condition.op.startsWith('unleash:')) return clauses(toUnleashOperators(condition, holds))
    return [{ constraints: [toConstraint(condition, holds)] }]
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
    const segment = assembleSegment(key, this.#findSegment)
    if (!segment) throw new Inexpressible(`there is no segment "${key}"`)
    const clauses = this.of(expandSegment(segment), holds)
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
  if (all.length > clausesMax) throw createTooManyError('strategies', clausesMax)
  return all
}

/** Returns every combination of one clause per part. */
export function combineClauses(parts: readonly (readonly Clause[])[]): readonly Clause[] {
  return parts.reduce((sofar, part) => {
    if (sofar.length * part.length > clausesMax) throw createTooManyError('strategies', clausesMax)
    return sofar.flatMap((one) => part.map((other) => both(one, other)))
  }, allContexts)
}

function both(one: Clause, other: Clause): Clause {
  if (one.bucket && other.bucket) throw new Inexpressible('it has several percentages in one condition')
  const bucket = one.bucket ?? other.bucket
  const constraints = [...one.constraints, ...other.constraints]
  if (constraints.length > constraintsMax) throw createTooManyError('constraints', constraintsMax)
  return { constraints, ...(bucket && { bucket }) }
}

export function createTooManyError(what: string, max: number): Inexpressible {
  return new Inexpressible(`it would need more than ${max} ${what}`)
}

function exportShare(bucket: BucketCondition, holds: boolean): BucketCondition {
  if (bucket.algorithm !== 'unleash')
    throw new Inexpressible(
      `its percentage uses the algorithm "${bucket.algorithm ?? 'flags'}", and Unleash has only "unleash"`,
    )
  if (!holds) throw new Inexpressible('it has a negated percentage')
  if (bucket.below % 100 !== 0) throw new Inexpressible('its percentage is not a whole number')
  return bucket
}

/** SDKs would read a time without a zone in that of their machine. */
function withZone(value: Json): Json {
  return typeof value === 'string' && lacksZone(value) ? (new Date(parseLooseDate(value)).toJSON() ?? value) : value
}

function toConstraint({ attribute, op, values = [], caseInsensitive }: Comparison, holds: boolean): UnleashConstraint {
  // The JavaScript clients would find the properties of every object.
  if (attribute in {}) throw new Inexpressible(`it reads an attribute named ${attribute}`)
  if (op.startsWith('unleash:DATE_') && attribute !== 'currentTime')
    throw new Inexpressible('it compares a date other than the current time')
  const contextName = attribute === 'targetingKey' ? 'userId' : attribute
  const operands = op.startsWith('unleash:DATE_') ? values.map(withZone) : values
  const constraint = ownConstraint(op.slice('unleash:'.length), operands, caseInsensitive)
  return { contextName, ...constraint, ...(!holds && { inverted: true }) }
}

function ownConstraint(operator: string, values: readonly Json[], caseInsensitive?: boolean) {
  const takesSeveral = operator === 'IN' || operator.startsWith('STR_') || operator === 'IN_CIDR'
  const compared = takesSeveral
    ? { values: operator === 'IN' ? cleanTexts(values) : asTexts(values) }
    : { value: String(values[0] ?? '') }
  return { operator, ...compared, ...(caseInsensitive && { caseInsensitive }) }
}

/** Cached, because many flags share the long list of a segment. */
const convertedLists = new WeakMap<readonly Json[], string[]>()

function asTexts(values: readonly Json[]): string[] {
  return convertedLists.getOrInsertComputed(values, () => values.map(String))
}
