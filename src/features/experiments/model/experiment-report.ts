import type { OutcomeEvent } from '../../../evaluation/model/model.ts'

export interface Interval {
  readonly low: number
  readonly high: number
}

export interface VariationReport {
  readonly variation: string
  /**
   * Subjects whose first evaluation returned this variation, and whose bucket still has it. For a large experiment,
   * only those in the sample.
   */
  readonly subjects: number
  /** Subjects with the event. */
  readonly outcomes: number
  /** The share of subjects with the event (`conversion`), or the mean of the subjects' totals. */
  readonly estimate: number
  /** The confidence interval of the share, valid at any time. Only for `conversion`. */
  readonly interval?: Interval
  /** The difference to the control. Absent for the control, and if there are too few subjects. */
  readonly difference?: Interval & { readonly estimate: number; readonly p: number }
  /**
   * The difference relative to the control's rate. Only for `conversion`, and if both variations have enough subjects
   * with the event.
   */
  readonly lift?: Interval & { readonly estimate: number }
  /** Subjects whose total exceeded the event's cap, and counts as the cap. */
  readonly capped?: number
}

export interface EventReport extends OutcomeEvent {
  readonly variations: readonly VariationReport[]
}

export interface ExperimentReport {
  readonly key: string
  readonly environment: string
  readonly control: string
  /** All served subjects. An estimate if the sample is full. */
  readonly subjects: number
  /** Present if the sample is full: the variations then count one in this many subjects. */
  readonly sampledOneIn?: number
  /** Time of the first evaluation. */
  readonly since?: string
  /** The first event decides. The results of the others are not corrected for multiple comparisons. */
  readonly events: readonly EventReport[]
  /** Compares the numbers of subjects with the weights. After a mismatch, no other result is reliable. */
  readonly sampleRatio: { readonly p: number; readonly mismatch: boolean }
  /** The share of subjects with several variations despite constant weights. They count for the first one. */
  readonly switched: number
  /** The result as a sentence. */
  readonly verdict: string
}
