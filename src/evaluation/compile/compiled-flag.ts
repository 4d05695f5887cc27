import { evaluationStepsMax } from '../../base/limits.ts'
import { isAvailableToBrowsers } from '../model/available-to.ts'
import type { Evaluation, EvaluationContext, FlagDefinition } from '../model/model.ts'
import { type Compilation, createCompilation, EvaluationError, type Resolver } from './compilation.ts'
import { compileDecision, type Decision, type DecisionTable } from './compile.ts'
import { checkStepLimit, storedStepsMax } from './conditions/steps.ts'
import {
  beginEvaluation,
  collectReferencedFlags,
  type Decisions,
  endEvaluation,
  getEvaluationId,
  noteReferencedFlag,
  resetItemSteps,
} from './deciding.ts'
import type { Trace } from './explain/trace.ts'

/** A flag compiled for one environment. It is immutable, and is replaced when the flag or its references change. */
export interface CompiledFlag {
  readonly key: string
  readonly namespace: string
  /** The effective environment: `default` if no flag of the namespace names the requested one. */
  readonly environment: string
  readonly version: string
  readonly type: string
  /**
   * `nowMs` is the wall clock of the request. Evaluations of several flags for one context share `decisions`. `trace`
   * receives every decision (see `explanation.ts`). Never throws.
   */
  evaluate(context: EvaluationContext, nowMs: number, decisions?: Decisions, trace?: Trace): Evaluation
  /** Evaluates the flag for a condition or prerequisite of another flag, once per evaluation. Never throws. */
  evaluateOnce(context: EvaluationContext, nowMs: number): Evaluation
  isOn(nowMs: number): boolean
  /** True if it depends on other flags. */
  readonly asksFlags: boolean
  /**
   * Returns the flags that an evaluation also evaluates, as prerequisites and in conditions. They count as used, and
   * enroll the subject in their own experiments.
   */
  askedFlags(context: EvaluationContext, nowMs: number): readonly ReferencedEvaluation[]
  /** True if neither context nor time can change the result, so that it can be serialized once. */
  readonly constant: boolean
  /** True if the result can change with time, because of a schedule of the flag or its references. */
  readonly changesOnSchedule: boolean
  /** True if it can change at any time, because of a comparison with the clock or a random choice. */
  readonly changesAnytime: boolean
  /** True if exposures to its variations are recorded. See `split.ts`. */
  readonly recordsExposure: boolean
  /** Identifies the subjects of these rollouts, which can split by any attribute. */
  exposedSubject(context: EvaluationContext, nowMs: number): string
  /** These rollouts. They assign a subject regardless of the rules that lead to them. */
  readonly exposing: Compilation['exposing']
  /** The flag as data, or undefined if it has no such form. See `bulk-table.ts`. */
  readonly decisionTable: DecisionTable | undefined
  /** Maximum steps of an evaluation, including references. See `steps.ts`. */
  readonly steps: number
  readonly metadata: FlagDefinition['metadata']
  /** False for flags for servers only, whose values pages never receive. */
  readonly isForPages: boolean
  /** The issue of a merged flag, or ''. */
  readonly fault: string
  /** Returns a copy for an environment with the same settings, which shares the compiled rules. */
  withEnvironment(environment: string): CompiledFlag
}

/** The result of a flag that was evaluated because another flag refers to it. */
export interface ReferencedEvaluation {
  readonly flag: CompiledFlag
  readonly evaluation: Evaluation
}

/** The definition of a flag and additional information for the compiler. */
export interface FlagSource {
  readonly definition: FlagDefinition
  readonly version: string
  /** Returns the reason if an unreadable register makes the environment unusable, and '' otherwise. */
  explainUnusable(environment: string): string
  /** A problem that does not affect results, or ''. */
  readonly notice: string
}

/** Compiles a flag for one environment. `steps` is the result of `countStepsWithReferences`. Never throws. */
export function compileFlag(source: FlagSource, environment: string, resolver: Resolver, steps: number): CompiledFlag {
  const { definition, notice } = source
  const broken = source.explainUnusable(environment) || checkStepLimit(steps, storedStepsMax)
  const compilation = createCompilation(resolver, definition.key)
  const decision = broken === '' ? compileDecision(definition, environment, compilation) : undecidable(broken)
  const issues = [
    broken || checkStepLimit(steps),
    notice,
    ...compilation.faults.map(({ path, message }) => `${path} ${message}`),
  ]
  return new DecidedFlag(source, environment, decision, compilation, {
    steps,
    fault: issues.filter((issue) => issue !== '').join('; '),
  })
}

function undecidable(broken: string): Decision {
  const evaluationError = new EvaluationError(broken)
  const answer = () => {
    throw evaluationError
  }
  return { isOn: () => true, answer, constant: true, decisionTable: undefined }
}

