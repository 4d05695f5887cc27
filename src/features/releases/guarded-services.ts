import type { Experiments } from '../experiments/index.ts'

/** Each refresh reads all usage counters. */
const refreshEveryMs = 15_000

/** Knows which services evaluate the flags whose guards only get events from other users. */
export function watchGuardedServices({ outcomes, comparisons }: Pick<Experiments, 'outcomes' | 'comparisons'>) {
  let services: ReadonlyMap<string, readonly string[]> = new Map()
  let refreshedMs = 0
  return {
    listServices: (id: string) => services.get(id),
    async refreshServices(nowMs: number): Promise<void> {
      const suspects = outcomes
        .inForce()
        .guarded.filter(
          ({ flag, environment }) => outcomes.tracker.unmatchedEvents(flag, environment, nowMs).length > 0,
        )
      const isFresh = Math.abs(nowMs - refreshedMs) < refreshEveryMs
      if (suspects.every(({ id }) => isFresh && services.has(id))) return
      refreshedMs = nowMs
      services = await comparisons.findServices(suspects)
    },
  }
}
