import type { Release, Rollout } from '../../evaluation/model/model.ts'
import { areGrowing, listPercentages } from './plan.ts'

const minuteMs = 60_000
/** How far the clock of the `release` command may be from the time of its write. */
const toleranceMs = 10_000

/**
 * Returns the plan of a rollout that looks like the work of `release` up to 0.5.0: growing steps at whole seconds, in
 * equal intervals from the time of the write.
 */
export function matchReleaseCommand(
  { weights, schedule = [], curve }: Rollout,
  writtenMs: number,
): Release | undefined {
  const dates = schedule.map(({ at }) => at)
  const [firstMs, secondMs] = dates.map(Date.parse)
  if (firstMs === undefined || weights.length !== 2 || curve) return undefined
  const everyMs = secondMs ? secondMs - firstMs : Math.round((firstMs - writtenMs) / minuteMs) * minuteMs
  const isEven = dates.every((date, index) => date.endsWith('.000Z') && Date.parse(date) === firstMs + index * everyMs)
  if (!isEven || everyMs < minuteMs || Math.abs(firstMs - everyMs - writtenMs) > toleranceMs) return undefined
  return weights
    .map(({ variation }) => ({
      variation,
      percentages: listPercentages({ weights, schedule }, variation),
      everyMs,
      dates,
    }))
    .find(({ percentages }) => areGrowing(percentages))
}
