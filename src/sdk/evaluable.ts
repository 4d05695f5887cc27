import { serversOnly } from '../evaluation/model/available-to.ts'
import type { Evaluation, EvaluationContext, FlagDefinition } from '../evaluation/model/model.ts'

interface AskedResult {
  readonly flag: Pick<Evaluable, 'recordsExposure' | 'exposedSubject' | 'version'> & { readonly key: string }
  readonly evaluation: Evaluation
}

/** The part of `CompiledFlag` that a client uses. */
export interface Evaluable {
  readonly version: string
  readonly metadata: FlagDefinition['metadata']
  readonly recordsExposure: boolean
  /** Identifies the subjects of rollouts that record exposures. */
  exposedSubject(context: EvaluationContext, nowMs: number): string
  /** Returns the flags that an evaluation also evaluates. */
  askedFlags(context: EvaluationContext, nowMs: number): readonly AskedResult[]
  /** False for flags for servers only. */
  readonly isForPages: boolean
  /** `forced` marks the variation of an override. */
  evaluate(context: EvaluationContext, nowMs: number): Evaluation & { readonly forced?: true }
}

/** Returns a flag that has the same result for every context. */
export function createConstantFlag(
  evaluation: Evaluation,
  version = '',
  metadata?: FlagDefinition['metadata'],
): Evaluable {
  const isForPages = metadata?.availableTo !== serversOnly
  return {
    version,
    metadata,
    recordsExposure: false,
    exposedSubject: () => '',
    askedFlags: () => [],
    isForPages,
    evaluate: () => evaluation,
  }
}

/** Identifies a subject and flag version. After a change such as a new step, nodes may need the exposure again. */
export function toExposureKey(
  flag: Omit<AskedResult['flag'], 'key'>,
  context: EvaluationContext,
  nowMs: number,
): string {
  const subject = flag.exposedSubject(context, nowMs)
  return subject && `${flag.version} ${subject}`
}
