import type { Condition, FlagDefinition, Json, Rule, SegmentDefinition } from '../../evaluation/model/model.ts'
import { always } from '../join-conditions.ts'
import { and, not, or, unknown } from './rewrite.ts'
import { parseOperation, rewriteJsonLogic } from './rewrite-json-logic.ts'
import { rewriteOperator } from './rewrite-operator.ts'

/*
 * Rewrites imported rules for clients that only implement our own operators. Results never change: a context that a
 * rewrite does not cover still reaches the original condition, for which the client asks a node.
 */

/** Each branch repeats the conditions above it, so an expression with more branches stays as it is. */
const branchesMax = 32

export function toPortableFlag<Flag extends Pick<FlagDefinition, 'rules' | 'variations'>>(flag: Flag): Flag {
  if (!flag.rules) return flag
  const rules = flag.rules.flatMap((rule): Rule[] => {
    const condition = portableCondition(rule.if)
    const branches = 'jsonLogic' in rule.serve ? expressionToRules(rule.serve.jsonLogic, flag.variations) : undefined
    if (!branches || branches.length > branchesMax) return [{ ...rule, if: condition }]
    return branches.map((branch) => ({ ...rule, ...branch, if: and(condition, branch.if) }))
  })
  // Serving null selects the fallthrough, and so does the end of the rules.
  const last = rules.findLastIndex(({ serve }) => !('jsonLogic' in serve) || serve.jsonLogic !== null)
  return { ...flag, rules: rules.slice(0, Math.max(1, last + 1)) }
}

export function toPortableSegment<Segment extends Pick<SegmentDefinition, 'if'>>(segment: Segment): Segment {
  return segment.if ? { ...segment, if: portableCondition(segment.if) } : segment
}

function portableCondition(condition: Condition): Condition {
  if ('all' in condition) return { all: condition.all.map(portableCondition) }
  if ('any' in condition) return { any: condition.any.map(portableCondition) }
  if ('not' in condition) return { not: portableCondition(condition.not) }
  if ('if' in condition) return { ...condition, if: portableCondition(condition.if) }
  const { known, holds } =
    'op' in condition
      ? rewriteOperator(condition)
      : 'jsonLogic' in condition
        ? rewriteJsonLogic(condition.jsonLogic)
        : unknown
  return or(and(known, holds), and(not(known), withTextForm(condition)))
}

/** Unleash compares any value as a string, which our operators cannot. Clients that do not know `asText` ask a node. */
function withTextForm(condition: Condition): Condition & { readonly asText?: Condition } {
  if (!('op' in condition) || !/^unleash:(STR_|REGEX)/.test(condition.op)) return condition
  return { ...condition, asText: rewriteOperator({ ...condition, attribute: 'text' }).holds }
}

/** Turns an expression that selects a variation into rules, the last of which matches every context. */
function expressionToRules(expression: Json, variations: FlagDefinition['variations']): Rule[] {
  if (typeof expression !== 'object' && Object.hasOwn(variations, String(expression)))
    return [{ if: always, serve: { variation: String(expression) } }]
  const [operator, operands] = parseOperation(isBoolean(expression) ? { if: [expression, true, false] } : expression)
  const [test = null, result, ...rest] = operands
  if (operator !== 'if' || result === undefined || rest.length > 2 * branchesMax)
    return [{ if: always, serve: { jsonLogic: expression } }]
  const condition = portableCondition({ jsonLogic: test })
  return [
    ...expressionToRules(result, variations).map((branch) => ({ ...branch, if: and(condition, branch.if) })),
    ...expressionToRules(rest.length > 1 ? { if: rest } : (rest[0] ?? null), variations),
  ]
}

function isBoolean(expression: Json): boolean {
  const [operator, operands] = parseOperation(expression)
  if (operator === 'and' || operator === 'or') return operands.length > 0 && operands.every(isBoolean)
  return /^([!<=>]{1,3}|in)$/.test(operator)
}
