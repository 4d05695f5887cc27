import { findRelease, isSameStep, splitSchedule, sumPercentage } from '../../../authoring/releases/plan.ts'
import { stampToWallMs } from '../../../base/register.ts'
import { isOnAt } from '../../../evaluation/compile/time/schedule.ts'
import { getEffectiveSettings, listFlagEnvironments } from '../../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, Release, Rollout } from '../../../evaluation/model/model.ts'
import { findDefaultRollout, resolveWeights } from '../../../evaluation/model/served.ts'
import { sameJson } from '../../../evaluation/model/values/same-json.ts'
import type { PendingWrite } from '../pending-write.ts'
import { findIntent } from '../stops/intent.ts'

/** Beyond this many changes of a flag, a release that comes back starts over at the weights that it was stored with. */
const searchedEntriesMax = 100

/** Returns until when users were served the clock-driven release that `after` has in an environment. */
export function findServedUntil(
  { log, nowMs, options }: PendingWrite,
  before: FlagDefinition | undefined,
  after: FlagDefinition,
  environment: string,
  rollout: Rollout,
): number {
  const release = findRelease(rollout) as Release
  const steps = splitSchedule(rollout, release).own.filter((step) =>
    rollout.schedule?.some((one) => isSameStep(one, step)),
  )
  const [first, last] = [steps[0], steps.at(-1)]
  if (!first || !last) return nowMs
  const isStored = before && sameJson(findDefaultRollout(before, environment)?.release, rollout.release)
  if (release.suspendedAt && isStored) return nowMs

  /** Returns the last time up to `atMs` at which a version of the flag served these steps. */
  const findEnd = (flag: FlagDefinition | null | undefined, atMs: number, name = environment) => {
    if (!flag || !findDefaultRollout(flag, name)?.schedule?.some((step) => isSameStep(step, last))) return undefined
    const settings = getEffectiveSettings(flag, name)
    if (isOnAt(settings, atMs)) return atMs
    return settings.switchSchedule
      .map(({ at }) => Date.parse(at))
      .findLast((ms) => ms <= atMs && isOnAt(settings, ms - 1))
  }
  const served =
    findEnd(before, nowMs) ??
    Iterator.from(log.history(after.namespace, 'flag', after.key, searchedEntriesMax))
      .map((entry) => findEnd(log.definitionBefore(entry) as FlagDefinition | null, Date.parse(entry.at)))
      .find((endMs) => endMs !== undefined)
  const firstMs = Date.parse(first.at)
  // Handwritten dates apply as they are, but `release` gives its first step a whole interval.
  const startMs = release.everyMs && firstMs <= nowMs ? firstMs - release.everyMs : nowMs
  const { undoes, returnsTo } = findIntent(options, after)
  if (served !== undefined) {
    const share = (flag: FlagDefinition, atMs: number) =>
      sumPercentage(
        resolveWeights(getEffectiveSettings(flag, environment).targeting.fallthrough, atMs),
        release.variation,
      )
    // If someone has reduced the share since, only an undo asks for the steps that the clock took back then.
    const isReduced = before && !undoes && share(before, nowMs) < share(after, served)
    return isReduced ? Math.min(served, returnsTo ? stampToWallMs(returnsTo) : startMs) : served
  }
  // A copy of another environment joins its release.
  if (before && listFlagEnvironments(before).some((name) => findEnd(before, nowMs, name) === nowMs)) return nowMs
  // Restoring a backup moves the steps without an entry in the log.
  return returnsTo ? Math.min(startMs, stampToWallMs(returnsTo)) : startMs
}
