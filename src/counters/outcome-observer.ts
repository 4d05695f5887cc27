import type { Steps } from '../base/pauses/steps.ts'
import type { Assignment } from '../evaluation/compile/serve/split.ts'
import type { EvaluationContext } from '../evaluation/model/model.ts'
import type { CompiledFlag } from '../evaluation/ruleset/ruleset.ts'

/** Receives the variations that rollouts assign, and the later events of the same subjects, from all APIs. */
export interface OutcomeObserver {
  /** Takes what a rollout of a flag with `recordsExposure` has assigned. Runs on the fast path. */
  served(flag: CompiledFlag, assignment: Assignment, nowMs: number, trust?: Trust): void
  /** Counts one request's outcomes, which share a namespace and an environment. Returns a result for each. */
  track(batch: readonly (TrackedOutcome & Trust)[], nowMs: number): Steps<Tracked[]>
  /** Returns the maximum evaluation steps for tracking an outcome, which count towards a request's limit. */
  countSteps(outcome: Omit<TrackedOutcome, 'context'>): number
}

/** An event of a subject. */
export interface TrackedOutcome {
  /** The name of the API key that reported it. */
  readonly service?: string | undefined
  readonly namespace: string
  readonly environment: string
  readonly event: string
  readonly context: EvaluationContext
  /** True if the client has omitted attributes with which it evaluated, so that rules can give another result here. */
  readonly isPartial?: boolean
  /** The value for events of the kind `value`. Finite. */
  readonly value?: number
  /** The result of a client that evaluates flags locally. Also records the evaluation. */
  readonly exposure?: { readonly flag: string; readonly variation: string }
}

/** The result of tracking an outcome. */
export type Tracked =
  | 'taken'
  /** No active comparison in this environment has this event. */
  | 'unknownEvent'
  /** No rollout assigned the subject: the context has no subject, or a rule or the switch decided. */
  | 'notSplit'

/** The trustworthiness of a reporter. */
export interface Trust {
  /**
   * False if the subject counts in experiments, which people review, but not in guards and bandits, which change flags.
   * Default: true.
   */
  readonly decides?: boolean
}
