import type { Reason } from '../../evaluation/model/model.ts'

interface SingleEvent {
  readonly namespace: string
  readonly environment: string
  readonly subject: string | undefined
  /** Wall clock. */
  readonly nowMs: number
}

/** Receives each evaluation and each outcome, for analysis tools. */
export interface EvaluationEvents {
  evaluated(
    event: SingleEvent & {
      readonly key: string
      readonly version: string
      readonly variation: string | undefined
      readonly reason: Reason
      readonly errorCode: string | undefined
    },
  ): void
  tracked(event: SingleEvent & { readonly event: string; readonly value: number | undefined }): void
}
