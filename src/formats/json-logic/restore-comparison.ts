import { isObject } from '../../base/is-object.ts'
import type { Condition, Json, Operator } from '../../evaluation/model/model.ts'
import { isNumeric, item, moduloLogic } from './comparison-logic.ts'
import { isText } from './is-text.ts'
import { readVarAttribute } from './read-var-attribute.ts'

/**
 * Restores a condition from the JsonLogic of our exports, so that people can edit it. An import would otherwise reject
 * several comparisons, because their JsonLogic takes too many steps. Returns undefined for other expressions.
 */
export function restoreComparison(operator: 'in' | 'some', operands: Json): Condition | undefined {
  const [first, second] = toPair(operands)
  const attribute = mergedAttribute(operator === 'in' ? second : first)
  if (attribute === undefined) return undefined
  if (operator === 'in') return typeof first === 'string' ? { attribute, op: 'in', values: [first] } : undefined
  const [guard, holds] = toPair(property(second, 'and'))
  const comparison = isSame(guard, isNumeric)
    ? numericComparison(holds)
    : isSame(guard, isText(item))
      ? textComparison(holds)
      : (anyText(readTexts(second)) ?? booleanComparison(second))
  return comparison && { attribute, ...comparison }
}

type Comparison = Pick<Extract<Condition, { readonly attribute: string }>, 'op' | 'values'>

function anyText(values: readonly Json[] | undefined): Comparison | undefined {
  return values?.every((value) => typeof value === 'string') ? { op: 'in', values } : undefined
}

/** A boolean also matches the texts `true`, `True` and `TRUE`. */
function booleanComparison(holds: Json | undefined): Comparison | undefined {
  const [one, spellings] = toPair(property(holds, 'or'))
  const [value] = readComparedValues(one, '===') ?? []
  const isSpelled = readTexts(spellings)?.every((text) => String(text).toLowerCase() === String(value))
  return typeof value === 'boolean' && isSpelled ? { op: 'in', values: [value] } : undefined
}

function textComparison(holds: Json | undefined): Comparison | undefined {
  const [part, text] = toPair(property(holds, 'in'))
  if (typeof part === 'string' && isSame(text, item)) return { op: 'contains', values: [part] }
  const [cut, affix] = toPair(property(holds, '==='))
  if (typeof affix !== 'string') return anyText(readList(holds))
  if (isSame(cut, { substr: [item, 0, affix.length] })) return { op: 'startsWith', values: [affix] }
  return isSame(cut, { substr: [item, -affix.length] }) ? { op: 'endsWith', values: [affix] } : undefined
}

const numericOperators: ReadonlyMap<string, Operator> = new Map([
  ['==', 'in'],
  ['<', 'lt'],
  ['<=', 'lte'],
  ['>', 'gt'],
  ['>=', 'gte'],
])

function numericComparison(holds: Json | undefined): Comparison | undefined {
  for (const [symbol, op] of numericOperators) {
    const values = readComparedValues(holds, symbol)
    if (values?.every((value) => typeof value === 'number')) return { op, values }
  }
  const [from, to] = toPair(property(holds, 'and'))
  const range = [readComparedValues(from, '>='), readComparedValues(to, '<=')].flatMap((values) => values ?? [])
  if (range.length === 2) return { op: 'between', values: range }
  const [left, remainder] = toPair(property(holds, '=='))
  const [, divisor] = toPair(property(left, '%'))
  const isModulo = isSame(holds, moduloLogic(Number(divisor), Number(remainder)))
  return isModulo ? { op: 'modulo', values: [Number(divisor), Number(remainder)] } : undefined
}

/** Returns the attribute in `{"merge": [{"var": attribute}]}`. */
function mergedAttribute(expression: Json | undefined): string | undefined {
  const merged = property(expression, 'merge')
  return readVarAttribute(Array.isArray(merged) && merged.length === 1 ? (merged[0] as Json) : undefined)
}

/** Returns the values with which an item is compared by one operator, also several times within `or`. */
function readComparedValues(expression: Json | undefined, operator: string): Json[] | undefined {
  const any = property(expression, 'or')
  const comparisons = Array.isArray(any) ? any : [expression as Json]
  const pairs = comparisons.map((one) => toPair(property(one, operator)))
  return pairs.every(([left]) => isSame(left, item)) ? pairs.map(([, value]) => value as Json) : undefined
}

function readTexts(holds: Json | undefined): readonly Json[] | undefined {
  return readComparedValues(holds, '===') ?? readList(holds)
}

/** Returns the values in `{"in": [item, values]}`. */
function readList(expression: Json | undefined): readonly Json[] | undefined {
  const [left, values] = toPair(property(expression, 'in'))
  return isSame(left, item) && Array.isArray(values) && values.length > 0 ? values : undefined
}

/** Returns the only property of an expression. */
function property(expression: Json | undefined, name: string): Json | undefined {
  return isObject(expression) && Object.keys(expression).length === 1 ? (expression[name] as Json) : undefined
}

function toPair(operands: Json | undefined): readonly Json[] {
  return Array.isArray(operands) && operands.length === 2 ? operands : []
}

function isSame(one: Json | undefined, other: Json): boolean {
  return JSON.stringify(one) === JSON.stringify(other)
}
