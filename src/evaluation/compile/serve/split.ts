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

/** The weights of a rollout at one time. Plain data, so that worker threads can pass it on. */
export interface Weights {
  /** Identifies the hash function. Splits with the same text assign each subject to the same bucket. */
  readonly bucketing: string
  readonly ranges: readonly SplitRange[]
  /** Start and end of a linear ramp. Undefined while the weights are constant. */
  readonly ramp: { readonly fromMs: number; readonly toMs: number } | undefined
}

/** How a rollout assigns the subjects of a result with the reason SPLIT. */
interface Split {
  readonly weights: Weights
  /** Returns undefined if the context has no subject, or if the rollout is random for each evaluation. */
  subject(context: EvaluationContext, nowMs: number): string | undefined
  bucket(subject: string): number
}

/** The variation that a rollout has given to a subject. Used to compare variations. */
export interface Assignment {
  readonly variation: string
  readonly weights: Weights
  readonly subject: string
  readonly bucket: number
}

/** Stored separately, because evaluations are serialized as they are. */
const splits = new WeakMap<object, Split>()

/** Returns the subject's assignment, or undefined unless it comes from a rollout whose variations are compared. */
export function findAssignment(
  evaluation: Partial<Pick<Evaluation, 'variation'>>,
  context: EvaluationContext,
  nowMs: number,
): Assignment | undefined {
  const split = splits.get(evaluation)
  const subject = split?.subject(context, nowMs)
  if (!split || subject === undefined) return undefined
  return { variation: evaluation.variation ?? '', weights: split.weights, subject, bucket: split.bucket(subject) }
}

interface ServedShare {
  readonly variation: string
  readonly evaluation: Evaluation | undefined
}

/** Records how a rollout assigns subjects, for `findAssignment`. */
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
    const split: Split = {
      weights: { bucketing, ranges, ramp },
      subject,
      bucket: (text) => Math.floor(buckets.bucket(text)),
    }
    for (const { evaluation } of allocation.shares) if (evaluation) splits.set(evaluation, split)
  }
}
