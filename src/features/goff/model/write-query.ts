import type { Condition, Json } from '../../../evaluation/model/model.ts'
import { sameJson } from '../../../evaluation/model/values/same-json.ts'
import { parseQuery } from './goff-query.ts'
import { QueryError } from './goff-tokens.ts'

/**
 * Returns the query that `parseQuery` parses into this condition, or undefined if there is none. The round trip
 * is checked, so the translation is always exact.
 */
export function writeQuery(condition: Condition): string | undefined {
  const query = write(condition)
  if (query === undefined) return undefined
  try {
    return sameJson(parseQuery(query), condition) ? query : undefined
  } catch (error) {
    if (error instanceof QueryError) return undefined
    throw error
  }
}

function write(condition: Condition): string | undefined {
  if ('attribute' in condition) return comparison(condition)
  if ('not' in condition) {
    const { not } = condition
    if ('attribute' in not && not.attribute === 'anonymous') return 'anonymous eq false'
    const query = write(not)
    return query && `not (${query})`
  }
  if ('all' in condition) {
    const [type, compared] = condition.all
    // Fractions are compared with numbers only.
    if (type && 'op' in type && type.op === 'typeIs' && compared && condition.all.length === 2) return write(compared)
    return joined(condition.all, 'and')
  }
  if (!('any' in condition)) return undefined
  const [first, second] = condition.any
  // Contexts without a targeting key have an empty one.
  if (first && second && 'op' in second && second.op === 'notExists' && 'op' in first && first.op !== 'notExists')
    return write(first)
  if (first && 'op' in first && first.op === 'unleash:SEMVER_LT') return `${first.attribute} ne ${first.values?.[0]}`
  return joined(condition.any, 'or')
}

/** Without conditions, the result is constant. Every context of GO Feature Flag has the attribute `anonymous`. */
function joined(conditions: readonly Condition[], word: 'and' | 'or'): string | undefined {
  if (conditions.length === 0) return word === 'and' ? 'anonymous pr' : 'anonymous eq null'
  const queries = conditions.map((one) => {
    const query = write(one)
    return query && ('all' in one || 'any' in one) ? `(${query})` : query
  })
  return !queries.includes(undefined) ? queries.join(` ${word} `) : undefined
}

/** Our operators that the import uses for fractions and versions. */
const others: Readonly<Record<string, string>> = {
  eq: 'eq',
  neq: 'ne',
  lt: 'lt',
  gt: 'gt',
  lte: 'le',
  gte: 'ge',
  in: 'in',
  'unleash:SEMVER_EQ': 'eq',
  'unleash:SEMVER_LT': 'lt',
  'unleash:SEMVER_LTE': 'le',
  'unleash:SEMVER_GT': 'gt',
  'unleash:SEMVER_GTE': 'ge',
}

function comparison({ attribute, op, values = [] }: Extract<Condition, { attribute: string }>): string | undefined {
  if (op === 'exists') return `${attribute} pr`
  // Without the object around it, GO Feature Flag does not treat an attribute as null.
  if (op === 'notExists') return attribute.includes('.') ? undefined : `${attribute} eq null`
  if (op === 'flagd:in') return attribute === 'anonymous' ? 'anonymous eq true' : undefined
  const name = op.startsWith('goff:') ? op.slice('goff:'.length) : others[op]
  if (name === undefined) return undefined
  const isVersion = op.startsWith('unleash:')
  const isFraction = !isVersion && !op.startsWith('goff:')
  const literals = values.map((value) => literal(value, isVersion, isFraction))
  return `${attribute} ${name} ${name === 'in' ? `[${literals.join(', ')}]` : literals[0]}`
}

function literal(value: Json, isVersion: boolean, isFraction: boolean): string {
  if (typeof value === 'string') return isVersion ? value : `"${value}"`
  return isFraction && Number.isInteger(value) ? `${value}.0` : String(value)
}
