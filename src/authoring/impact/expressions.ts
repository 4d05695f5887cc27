import { isObject } from '../../base/is-object.ts'
import type { Condition, Json } from '../../evaluation/model/model.ts'
import type { Comparison, PlainOperator } from './plain-operator.ts'

const operators: ReadonlyMap<unknown, PlainOperator> = new Map([
  ['==', 'eq'],
  ['===', 'eq'],
  ['!=', 'neq'],
  ['!==', 'neq'],
  ['<', 'lt'],
  ['<=', 'lte'],
  ['>', 'gt'],
  ['>=', 'gte'],
  ['starts_with', 'startsWith'],
  ['ends_with', 'endsWith'],
])

const versionOperators: ReadonlyMap<unknown, PlainOperator> = new Map([
  ['=', 'semverEq'],
  ['!=', 'semverNeq'],
  ['<', 'semverLt'],
  ['<=', 'semverLte'],
  ['>', 'semverGt'],
  ['>=', 'semverGte'],
])

/**
 * Reads the top level of a JsonLogic expression as one of our conditions, to pick examples and words for it. Returns
 * undefined unless it combines other expressions or compares an attribute with constants.
 */
export function unfoldExpression(expression: Json): Condition | undefined {
  const [name, operands] = splitCall(expression)
  const parts = operands.map((jsonLogic) => ({ jsonLogic }))
  if (name === 'and' || name === '!!') return { all: parts }
  if (name === 'or') return { any: parts }
  if (name === '!') return parts[0] && { not: parts[0] }
  return readComparison(name, operands)
}

function readComparison(name: string, operands: readonly Json[]): Comparison | undefined {
  const [first, second, third] = operands
  const compare = (
    variable: Json | undefined,
    op: PlainOperator | undefined,
    values: readonly (Json | undefined)[],
  ) => {
    const attribute = isObject(variable) ? variable.var : undefined
    // JsonLogic reads a name with dots as a path, but example contexts are flat.
    const isPlain = typeof attribute === 'string' && /^[^.$]+$/.test(attribute)
    return isPlain && op && values.every(isConstant) ? { attribute, op, values } : undefined
  }
  if (name === 'var') return operands.length === 1 ? compare({ var: first ?? null }, 'eq', [true]) : undefined
  if (name === 'missing') return operands.length === 1 ? compare({ var: first ?? null }, 'notExists', []) : undefined
  if (name === 'sem_ver') return compare(first, versionOperators.get(second), [third])
  if (operands.length !== 2) return undefined
  if (name === 'in') return Array.isArray(second) ? compare(first, 'in', second) : compare(second, 'contains', [first])
  if (/^[<>]/.test(name)) return typeof second === 'number' ? compare(first, operators.get(name), [second]) : undefined
  return (
    compare(first, operators.get(name), [second]) ??
    (name.includes('=') ? compare(second, operators.get(name), [first]) : undefined)
  )
}

/** Returns the calls among an expression's operands. Even an opaque expression can contain plain comparisons. */
export function listSubexpressions(expression: Json): readonly Condition[] {
  const unfolded = unfoldExpression(expression)
  if (unfolded && 'attribute' in unfolded) return []
  return splitCall(expression)[1].flatMap((jsonLogic) => (isObject(jsonLogic) ? { jsonLogic } : []))
}

/** True for an expression whose result does not follow from the outcomes of its plain comparisons. */
export function isOpaque(condition: Condition): boolean {
  if (!('jsonLogic' in condition) || !isObject(condition.jsonLogic)) return false
  return !('if' in condition.jsonLogic) && !unfoldExpression(condition.jsonLogic)
}

/** True if an expression can pass on an attribute's value, which could name any variation. */
export function returnsAttribute(expression: Json): boolean {
  const [name, operands] = splitCall(expression)
  if (name === 'if')
    return operands.filter((_, index) => index % 2 === 1 || index === operands.length - 1).some(returnsAttribute)
  return name === 'var' || name === 'missing' || ((name === 'and' || name === 'or') && operands.some(returnsAttribute))
}

function splitCall(expression: Json): readonly [name: string, operands: readonly Json[]] {
  const [name = '', operands = []] = (isObject(expression) && Object.entries(expression)[0]) || []
  return [name, Array.isArray(operands) ? operands : [operands]]
}

function isConstant(value: Json | undefined): value is string | number | boolean {
  return value !== undefined && typeof value !== 'object'
}
