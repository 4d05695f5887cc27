import type { Now } from '../../../base/clock.ts'
import { type Cell, clientReason, missingReason } from '../../../counters/evaluations/cells.ts'
import type { TakeCount } from './read-counts.ts'
import type { Usage } from './usage.ts'

const dayMs = 86_400_000

/** Returns the evaluations of each environment of a namespace since yesterday. Omits those without any. */
export function* readEnvironmentUsage(
  usage: Usage,
  now: Now,
  namespace: string,
): Generator<undefined, ReadonlyMap<string, number>> {
  const counts = new Map<string, number>()
  const takers = new Map<string, TakeCount>()
  function selectCell({ namespace: own, environment, reason }: Cell): TakeCount | undefined {
    if (own !== namespace || reason === clientReason || reason === missingReason) return undefined
    const take = takers.get(environment) ?? ((count) => counts.set(environment, (counts.get(environment) ?? 0) + count))
    takers.set(environment, take)
    return take
  }
  // Whole days are the fewest counts to read.
  const never = Number.POSITIVE_INFINITY
  yield* usage.read(now, {
    fromMs: now.wallMs - dayMs,
    toMs: never,
    hoursFromMs: never,
    minutesFromMs: never,
    selectCell,
  })
  return counts
}
