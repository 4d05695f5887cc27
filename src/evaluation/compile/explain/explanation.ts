import { explainedCharactersMax, explainedStepsMax, explainedValuesMax } from '../../../base/limits.ts'
import type { Evaluation, EvaluationContext } from '../../model/model.ts'
import type { Step, Trace } from './trace.ts'

/** What an explanation needs of a `CompiledFlag`. */
interface TracedFlag {
  isOn(nowMs: number): boolean
  evaluate(context: EvaluationContext, nowMs: number, decisions: undefined, trace: Trace): Evaluation
}

/** An evaluation result and the steps that led to it. */
export interface Explanation {
  readonly evaluation: Evaluation
  readonly steps: readonly Step[]
}

/** Evaluates a flag and returns every decision. Never throws. */
export function explainEvaluation(flag: TracedFlag, context: EvaluationContext, nowMs: number): Explanation {
  const steps: Step[] = [{ kind: 'switch', at: 'enabled', outcome: flag.isOn(nowMs) }]
  const evaluation = flag.evaluate(context, nowMs, undefined, steps)
  return { evaluation, steps: shownSteps(steps) }
}

/** Limits the steps for output, regardless of the size of flag and context. Does not copy the ids of large segments. */
function shownSteps(steps: readonly Step[]): readonly Step[] {
  const shown = steps.slice(0, explainedStepsMax).map(shownStep)
  if (steps.length <= explainedStepsMax) return shown
  const details = `${steps.length - explainedStepsMax} more steps omitted`
  return [...shown, { kind: 'error', at: '', outcome: null, details }]
}

function shownStep(step: Step): Step {
  const { actual, expected } = step
  const shownActual = shorten(actual)
  if (!Array.isArray(expected) || expected.length <= explainedValuesMax) {
    const shownExpected = Array.isArray(expected) ? expected.map(shorten) : shorten(expected)
    return shownActual === actual && shownExpected === expected
      ? step
      : { ...step, actual: shownActual, expected: shownExpected }
  }
  const met = expected.includes(actual) ? actual : expected[0]
  return { ...step, actual: shownActual, expected: [shorten(met)], others: expected.length - 1 }
}

function shorten(value: unknown): unknown {
  if (typeof value === 'string') return cut(value)
  if (typeof value !== 'object' || value === null) return value
  const text = JSON.stringify(value) ?? ''
  return text.length <= explainedCharactersMax * explainedValuesMax ? value : cut(text)
}

function cut(text: string): string {
  if (text.length <= explainedCharactersMax) return text
  return `${text.slice(0, explainedCharactersMax)}… (${text.length} characters)`
}
