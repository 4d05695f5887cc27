import { evaluationStepsMax } from '../../base/limits.ts'
import type { Evaluation } from '../model/model.ts'
import { EvaluationError, type Test } from './compilation.ts'

/*
 * The number of the current evaluation. Evaluations are synchronous, so a module variable replaces a parameter of every
 * closure. Each segment and referenced flag is evaluated once per evaluation. Otherwise, four segments that each refer
 * to the next 900 times would take 900 ^ 4 steps.
 */
let last = 0
let running = 0
let itemSteps = 0
const tooManyItems = new EvaluationError(
  `the lists of this context need more than ${evaluationStepsMax} steps: use fewer items or values`,
)

/** Decisions for one context at one time, shared by the evaluations of several flags. */
export class Decisions {
  /** The number of the evaluation that made them, or 0. */
  madeIn = 0
}

/**
 * Starts an evaluation that uses other flags or segments, or continues with shared decisions. Pass the result to
 * `endEvaluation`.
 */
export function beginEvaluation(decisions?: Decisions): number {
  const outer = running
  if (decisions !== undefined && decisions.madeIn !== 0) running = decisions.madeIn
  else {
    last++
    running = last
    if (decisions) decisions.madeIn = running
  }
  itemSteps = 0
  return outer
}

export function endEvaluation(outer: number, decisions?: Decisions): void {
  running = outer
  // The limit for list items applies per flag, so the next flag decides again.
  if (decisions && itemSteps > 0) decisions.madeIn = 0
}

/** Returns the current evaluation's ID. Cached decisions are valid until that evaluation ends. */
export function getEvaluationId(): number {
  return running
}

/** Charges extra steps for list items. Throws EvaluationError if they exceed the limit. */
export function spendItemSteps(steps: number): void {
  itemSteps += steps
  if (itemSteps > evaluationStepsMax) throw tooManyItems
}

/** Receives the flags that the current evaluation asks, if a caller collects them. */
let onAsked: ((flag: unknown, evaluation: Evaluation) => void) | undefined

/** Records the result of a flag that another one refers to. */
export function noteReferencedFlag(flag: unknown, evaluation: Evaluation): void {
  onAsked?.(flag, evaluation)
}

/** Calls `take` for each referenced flag that is evaluated while `evaluate` runs. */
export function collectReferencedFlags(
  evaluate: () => void,
  take: (flag: unknown, evaluation: Evaluation) => void,
): void {
  const outer = onAsked
  onAsked = take
  evaluate()
  onAsked = outer
}

/** Resets the counter for an evaluation without references. */
export function resetItemSteps(): void {
  itemSteps = 0
}

/** Caches the result of a test, including errors, for one evaluation. */
export function decideOnce(test: Test): Test {
  let decidedIn = 0
  let outcome = false
  let failure: unknown
  return (context, nowMs, trace) => {
    if (decidedIn === running && running !== 0) {
      if (failure !== undefined) throw failure
      return outcome
    }
    failure = undefined
    try {
      outcome = test(context, nowMs, trace)
    } catch (error) {
      failure = error
      throw error
    } finally {
      decidedIn = running
    }
    return outcome
  }
}

/**
 * Caches the result of a test for the other flags of a request. Excludes tests of list items, whose limit applies per
 * flag.
 */
export function cacheOutcome(test: Test): Test {
  let decidedIn = 0
  let outcome = false
  return (context, nowMs, trace) => {
    if (decidedIn === running && running !== 0) return outcome
    const before = itemSteps
    outcome = test(context, nowMs, trace)
    if (itemSteps === before) decidedIn = running
    return outcome
  }
}
