import type { Evaluation, EvaluationContext, Rollout } from '../../model/model.ts'
import type { Buckets } from '../compilation.ts'
import type { Allocation } from '../time/schedule.ts'

/** A range of buckets for one variation. It starts at the end of the previous range. */
export interface SplitRange {
  readonly variation: string
  /** The first bucket after the range: a whole number, also for weights with one decimal. */
  readonly end: number
  /** The value of `end` at the end of a linear ramp. Equal to `end` without a ramp. */
  readonly endAfter: number
}

/** How a rollout assigned the subject of a result with the reason SPLIT. Used to compare variations. */
export interface Split {
  /** Returns undefined if the context has no subject, or if the rollout is random for each evaluation. */
  subject(context: EvaluationContext, nowMs: number): string | undefined
  bucket(subject: string): number
  /** Identifies the hash function. Splits with the same text assign each subject to the same bucket. */
  readonly bucketing: string
  readonly ranges: readonly SplitRange[]
  /** Start and end of a linear ramp. Undefined while the weights are constant. */
  readonly ramp: { readonly fromMs: number; readonly toMs: number } | undefined
}

/** Stored separately, because evaluations are serialized as they are. */
const splits = new WeakMap<Evaluation, Split>()

/** Returns undefined except for rollouts of flags whose variations are compared. */
export function splitOf(evaluation: Evaluation): Split | undefined {
  return splits.get(evaluation)
}

interface ServedShare {
  readonly variation: string
  readonly evaluation: Evaluation | undefined
}

/** Records how a rollout assigns subjects, for `splitOf`. */
export function noteSplits(
  { algorithm = 'flags', bucketBy = 'targetingKey', salt, buckets: count, curve }: Rollout,
  flagKey: string,
  buckets: Buckets,
  allocations: readonly Allocation<ServedShare>[],
): void {
  const bucketing = JSON.stringify([algorithm, bucketBy, salt ?? flagKey, count])
  const subject: Split['subject'] = buckets.changesAnytime ? () => undefined : buckets.subject
  for (const [index, allocation] of allocations.entries()) {
    const next = curve === 'linear' && index > 0 ? allocations[index + 1] : undefined
    const ranges = allocation.shares.map(({ variation }, place) => {
      const end = Math.round(allocation.ends[place] as number)
      return { variation, end, endAfter: Math.round(next?.ends[place] ?? end) }
    })
    const ramp = next && { fromMs: allocation.fromMs, toMs: next.fromMs }
    const split: Split = { subject, bucket: (text) => Math.floor(buckets.bucket(text)), bucketing, ranges, ramp }
    for (const { evaluation } of allocation.shares) if (evaluation) splits.set(evaluation, split)
  }
}
