import { LogicEngine } from 'json-logic-engine'
import { jsonLogicStepsMax } from '../../../base/limits.ts'
import type { EvaluationContext, Json } from '../../model/model.ts'
import { type Compilation, CompileError, EvaluationError, noteClock } from '../compilation.ts'
import { flagdOperators } from './flagd-operators.ts'
import { checkJsonLogic } from './json-logic-check.ts'
import { mayInherit, ownVar } from './own-var.ts'

/** A compiled JsonLogic expression with the semantics of flagd. */
export interface Expression {
  /**
   * Returns the result. Throws EvaluationError GENERAL if the expression fails for this context, for example in
   * arithmetic with text.
   */
  run(context: EvaluationContext, nowMs: number): unknown
  /** Returns whether the result is truthy in JsonLogic, where empty lists are not. Throws like `run`. */
  holds(context: EvaluationContext, nowMs: number): boolean
}

/** Operators of all engines, without and with protection against inherited properties. */
const methods = methodsOfFlagd(false)
const guardedMethods = methodsOfFlagd(true)

function methodsOfFlagd(guarded: boolean): LogicEngine['methods'] {
  const engine = new LogicEngine()
  for (const [name, operator] of Object.entries(flagdOperators)) engine.addMethod(name, operator)
  for (const name of ['<', '<=', '>', '>=', '==', '!=']) engine.addMethod(name, tolerant(engine, name))
  engine.addMethod('in', isContained)
  // Replaces the method completely, because the optimizer of the engine has shortcuts that read inherited properties.
  if (guarded) engine.addMethod('var', { method: ownVar(engine.methods.var.method) }, { optimizeUnary: true })
  return engine.methods
}

/**
 * Compares like the flagd server: a number and a non-numeric text are different, and neither is greater. The engine
 * throws NaN.
 */
function tolerant(engine: LogicEngine, name: string): Parameters<LogicEngine['addMethod']>[1] {
  const { method, deterministic } = engine.methods[name]
  return {
    lazy: true,
    deterministic,
    method(...args: unknown[]): boolean {
      try {
        return method(...args)
      } catch (error) {
        if (Number.isNaN(error)) return name === '!='
        throw error
      }
    },
  }
}

/** Only lists and texts can contain a value. */
function isContained([item, holder]: readonly unknown[]): boolean {
  if (typeof holder === 'string') return holder.includes(String(item))
  return Array.isArray(holder) && holder.includes(item)
}

/**
 * Compiles an expression of a flag or segment. Throws CompileError if it is invalid or exceeds a limit. Uses the mode
 * of the engine without `eval`, which also matches the flagd server for null operands of `cat`. `at` is its path.
 *
 * As in flagd, the context contains `$flagd.flagKey` and `$flagd.timestamp` (seconds since 1970).
 */
function compileJsonLogic(expression: Json, at: string, compilation: Compilation): Expression {
  const { flagKey } = compilation
  const { faults, steps, changesAnytime } = checkJsonLogic(expression, '.jsonLogic')
  const [issue] = faults
  if (issue) throw new CompileError(issue.message, issue.path)
  compilation.jsonLogicSteps += steps
  if (compilation.jsonLogicSteps > jsonLogicStepsMax)
    throw new CompileError(`can take ${steps} steps, but the limit for a flag is ${jsonLogicStepsMax}`, '.jsonLogic')
  noteClock(compilation, { changesAnytime })
  const engine = newEngine(readsInherited(expression))
  const failed = new EvaluationError(`${at} fails for this context`, 'GENERAL')
  const attempt = (context: EvaluationContext, nowMs: number): unknown => {
    const data = { ...context, $flagd: { flagKey, timestamp: Math.floor(nowMs / 1_000) } }
    try {
      return engine.run(expression, data)
    } catch {
      throw failed
    }
  }
  prepare(engine, expression)
  return {
    run: attempt,
    holds: (context, nowMs) => Boolean(engine.truthy(attempt(context, nowMs))),
  }
}

/** The library for rules with expressions. */
export const jsonLogic = { compile: compileJsonLogic, check: checkJsonLogic, instants: jsonLogicInstants }

/** Creates one engine per expression, because an engine stops compiling after 500 different expressions. */
function newEngine(guarded: boolean): LogicEngine {
  const engine = new LogicEngine({})
  engine.methods = guarded ? guardedMethods : methods
  return engine
}

/** True if a `var` in the expression can name an inherited property. */
function readsInherited(expression: Json): boolean {
  if (typeof expression !== 'object' || expression === null) return false
  if (Array.isArray(expression)) return expression.some(readsInherited)
  return Object.entries(expression).some(
    ([operator, operands]) => (operator === 'var' && mayInherit(operands)) || readsInherited(operands),
  )
}

/** The first run compiles the expression. It can fail without a context, but only after the compilation. */
function prepare(engine: LogicEngine, expression: Json): void {
  try {
    engine.run(expression, {})
  } catch {
    if (typeof expression === 'object' && expression !== null && !engine.optimizedMap.has(expression))
      throw new CompileError('fails for every context', '.jsonLogic')
  }
}

const comparisons: ReadonlySet<string> = new Set(['<', '<=', '>', '>=', '==', '===', '!=', '!=='])

/** Returns the milliseconds at which comparisons of the clock with a number of seconds change. */
function* jsonLogicInstants(part: Json): Iterable<number> {
  if (typeof part !== 'object' || part === null) return
  for (const [operator, operands] of Object.entries(part)) {
    if (comparisons.has(operator) && Array.isArray(operands))
      for (const [index, left] of operands.entries()) yield* comparison(operator, left, operands[index + 1])
    yield* jsonLogicInstants(operands)
  }
}

function* comparison(operator: string, left: Json, right: Json | undefined): Iterable<number> {
  const isLeft = readsClock(left)
  const seconds = isLeft ? right : readsClock(right) ? left : undefined
  if (typeof seconds !== 'number') return
  const isEquality = !/^[<>]/.test(operator)
  // The clock has whole seconds: "greater than 5" matches from 6.
  const beginsAfter = operator === (isLeft ? '>' : '<') || operator === (isLeft ? '<=' : '>=')
  if (isEquality || !beginsAfter) yield Math.ceil(seconds) * 1_000
  if (isEquality || beginsAfter) yield (Math.floor(seconds) + 1) * 1_000
}

function readsClock(operand: Json | undefined): boolean {
  if (typeof operand !== 'object' || operand === null || !('var' in operand)) return false
  return [operand.var].flat()[0] === '$flagd.timestamp'
}
