import { partsToWeights } from '../../../evaluation/compile/vendors/parts.ts'
import type { Bucketing, Rollout, Serve, Weight } from '../../../evaluation/model/model.ts'
import { bucketsCount } from '../../../evaluation/model/names.ts'
import { toBasisPoints } from '../../../evaluation/model/values/percentage.ts'
import type { GoffRule } from './goff-document.ts'

/** The result of a rule, or the faulty property with a message. */
export type Served = { readonly serve: Serve } | { readonly within: string; readonly message: string }

/** True if the rule hashes subjects. */
export function isSplit({ percentage, progressiveRollout }: GoffRule): boolean {
  return Boolean(progressiveRollout) || Object.keys(percentage ?? {}).length > 0
}

/** `progressiveRollout` takes precedence over percentages, and these over a variation. */
export function translateServe(rule: GoffRule, bucketBy: string | undefined, toMs: (date: string) => number): Served {
  const bucketing: Bucketing = { algorithm: 'goff', ...(bucketBy === undefined ? {} : { bucketBy }) }
  if (rule.progressiveRollout) return translateProgressiveRollout(rule.progressiveRollout, bucketing, toMs)
  if (isSplit(rule)) return translateSplit(rule.percentage ?? {}, bucketing)
  if (typeof rule.variation === 'string') return { serve: { variation: rule.variation } }
  return { within: '', message: 'serves nothing: it has no variation, percentage or progressiveRollout' }
}

function translateSplit(percentage: Readonly<Record<string, number>>, bucketing: Bucketing): Served {
  const within = '.percentage'
  // GO Feature Flag sorts the names in descending order.
  const names = Object.keys(percentage).sort().reverse()
  const shares = names.map((variation) => ({ variation, parts: (percentage[variation] as number) * 100 }))
  if (shares.some(({ parts }) => parts < 0)) return { within, message: 'has a share below 0' }
  if (shares.some(({ parts }) => Math.abs(parts - Math.round(parts)) > 1e-6))
    return { within, message: 'has a share with more than two decimals, and a bucket here is 0.01 %' }
  const whole = shares.map(({ variation, parts }) => ({ variation, parts: Math.round(parts) }))
  const found = partsToWeights(whole)
  if (!found) return { within, message: 'must sum to more than 0 and to at most 100' }
  const { weights, parts } = found
  if (!sumsExactly(Object.values(percentage), parts))
    return {
      within,
      message: `sums to just less than ${parts / 100} in floating point, and GO Feature Flag divides by that`,
    }
  const buckets = parts === bucketsCount ? {} : { buckets: parts }
  return { serve: { rollout: { ...bucketing, ...buckets, weights } } }
}

/** With more than two numbers, GO Feature Flag adds them in random order, so rounding errors vary. */
function sumsExactly(shares: readonly number[], parts: number): boolean {
  return shares.length > 2 || Math.floor(shares.reduce((sum, share) => sum + share, 0) * 1_000) === parts * 10
}

function translateProgressiveRollout(
  { initial, end }: NonNullable<GoffRule['progressiveRollout']>,
  bucketing: Bucketing,
  toMs: (date: string) => number,
): Served {
  const within = '.progressiveRollout'
  const { variation: before, date: startsAt } = initial ?? {}
  const { variation: after, date: endsAt } = end ?? {}
  if (
    typeof before !== 'string' ||
    typeof after !== 'string' ||
    typeof startsAt !== 'string' ||
    typeof endsAt !== 'string'
  )
    return { within, message: 'must have a variation and a date in initial and in end' }
  if (toMs(endsAt) <= toMs(startsAt)) return { within, message: 'must end after it begins' }
  const from = initial?.percentage ?? 0
  const given = end?.percentage ?? 0
  const to = given === 0 || given > 100 ? 100 : given
  if (from < 0 || from > to) return { within, message: 'must not begin with a greater percentage than it ends with' }
  const weightsAt = (percentage: number): Weight[] => {
    const weight = toBasisPoints(percentage)
    return [
      { variation: after, weight },
      { variation: before, weight: bucketsCount - weight },
    ]
  }
  const rollout: Rollout = {
    ...bucketing,
    weights: weightsAt(0),
    schedule: [
      { at: startsAt, weights: weightsAt(from) },
      { at: endsAt, weights: weightsAt(to) },
    ],
    curve: 'linear',
  }
  return { serve: { rollout } }
}
