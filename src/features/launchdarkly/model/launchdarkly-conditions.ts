import type { InputIssue } from '../../../base/errors.ts'
import type { BucketCondition, Bucketing, Condition, Json, Operator } from '../../../evaluation/model/model.ts'
import { launchDarklyOperatorNames } from '../../../evaluation/model/operator-names.ts'
import { always, anyOf, never } from '../../../formats/join-conditions.ts'
import type { LdClause } from './launchdarkly-document.ts'

/** What a translation needs and finds. */
export interface Scope {
  /** Returns the key of an imported segment, or undefined if LaunchDarkly has none. */
  readonly segment: (key: string) => string | undefined
  readonly faults: InputIssue[]
}

const userKind = 'user'

/** Returns the attribute with the key of a context. */
export function keyAttribute(contextKind: string | null | undefined): string {
  return (contextKind ?? userKind) === userKind ? 'targetingKey' : `${contextKind}.key`
}

/** Matches contexts whose key is in a list. */
export function matchKeys(contextKind: string | null | undefined, values: readonly string[]): Condition {
  return { attribute: keyAttribute(contextKind), op: 'in', values: [...values] }
}

/** Matches contexts that have a context of the kind. */
function hasKind(contextKind: string | null | undefined): Condition {
  return { attribute: keyAttribute(contextKind), op: 'exists' }
}

/** Operators on text that match the same texts as ours, and their negations. */
const textual: Readonly<Record<string, readonly [positive: Operator, negative?: Operator]>> = {
  contains: ['contains', 'notContains'],
  startsWith: ['startsWith'],
  endsWith: ['endsWith'],
  matches: ['matches'],
}
const typed: ReadonlySet<string> = new Set(launchDarklyOperatorNames)

/** Translates a clause. Adds an issue if there is no equivalent. */
export function translateClause(clause: LdClause, at: string, scope: Scope): Condition {
  const { op, contextKind } = clause
  const values = clause.values ?? []
  const negate = clause.negate ?? false
  if (op === 'segmentMatch') {
    const keys = values.map((key) => scope.segment(String(key))).filter((key) => key !== undefined)
    const member = anyOf(keys.map((segment) => ({ segment })))
    return negate ? { not: member } : member
  }
  const path = parseReference(clause.attribute ?? '', contextKind)
  const [name, ...deeper] = path
  if (name === 'kind' && deeper.length === 0) return kindCondition(op, values, negate, at, scope)
  if (name === 'anonymous' && deeper.length === 0)
    return anonymousCondition(contextKind, op === 'in' ? values : [], negate)
  const attribute = translateAttribute(path, contextKind)
  if (attribute === undefined) return unusable(`${at}.attribute`, `"${clause.attribute}" has no equivalent`, scope)

  const texts = values.filter((value) => typeof value === 'string')
  const scalars = values.filter((value) => typeof value !== 'object')
  const [positive, negative]: readonly [Operator, Operator?] | [] = Object.hasOwn(textual, op)
    ? (textual[op] ?? [])
    : op === 'in' && texts.length === scalars.length
      ? ['in', 'notIn']
      : typed.has(`launchdarkly:${op}`)
        ? [`launchdarkly:${op}` as Operator]
        : []
  if (!positive) return unusable(`${at}.op`, `"${op}" is not a known operator`, scope)
  const wanted = Object.hasOwn(textual, op) ? texts : scalars
  const exists: Condition = { attribute, op: 'exists' }
  if (wanted.length === 0) return negate ? exists : never
  const condition: Condition = { attribute, op: positive, values: wanted }
  if (!negate) return condition
  // A clause on a missing attribute never matches, not even a negated one.
  return { all: [exists, negative ? { ...condition, op: negative } : { not: condition }] }
}

function unusable(path: string, message: string, { faults }: Scope): Condition {
  faults.push({ path, message })
  return never
}

/** The attribute `kind` is the list of the kinds in a context. */
function kindCondition(op: string, values: readonly Json[], negate: boolean, at: string, scope: Scope): Condition {
  if (op !== 'in')
    return unusable(`${at}.op`, `compares the kind of a context by "${op}", which has no equivalent`, scope)
  const condition = anyOf(values.filter((value) => typeof value === 'string').map(hasKind))
  return negate ? { not: condition } : condition
}

/** A context without this attribute counts as not anonymous. It is a boolean, which only `in` can match. */
function anonymousCondition(contextKind: LdClause['contextKind'], values: readonly Json[], negate: boolean): Condition {
  const isAnonymous: Condition = {
    attribute: translateAttribute(['anonymous'], contextKind) ?? '',
    op: 'launchdarkly:in',
    values: [true],
  }
  const [yes, no] = [true, false].map((value) => values.includes(value) !== negate)
  if (yes) return no ? hasKind(contextKind) : isAnonymous
  return no ? { all: [hasKind(contextKind), { not: isAnonymous }] } : never
}

/**
 * Returns the names on the way to an attribute. `/address/city` is a path, except in data from before context kinds.
 * Returns an empty list for invalid references.
 */
function parseReference(reference: string, contextKind: string | null | undefined): readonly string[] {
  if (!contextKind || !reference.startsWith('/')) return reference === '' ? [] : [reference]
  const names = reference.slice(1).split('/')
  if (names.some((name) => name === '' || /~(?![01])/.test(name))) return []
  return names.map((name) => name.replaceAll('~1', '/').replaceAll('~0', '~'))
}

/**
 * Returns the attribute in contexts of Flags. The context of the kind `user` is the context itself; every other kind is
 * an object in it. Returns undefined if dots in names make this ambiguous.
 */
function translateAttribute(path: readonly string[], contextKind: string | null | undefined): string | undefined {
  const [name, ...deeper] = path
  if (name === undefined || name === '_meta') return undefined
  const isUser = (contextKind ?? userKind) === userKind
  if (isUser && deeper.length === 0) return name === 'key' ? 'targetingKey' : name
  const steps = isUser ? path : [String(contextKind), ...path]
  return steps.some((step) => step.includes('.')) ? undefined : steps.join('.')
}

interface Hashing {
  readonly contextKind: string | null | undefined
  readonly bucketBy: string | null | undefined
  readonly salt: string
}

/** Translates what a percentage hashes. Returns undefined and adds an issue if the attribute has no equivalent. */
export function translateBucketing({ contextKind, bucketBy, salt }: Hashing, at: string, scope: Scope) {
  const attribute = translateAttribute(parseReference(bucketBy || 'key', contextKind), contextKind)
  if (attribute === undefined) {
    scope.faults.push({ path: `${at}.bucketBy`, message: `"${bucketBy}" has no equivalent` })
    return undefined
  }
  return {
    algorithm: 'launchdarkly',
    ...(attribute === 'targetingKey' ? {} : { bucketBy: attribute }),
    salt,
  } satisfies Bucketing
}

/** LaunchDarkly counts thousandths of a percent. */
export const partsPerBasisPoint = 10

/** Matches a share of the subjects. `weight` is in thousandths of a percent. */
export function shareCondition(hashing: Hashing, weight: number, at: string, scope: Scope): Condition {
  if (weight >= 10_000 * partsPerBasisPoint) return always
  const bucketing = translateBucketing(hashing, at, scope)
  const bucket: BucketCondition | undefined = bucketing && { ...bucketing, below: weight / partsPerBasisPoint }
  return bucket ? { bucket } : never
}