const noFlags: readonly ReferencedEvaluation[] = []

const noRollouts: Compilation['exposing'] = []

type Findings = Pick<Compilation, 'changesOnSchedule' | 'changesAnytime' | 'asks' | 'asksFlags' | 'exposing'>

class DecidedFlag implements CompiledFlag {
  readonly key: string
  readonly namespace: string
  readonly environment: string
  readonly version: string
  readonly type: string
  readonly constant: boolean
  readonly changesOnSchedule: boolean
  readonly changesAnytime: boolean
  readonly recordsExposure: boolean
  readonly asksFlags: boolean
  readonly decisionTable: DecisionTable | undefined
  readonly steps: number
  readonly metadata: FlagDefinition['metadata']
  readonly isForPages: boolean
  readonly fault: string
  readonly #source: FlagSource
  readonly #decision: Decision
  readonly exposing: Compilation['exposing']
  /** True if it refers to other flags or segments. */
  readonly #asks: boolean
  /** The cached answer to other flags, with the number of its evaluation. */
  #asked: Evaluation | undefined
  #askedIn = 0

  constructor(
    source: FlagSource,
    environment: string,
    decision: Decision,
    { changesOnSchedule, changesAnytime, asks, asksFlags, exposing }: Findings,
    { steps, fault }: { readonly steps: number; readonly fault: string },
  ) {
    const { definition, version } = source
    this.#source = source
    this.key = definition.key
    this.namespace = definition.namespace
    this.environment = environment
    this.version = version
    this.type = definition.type
    this.constant = decision.constant
    this.changesOnSchedule = changesOnSchedule
    this.changesAnytime = changesAnytime
    this.recordsExposure = exposing.length > 0
    this.exposing = this.recordsExposure ? exposing : noRollouts
    this.asksFlags = asksFlags
    this.decisionTable = decision.decisionTable
    this.steps = Math.min(steps, evaluationStepsMax)
    this.metadata = definition.metadata
    this.isForPages = isAvailableToBrowsers(definition)
    this.fault = fault
    this.#decision = decision
    this.#asks = asks
  }

  evaluate(context: EvaluationContext, nowMs: number, decisions?: Decisions, trace?: Trace): Evaluation {
    if (!this.#asks && !decisions) {
      resetItemSteps()
      return this.#evaluator(context, nowMs, trace)
    }
    const outer = beginEvaluation(decisions)
    const evaluation = this.#evaluator(context, nowMs, trace)
    endEvaluation(outer, decisions)
    return evaluation
  }

  evaluateOnce(context: EvaluationContext, nowMs: number): Evaluation {
    const running = getEvaluationId()
    if (this.#asked === undefined || this.#askedIn !== running) {
      this.#asked = this.#evaluator(context, nowMs)
      this.#askedIn = running
      noteReferencedFlag(this, this.#asked)
    }
    return this.#asked
  }

  askedFlags(context: EvaluationContext, nowMs: number): readonly ReferencedEvaluation[] {
    if (!this.asksFlags) return noFlags
    const asked: ReferencedEvaluation[] = []
    const evaluate = () => this.evaluate(context, nowMs)
    collectReferencedFlags(evaluate, (flag, evaluation) => asked.push({ flag: flag as CompiledFlag, evaluation }))
    return asked
  }

  exposedSubject(context: EvaluationContext, nowMs: number): string {
    return JSON.stringify(
      this.exposing.map(({ subject, changesAnytime }) => (changesAnytime ? null : subject(context, nowMs))),
    )
  }

  withEnvironment(environment: string): CompiledFlag {
    const { changesOnSchedule, changesAnytime, asksFlags, exposing } = this
    const findings = { changesOnSchedule, changesAnytime, asks: this.#asks, asksFlags, exposing }
    return new DecidedFlag(this.#source, environment, this.#decision, findings, this)
  }

  isOn(nowMs: number): boolean {
    return this.#decision.isOn(nowMs)
  }

  #evaluator(context: EvaluationContext, nowMs: number, trace?: Trace): Evaluation {
    try {
      return this.#decision.answer(context, nowMs, trace)
    } catch (error) {
      const evaluation = failed(error)
      if (trace) trace.push({ kind: 'error', at: '', outcome: null, details: evaluation.errorDetails })
      return evaluation
    }
  }
}

/**
 * Converts errors to results: PARSE_ERROR for an invalid part of the flag, GENERAL for a failed expression or a context
 * that throws, as objects with getters can.
 */
function failed(error: unknown): Evaluation {
  const known = error instanceof EvaluationError
  return {
    value: undefined,
    variation: undefined,
    reason: 'ERROR',
    errorCode: known ? error.code : 'GENERAL',
    errorDetails: known ? error.details : 'cannot read the evaluation context',
  }
}
