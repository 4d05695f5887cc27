import { isObject } from '../../base/is-object.ts'
import { toSemver } from '../../evaluation/compile/conditions/versions.ts'
import type { Condition, Json, Operator } from '../../evaluation/model/model.ts'
import { Inexpressible } from '../inexpressible.ts'
import { readVarAttribute } from './read-var-attribute.ts'

/** Differences between the formats that use JsonLogic. */
export interface Dialect {
  /** True for texts only, and false for other types. */
  isText(value: Json): Json
  /** True if the operators of flagd are available. Its evaluator for JavaScript rejects them within `some`. */
  readonly hasFlagdOperators: boolean
  /** The targeting key of a context without one. */
  readonly missingKey: '' | null
  /** True if `in` finds a value only among values of its type. Go's engine reads the text "a" as the number 0. */
  readonly hasStrictIn: boolean
}

/** The current item within `some`. */
export const item: Json = { var: '' }

/**
 * True for numbers, and for texts with a number. Without it, `json-logic-engine` fails for other values, and null,
 * false and '' count as 0. The first branch is for engines in which null equals 0: with the operand of `missing_some`,
 * they compare a value without failing. The others compare other texts as false.
 */
export const isNumeric: Json = {
  if: [
    { '==': [null, 0] },
    {
      or: [
        isAtMostZero({ cat: ['-', item] }),
        { and: [{ '===': [{ substr: [{ cat: [item, ''] }, 0, 1] }, '-'] }, isAtMostZero(item)] },
      ],
    },
    { and: [null, true, false, ''].map((value) => ({ '!==': [item, value] })) },
  ],
}

function isAtMostZero(value: Json): Json {
  return { '!': [{ missing_some: [value, ['?']] }] }
}

export function not(expression: Json): Json {
  return typeof expression === 'boolean' ? !expression : { '!': [expression] }
}

export function every(conditions: readonly Json[]): Json {
  const open = conditions.filter((one) => one !== true)
  if (open.includes(false)) return false
  return open.length > 1 ? { and: open } : (open[0] ?? true)
}

export function some(conditions: readonly Json[]): Json {
  const open = conditions.filter((one) => one !== false)
  if (open.includes(true)) return true
  return open.length > 1 ? { or: open } : (open[0] ?? false)
}

/** Returns the expression that reads an attribute. */
export function variable(attribute: string): Json {
  const expression = { var: attribute }
  if (readVarAttribute(expression) === attribute) return expression
  throw new Inexpressible(`it reads the attribute "${attribute}", whose name means a path there`)
}

/**
 * Returns a condition that matches the attribute or, if it is a list, one of its items. The targeting key is always a
 * text.
 */
export function anyItem(attribute: string, holds: (value: Json) => Json): Json {
  const value = variable(attribute)
  return attribute === 'targetingKey' ? holds(value) : { some: [{ merge: [value] }, holds(item)] }
}

function isSubject(value: Json): boolean {
  return isObject(value) && value.var === 'targetingKey'
}

/** Up to this number, comparisons one by one are shorter than a list with a check of the type. */
const comparedEachMax = 4

/** True for one of these texts. */
export function isOneOf(value: Json, texts: readonly string[], dialect: Dialect): Json {
  const isExact = isSubject(value) || dialect.hasStrictIn
  if (texts.length <= (isExact ? 1 : comparedEachMax)) return some(texts.map((text) => ({ '===': [value, text] })))
  const isIn: Json = { in: [value, texts as string[]] }
  return isExact ? isIn : { and: [dialect.isText(value), isIn] }
}

/** True if the attribute or, in a list, one of its items is one of these texts. */
function hasText(attribute: string, texts: readonly string[], dialect: Dialect): Json {
  const [text = '', ...others] = texts
  if (dialect.hasStrictIn && others.length === 0 && attribute !== 'targetingKey')
    return { in: [text, { merge: [variable(attribute)] }] }
  return anyItem(attribute, (value) => isOneOf(value, texts, dialect))
}

type Comparison = Extract<Condition, { readonly attribute: string }>

