import type { InputIssue } from '../../../base/errors.ts'
import { contextAttributesMax } from '../../../base/limits.ts'
import type { Json } from '../../model/model.ts'
import { joinPath } from '../../model/values/well-formed.ts'

/** Operators that flagd adds to JsonLogic. */
export const flagdOperatorNames = ['starts_with', 'ends_with', 'sem_ver', 'fractional'] as const

/** Operators in flagd's schema. The engine supports more, which flagd does not. */
const operators: ReadonlySet<string> = new Set([
  ...['var', 'missing', 'missing_some', 'if', 'and', 'or', '!', '!!', '==', '===', '!=', '!=='],
  ...['>', '>=', '<', '<=', '+', '-', '*', '/', '%', 'max', 'min', 'in', 'cat', 'substr', 'merge'],
  ...['map', 'filter', 'all', 'none', 'some', 'reduce', ...flagdOperatorNames],
])
const loops: ReadonlySet<string> = new Set(['map', 'filter', 'all', 'none', 'some', 'reduce'])
/** In the body of `reduce`, these could double the result with every item. */
const growing: ReadonlySet<string> = new Set(['cat', 'merge'])

export interface ExpressionCheck {
  readonly faults: readonly InputIssue[]
  /** Maximum steps of an evaluation. */
  readonly steps: number
  /** True if it can read the clock (`$flagd.timestamp`). */
  readonly changesAnytime: boolean
}

/**
 * Checks the operators and the maximum running time of a JsonLogic expression before it runs. `path` is its position.
 */
export function checkJsonLogic(expression: Json, path: string): ExpressionCheck {
  const faults: InputIssue[] = []
  let changesAnytime = false

  /** Returns the maximum steps of a part. */
  function visit(part: Json, at: string, inReduce: boolean): number {
    if (typeof part !== 'object' || part === null) return 1
    if (Array.isArray(part))
      return part.reduce<number>((sum, item, index) => sum + visit(item, `${at}[${index}]`, inReduce), 1)
    const [operator, ...others] = Object.keys(part)
    if (operator === undefined) return 1
    if (others.length > 0) faults.push({ path: at, message: 'must have a single property, the operator' })
    else if (!operators.has(operator))
      faults.push({ path: at, message: `"${operator}" is not an operator of flagd's JsonLogic` })
    else if (inReduce && growing.has(operator))
      faults.push({ path: at, message: `"${operator}" is not allowed in a "reduce"` })
    const operands = part[operator] as Json
    if (operator === 'var' && readsTime(operands)) changesAnytime = true
    const within = joinPath(at, operator)
    return loops.has(operator) ? visitLoop(operator, operands, within, inReduce) : 1 + visit(operands, within, inReduce)
  }

  function visitLoop(operator: string, operands: Json, at: string, inReduce: boolean): number {
    if (!Array.isArray(operands) || operands.length < 2) {
      faults.push({ path: at, message: 'must contain a list and an expression for its items' })
      return 1
    }
    const [list = null, body = null, ...others] = operands
    const steps = visit(list, `${at}[0]`, inReduce) + visit(others, at, inReduce)
    const items = Array.isArray(list) ? list.length : Math.max(steps, contextAttributesMax)
    return steps + items * visit(body, `${at}[1]`, inReduce || operator === 'reduce')
  }

  const steps = visit(expression, path, false)
  return { faults, steps, changesAnytime }
}

function readsTime(operands: Json): boolean {
  const path = Array.isArray(operands) ? (operands[0] ?? '') : operands
  if (typeof path !== 'string') return typeof path !== 'number'
  return path === '' || path === '$flagd' || path.startsWith('$flagd.timestamp')
}
