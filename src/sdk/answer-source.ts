import { serversOnly } from '../evaluation/model/available-to.ts'
import type { Evaluation, EvaluationContext, FlagDefinition, SegmentDefinition } from '../evaluation/model/model.ts'
import type { Listeners } from './listeners.ts'
import type { ClientEvents, ClientStatus } from './reports/client-events.ts'
import type { Reporter } from './reports/reporter.ts'

interface AskedAnswer {
  readonly flag: Pick<Answering, 'recordsExposure' | 'exposedSubject'> & { readonly key: string }
  readonly evaluation: Evaluation
}

/** The part of `CompiledFlag` that a client uses. */
export interface Answering {
  readonly version: string
  readonly metadata: FlagDefinition['metadata']
  readonly recordsExposure: boolean
  /** Identifies the subjects of rollouts that record exposures. */
  exposedSubject(context: EvaluationContext, nowMs: number): string
  /** Returns the flags that an evaluation also evaluates. */
  askedFlags(context: EvaluationContext, nowMs: number): readonly AskedAnswer[]
  /** False for flags for servers only. */
  readonly isForPages: boolean
  /** `forced` marks the variation of an override. */
  evaluate(context: EvaluationContext, nowMs: number): Evaluation & { readonly forced?: true }
}

/** Returns a flag that has the same answer for every context. */
export function answering(evaluation: Evaluation, version = '', metadata?: FlagDefinition['metadata']): Answering {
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

/** The source of a client's answers. */
export interface AnswerSource {
  readonly listeners: Listeners<ClientEvents>
  readonly status: ClientStatus
  readonly namespace: string
  readonly environment: string
  /** Reports evaluations to a node, if enabled. */
  readonly reporter?: Reporter | undefined
  /** Reports an event that the source can never send. */
  refuseEvent?(event: string): void
  /** True if there is a ruleset or a snapshot to answer from. */
  readonly hasRuleset: boolean
  find(key: string): Answering | undefined
  /** Returns the flags and segments with their rules. Missing if a node evaluates them. */
  definitions?(): {
    readonly flags: readonly FlagDefinition[]
    readonly segments?: readonly SegmentDefinition[] | undefined
  }
  /** Sorted. */
  keys(): string[]
  /** The wall clock for schedules. */
  nowMs(): number
  /** Requests changes from a node. */
  refresh(): Promise<void>
  /** Sends pending reports. */
  flush(): Promise<void>
  close(): Promise<void>
}
