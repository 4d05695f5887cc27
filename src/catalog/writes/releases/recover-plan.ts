import { matchReleaseCommand } from '../../../authoring/releases/match-release-command.ts'
import { findRelease, percentageOf } from '../../../authoring/releases/plan.ts'
import type { FlagDefinition, Rollout } from '../../../evaluation/model/model.ts'
import { rolloutIn, servedIn } from '../../../evaluation/model/served.ts'
import type { PendingWrite } from '../pending-write.ts'
import { searchedEntriesMax } from './find-served-until.ts'

/**
 * Up to 0.5.0, `release` without a guard stored only a schedule, which looks like dates that a person chose. The audit
 * log tells them apart. Returns the rollout with its plan if it is such a release.
 */
export function recoverPlan(log: PendingWrite['log'], flag: FlagDefinition, environment: string): Rollout | undefined {
  const rollout = rolloutIn(flag, environment)
  if (!rollout?.schedule || rollout.release || findRelease(rollout)) return undefined
  // `release` wrote whole seconds in this form, so other schedules need no search.
  if (!rollout.schedule.some(({ at }) => at.endsWith('.000Z'))) return undefined
  for (const entry of log.history(flag.namespace, 'flag', flag.key, searchedEntriesMax)) {
    const after = entry.after as FlagDefinition | null
    const started = after && rolloutIn(after, environment)
    const release = started && matchReleaseCommand(started, Date.parse(entry.at))
    if (!release || !rollout.schedule.some(({ at }) => at === release.dates?.at(-1))) continue
    // `rollout --at` adds one date and leaves the present as it is.
    const before = log.definitionBefore(entry) as FlagDefinition | null
    const served = (version: FlagDefinition) => servedIn(version, environment, Date.parse(entry.at))
    const addsSeveral =
      (started.schedule?.length ?? 0) > (rolloutIn(before ?? after, environment)?.schedule?.length ?? 0) + 1
    const share = (version: FlagDefinition) =>
      served(version).enabled && percentageOf(served(version).weights, release.variation)
    if (before && served(after).enabled && (addsSeveral || share(before) !== share(after)))
      return { ...rollout, release }
  }
  return undefined
}