/** Translates a comparison to JsonLogic with the same result for every context. Throws Inexpressible. */
export function comparisonLogic(comparison: Comparison, dialect: Dialect): Json {
  const { attribute, op, values = [], caseInsensitive } = comparison
  const opposite = opposites.get(op)
  if (opposite) return not(comparisonLogic({ ...comparison, op: opposite }, dialect))
  if (caseInsensitive) throw new Inexpressible(`it compares "${attribute}" without regard to case`)
  if (attribute === 'targetingKey' && dialect.missingKey === '' && values.includes(''))
    throw new Inexpressible('it compares the subject with an empty text, which is a missing one there')
  const anyValue = (holds: (value: Json, one: Json) => Json) =>
    some(values.map((one) => anyItem(attribute, (value) => holds(value, one))))
  const textual = (holds: (text: Json, part: string) => Json) => anyValue((value, part) => holds(value, part as string))
  switch (op) {
    case 'eq':
    case 'in':
    case 'arrayContainsAny':
      return equality(attribute, values, dialect)
    case 'arrayContainsAll':
      return every(values.map((value) => equality(attribute, [value], dialect)))
    case 'contains':
      // Some engines find nothing in an empty text, not even an empty one.
      return textual((text, part) =>
        part === '' ? dialect.isText(text) : { and: [dialect.isText(text), { in: [part, text] }] },
      )
    case 'startsWith':
      return textual((text, part) => hasAffix(text, part, [0, part.length], dialect))
    case 'endsWith':
      return textual((text, part) => hasAffix(text, part, [-part.length], dialect))
    case 'exists':
      return { '!==': [variable(attribute), attribute === 'targetingKey' ? dialect.missingKey : null] }
    case 'lt':
    case 'lte':
    case 'gt':
    case 'gte':
      return numeric(attribute, some(values.map((value) => ({ [symbols[op]]: [item, Number(value)] }))))
    case 'between':
      return numeric(attribute, { and: [{ '>=': [item, Number(values[0])] }, { '<=': [item, Number(values[1])] }] })
    case 'modulo':
      return numeric(attribute, moduloLogic(Number(values[0]), Number(values[1])))
    case 'semverEq':
    case 'semverLt':
    case 'semverLte':
    case 'semverGt':
    case 'semverGte':
      return some(values.map((version) => versionLogic(variable(attribute), versionSymbols[op], version, dialect)))
    case 'flagd:in':
      // The exact form of the import.
      return values.length === 1
        ? { '===': [variable(attribute), values[0] as Json] }
        : { in: [variable(attribute), [...values]] }
    case 'flagd:starts_with':
    case 'flagd:ends_with':
      if (dialect.hasFlagdOperators)
        return some(values.map((part) => ({ [op.slice('flagd:'.length)]: [variable(attribute), part] })))
      break
    default:
  }
  throw new Inexpressible(`it compares "${attribute}" by ${op}`)
}

export const opposites: ReadonlyMap<Operator, Operator> = new Map<Operator, Operator>([
  ['neq', 'eq'],
  ['notIn', 'in'],
  ['notContains', 'contains'],
  ['notExists', 'exists'],
  ['semverNeq', 'semverEq'],
])

const symbols = { lt: '<', lte: '<=', gt: '>', gte: '>=' } as const
const versionSymbols = { semverEq: '=', semverLt: '<', semverLte: '<=', semverGt: '>', semverGte: '>=' } as const

/** The numbers and booleans of a condition also match their texts. */
function equality(attribute: string, values: readonly Json[], dialect: Dialect): Json {
  const texts = values.filter((value) => typeof value === 'string')
  const numbers = values.filter((value) => typeof value === 'number')
  if (numbers.some((number) => Math.abs(number) > Number.MAX_SAFE_INTEGER))
    throw new Inexpressible(`it compares "${attribute}" with a number that is not exact`)
  const booleans = values.filter((value) => typeof value === 'boolean')
  return some([
    ...(texts.length > 0 ? [hasText(attribute, texts, dialect)] : []),
    ...(numbers.length > 0 ? [numeric(attribute, some(numbers.map((number) => ({ '==': [item, number] }))))] : []),
    ...booleans.map((boolean) =>
      anyItem(attribute, (value) => ({
        or: [{ '===': [value, boolean] }, isOneOf(value, spellings(boolean), dialect)],
      })),
    ),
  ])
}

export function spellings(boolean: boolean): string[] {
  const text = String(boolean)
  return [text, text[0]?.toUpperCase() + text.slice(1), text.toUpperCase()]
}

function numeric(attribute: string, holds: Json): Json {
  return { some: [{ merge: [variable(attribute)] }, { and: [isNumeric, holds] }] }
}

/** `range` contains the start and the length of the affix. The engines count characters beyond U+FFFF differently. */
function hasAffix(text: Json, affix: string, range: readonly number[], { isText }: Dialect): Json {
  if (/[\u{10000}-\u{10FFFF}]/u.test(affix))
    throw new Inexpressible('it compares the start or end of a text with an emoji')
  return affix === '' ? isText(text) : { and: [isText(text), { '===': [{ substr: [text, ...range] }, affix] }] }
}

/** The remainder is never negative. */
export function moduloLogic(divisor: number, remainder: number): Json {
  return { '==': [{ '%': [{ '+': [{ '%': [item, divisor] }, divisor] }, divisor] }, remainder] }
}

function versionLogic(value: Json, operator: string, version: Json, { isText, hasFlagdOperators }: Dialect): Json {
  const parsed = toSemver(version)
  if (!hasFlagdOperators || !parsed) throw new Inexpressible('it compares versions')
  return { and: [isText(value), { sem_ver: [value, operator, parsed.version] }] }
}
