import { conditionDepthMax } from '../../base/limits.ts'
import type { Condition, Json } from '../../evaluation/model/model.ts'
import { readVarAttribute } from './read-var-attribute.ts'
import { restoreComparison } from './restore-comparison.ts'

/** Two operands of a JsonLogic operator. */
type Pair = readonly [Json, Json]

/**
 * Translates a JsonLogic expression to a condition with the same result for every context. Uses our own operators where
 * they are equivalent, so that people can edit the rule, and keeps the expression otherwise. `{"==": [{"var": "plan"},
 * "pro"]}` stays, because JsonLogic compares a number with a text as numbers.
 */
export function translateExpression(expression: Json, depth = 1): Condition {
  if (expression === true) return { all: [] }
  const kept = { jsonLogic: expression }
  if (typeof expression !== 'object' || expression === null || Array.isArray(expression)) return kept
  const [operator = '', ...others] = Object.keys(expression)
  if (others.length > 0 || !Object.hasOwn(translations, operator) || depth >= conditionDepthMax) return kept
  return translations[operator]?.(expression[operator] as Json, depth) ?? kept
}

const translations: Readonly<Record<string, (operands: Json, depth: number) => Condition | undefined>> = {
  and: (operands, depth) => several(operands, depth, (all) => ({ all })),
  or: (operands, depth) => several(operands, depth, (any) => ({ any })),
  '!': negation,
  in: (operands) => membership(operands) ?? restoreComparison('in', operands),
  some: (operands) => restoreComparison('some', operands),
  '===': identity,
  '!==': (operands) => inverted(identity(operands)),
  '==': userIdentity,
  '!=': (operands) => inverted(userIdentity(operands)),
  starts_with: (operands) => affix(operands, 'flagd:starts_with'),
  ends_with: (operands) => affix(operands, 'flagd:ends_with'),
}

function several(operands: Json, depth: number, join: (conditions: Condition[]) => Condition): Condition | undefined {
  if (!Array.isArray(operands) || operands.length === 0) return undefined
  return join(operands.map((operand) => translateExpression(operand, depth + 1)))
}

/** Only for expressions that return a boolean, because JsonLogic negates lists by their content. */
function negation(operands: Json, depth: number): Condition | undefined {
  const operand = Array.isArray(operands) && operands.length === 1 ? (operands[0] as Json) : operands
  if (typeof operand !== 'object' || operand === null || Array.isArray(operand)) return undefined
  const not = translateExpression(operand, depth + 1)
  return isOurs(not) ? { not } : undefined
}

function isOurs(condition: Condition): boolean {
  if ('all' in condition) return condition.all.every(isOurs)
  if ('any' in condition) return condition.any.every(isOurs)
  if ('not' in condition) return isOurs(condition.not)
  return !('jsonLogic' in condition)
}

function membership(operands: Json): Condition | undefined {
  const [item, list] = toPair(operands) ?? []
  const attribute = readVarAttribute(item)
  if (attribute === undefined || !Array.isArray(list) || list.length === 0 || !list.every(isScalar)) return undefined
  return { attribute, op: 'flagd:in', values: list }
}

function identity(operands: Json): Condition | undefined {
  const [one, other] = toPair(operands) ?? []
  const value = readVarAttribute(one) === undefined ? one : other
  const attribute = readVarAttribute(one) ?? readVarAttribute(other)
  return attribute !== undefined && isScalar(value) ? { attribute, op: 'flagd:in', values: [value] } : undefined
}

/** `==` compares two texts as `===` does, and user ids are texts. */
function userIdentity(operands: Json): Condition | undefined {
  const pair = toPair(operands) ?? []
  const isUser = pair.some((operand) => readVarAttribute(operand) === 'targetingKey')
  return isUser && pair.some((operand) => typeof operand === 'string') ? identity(operands) : undefined
}

function inverted(condition: Condition | undefined): Condition | undefined {
  return condition && { not: condition }
}

function affix(operands: Json, op: 'flagd:starts_with' | 'flagd:ends_with'): Condition | undefined {
  const [text, part] = toPair(operands) ?? []
  const attribute = readVarAttribute(text)
  return attribute !== undefined && typeof part === 'string' ? { attribute, op, values: [part] } : undefined
}

function toPair(operands: Json): Pair | undefined {
  return Array.isArray(operands) && operands.length === 2 ? (operands as unknown as Pair) : undefined
}

function isScalar(value: Json | undefined): value is string | number | boolean {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
}
