import { readNumbers } from '../../../evaluation/compile/conditions/operands.ts'
import { readVersions } from '../../../evaluation/compile/conditions/versions.ts'
import type { Condition, Json, Operator } from '../../../evaluation/model/model.ts'
import { Inexpressible } from '../../../formats/inexpressible.ts'
import { allOf, anyOf } from '../../../formats/join-conditions.ts'
import { opposites, spellings } from '../../../formats/json-logic/comparison-logic.ts'

export type Comparison = Extract<Condition, { attribute: string }>

const textOperators = { contains: 'STR_CONTAINS', startsWith: 'STR_STARTS_WITH', endsWith: 'STR_ENDS_WITH' }

/** The orders that each operator accepts. Only recent SDKs have `SEMVER_GTE` and `SEMVER_LTE`. */
const versionOrders: Readonly<Partial<Record<Operator, readonly string[]>>> = {
  semverEq: ['EQ'],
  semverLt: ['LT'],
  semverLte: ['LT', 'EQ'],
  semverGt: ['GT'],
  semverGte: ['GT', 'EQ'],
}

/** Each number needs a strategy of its own. Longer lists hold IDs, which have only one spelling. */
const comparedNumbersMax = 3

/**
 * Rewrites one of our comparisons with Unleash's operators. `holds` is false if the result will be negated. Throws
 * Inexpressible.
 */
export function toUnleashOperators(comparison: Comparison, holds: boolean): Condition {
  const { attribute, op, values = [], caseInsensitive } = comparison
  if (attribute.includes('.')) throw new Inexpressible(`it reads ${attribute}, which is part of another attribute`)
  const opposite = op === 'notCidr' ? 'cidr' : opposites.get(op)
  if (opposite) return { not: toUnleashOperators({ ...comparison, op: opposite }, !holds) }
  const test: Test = (operator, operands) => ({
    ...comparison,
    op: `unleash:${operator}` as Operator,
    values: operands,
  })
  const testEach = (operator: string, operands: readonly Json[]) => anyOf(operands.map((one) => test(operator, [one])))
  const orders = versionOrders[op]
  if (orders) return anyOf(readVersions(values).map(({ version }) => compareVersion(test, version, orders, holds)))
  switch (op) {
    case 'eq':
    case 'in':
      if (caseInsensitive) return test('REGEX', [`^(?:${values.map(escapePattern).join('|')})$`])
      if (values.every((value) => typeof value === 'string')) return test('IN', values)
      if (values.length <= comparedNumbersMax && values.every(Number.isFinite)) return testEach('NUM_EQ', values)
      return test(
        'IN',
        values.flatMap((value) => (typeof value === 'boolean' ? spellings(value) : String(value))),
      )
    case 'contains':
    case 'startsWith':
    case 'endsWith':
      return test(textOperators[op], cleanTexts(values))
    case 'lt':
    case 'lte':
    case 'gt':
    case 'gte':
      return testEach(`NUM_${op.toUpperCase()}`, readNumbers(values))
    case 'between':
      return allOf(readNumbers(values).map((limit, index) => test(index === 0 ? 'NUM_GTE' : 'NUM_LTE', [limit])))
    case 'matches':
      return testEach('REGEX', values)
    case 'exists':
      return test('REGEX', ['.*'])
    case 'cidr':
      return test('IN_CIDR', values)
    default:
      throw new Inexpressible(`it compares ${attribute} by ${op}`)
  }
}

type Test = (operator: string, operands: readonly Json[]) => Condition

/**
 * Unlike a node, Unleash cannot read versions such as `2.4` or `v2.4.0`. Simply inverting its operators would let those
 * slip past a rule that excludes them, so a negation asks for the opposite order, or for no version at all.
 */
function compareVersion(test: Test, version: string, orders: readonly string[], holds: boolean): Condition {
  const hasOrder = (wanted: readonly string[]) => anyOf(wanted.map((order) => test(`SEMVER_${order}`, [version])))
  if (holds) return hasOrder(orders)
  const others = ['LT', 'EQ', 'GT'].filter((order) => !orders.includes(order))
  return { all: [test('STR_STARTS_WITH', [...'0123456789vV']), { not: hasOrder(others) }] }
}

/** `RegExp.escape` produces escapes that RE2 rejects. */
function escapePattern(value: Json): string {
  return String(value).replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')
}

/** Many flags share the long list of a segment. */
const cleanLists = new WeakSet<readonly Json[]>()

/** Unleash trims the values of a constraint and ignores empty ones. Numbers and booleans differ from their texts. */
export function cleanTexts(values: readonly Json[]): string[] {
  for (const value of cleanLists.has(values) ? [] : values) {
    if (typeof value !== 'string')
      throw new Inexpressible(`it compares with ${JSON.stringify(value)}, which is not text`)
    if (value === '' || value !== value.trim())
      throw new Inexpressible('it compares with a text that is empty, or starts or ends with a space')
  }
  cleanLists.add(values)
  return values as string[]
}
