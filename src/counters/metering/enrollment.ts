import { type Assignment, findAssignment } from '../../evaluation/compile/serve/split.ts'
import type { EvaluationContext, Reason } from '../../evaluation/model/model.ts'
import type { CompiledFlag } from '../../evaluation/ruleset/ruleset.ts'
import type { ResultCounts } from './buffered-counts.ts'
import type { EvaluationEvents } from './evaluation-events.ts'
import { identifyVisitor, mayCount, type ReporterTrust, type Visitor } from './page-subjects.ts'

export interface CountedEvaluation {
  readonly variation?: string | undefined
  readonly reason: Reason
  readonly errorCode?: string | undefined
}

/** Client, context and time of an evaluation. */
export interface EvaluationRequest {
  readonly context: EvaluationContext
  /** Wall clock. */
  readonly nowMs: number
  /** The header with the name of the key, from `buildClientLabel`. Shows which clients still use a flag. */
  readonly userAgent?: string | undefined
  /** True if the request evaluates all flags, so that each counts on its own. */
  readonly isBulk?: boolean
  /** Weight of the evaluation in experiments, guards and bandits. undefined means full weight. */
  readonly trust?: ReporterTrust | undefined
}

/** Records that a subject has received a variation that experiments, guards or bandits compare. */
export type Expose = (flag: CompiledFlag, assignment: Assignment, nowMs: number, visitor: Visitor | undefined) => void

/** What a thread does with its evaluations apart from counting them. */
export interface Enrollment {
  /** Exports an evaluation as an event. Also records an exposure if the variations of the flag are compared. */
  enroll(flag: CompiledFlag, evaluation: CountedEvaluation, request: EvaluationRequest): void
  /** Exports evaluations of many flags that record no exposures. `numbers` are indexes into the results of `counts`. */
  enrollAll(counts: ResultCounts, numbers: Int32Array, request: EvaluationRequest): void
}

export function createEnrollment(expose: Expose, events: EvaluationEvents | undefined): Enrollment {
  function recordExposure(flag: CompiledFlag, evaluation: CountedEvaluation, request: EvaluationRequest): void {
    const { context, nowMs, trust } = request
    if (!mayCount(trust, flag.environment)) return
    // A response with a cast or a default is a copy of the evaluation, which no rollout knows.
    const assignment =
      findAssignment(evaluation, context, nowMs) ?? findAssignment(flag.evaluate(context, nowMs), context, nowMs)
    if (assignment) expose(flag, assignment, nowMs, identifyVisitor(trust, context))
  }

  function exportEvent(flag: CompiledFlag, evaluation: CountedEvaluation, { context, nowMs }: EvaluationRequest): void {
    const { namespace, environment, key, version } = flag
    const { variation, reason, errorCode } = evaluation
    const subject = context.targetingKey
    events?.evaluated({ namespace, environment, key, version, variation, reason, errorCode, subject, nowMs })
  }

  return {
    enroll(flag, evaluation, request) {
      if (flag.recordsExposure && evaluation.reason === 'SPLIT') recordExposure(flag, evaluation, request)
      if (events) exportEvent(flag, evaluation, request)
    },

    enrollAll({ answers }, numbers, request) {
      if (!events) return
      for (const number of numbers) {
        const result = answers[number]
        if (result) exportEvent(result.flag, result.evaluation, request)
      }
    },
  }
}
