import { formatInstant } from '../../evaluation/compile/time/instant.ts'
import type { FlagDefinition, Release, Rollout, ScheduleStep } from '../../evaluation/model/model.ts'
import { listPendingSteps } from '../../evaluation/model/pending-steps.ts'
import { findDefaultRollout, resolveDefaultResult, resolveWeights } from '../../evaluation/model/served.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { findRelease, isSameStep, listPlannedSteps, splitSchedule, sumPercentage, withoutClock } from './plan.ts'

/**
 * The states of a release. They follow from its rollout and its flag's switch.
 *
 * | From | Event | To | Transition |
 * |---|---|---|---|
 * | any | `release`, `release --resume` | running | `planRelease` |
 * | running | a step is due, or `release --next` | running, finished | the schedule, or `createNextStepPatch` |
 * | running | nobody is served the rollout, or its guard is blind | suspended | `suspend` |
 * | running | a backup is restored | suspended, then running | `suspendMissedRelease`, `resume` |
 * | any | the flag goes on, or a write brings the steps back | running | `resume` |
 * | running, suspended | a person, a guard or an alert fixes the percentage | paused | `createPausePatch` |
 * | running, suspended | a guard, an alert or `off --hold` turns the flag off | stopped | `withoutPendingSteps` |
 */
export type ReleaseState =
  | 'running' // The next step follows by the clock, or once it has its evidence.
  | 'suspended' // Its clock stands still until the cause is gone.
  | 'paused' // The steps are canceled. Users keep their variation.
  | 'stopped' // The steps are canceled, and the flag is off.
  | 'finished'

/** Returns undefined if the environment has no release. */
export function releaseState(flag: FlagDefinition, environment: string, nowMs: number): ReleaseState | undefined {
  const rollout = findDefaultRollout(flag, environment)
  const release = findRelease(rollout)
  if (!rollout || !release) return undefined
  const { enabled } = resolveDefaultResult(flag, environment, nowMs)
  if (hasStepsLeft(rollout, nowMs)) return enabled && !isSuspended(release, nowMs) ? 'running' : 'suspended'
  if (isFinished(advanceRollout(rollout, nowMs), release)) return 'finished'
  return enabled ? 'paused' : 'stopped'
}

export function isSuspended({ suspendedAt = '' }: Release, nowMs: number): boolean {
  return Date.parse(suspendedAt) <= nowMs
}

export function hasStepsLeft(rollout: Rollout, nowMs: number): boolean {
  return listPendingSteps(rollout, nowMs).length > 0 || rollout.release?.suspendedAt !== undefined
}

export function isFinished({ weights }: Rollout, { variation, percentages }: Release): boolean {
  return sumPercentage(weights, variation) >= Math.max(...percentages)
}

/** Takes the release's steps after `offMs` out of the schedule, so that no client can run them. */
export function suspend(rollout: Rollout, release: Release, offMs: number): Rollout {
  const later = splitSchedule(rollout, release).own.filter(({ at }) => Date.parse(at) > offMs)
  if (later.length === 0) return rollout
  const isLater = (step: ScheduleStep) => later.some((one) => isSameStep(one, step))
  // Steps that a person has deleted or moved must not come back.
  const deleted = listPlannedSteps(rollout, release)
    .filter((step) => Date.parse(step.at) > offMs && !isLater(step))
    .map(({ weights }) => sumPercentage(weights, release.variation))
  const isKept = (index: number) => !deleted.includes(release.percentages[index] as number)
  const suspended = {
    ...release,
    percentages: release.percentages.filter((_, index) => isKept(index)),
    dates: release.dates?.filter((_, index) => isKept(index + 1)),
    suspendedAt: formatInstant(offMs),
  }
  return withSchedule(
    { ...rollout, release: suspended },
    rollout.schedule?.filter((step) => !isLater(step)),
  )
}

/** Continues from the progress of `servedUntilMs`. The remaining steps move by the time that has passed since. */
export function resume(rollout: Rollout, release: Release, servedUntilMs: number, nowMs: number): Rollout {
  const { suspendedAt, delayMs = 0 } = release
  const stoppedMs = Math.min(nowMs, servedUntilMs, suspendedAt ? Date.parse(suspendedAt) : nowMs)
  const { own, fixed } = splitSchedule(rollout, release)
  const remaining = own.filter(({ at }) => Date.parse(at) > stoppedMs)
  // Steps begin at whole seconds, which people can read.
  const shiftMs = Math.ceil((nowMs - stoppedMs) / 1_000) * 1_000
  if (!suspendedAt && (remaining.length === 0 || shiftMs === 0)) return rollout

  const moved = remaining.flatMap(({ at, weights }) => {
    const atMs = Date.parse(at)
    // A step that moved past a person's date would overrule it.
    const overtakes = fixed.some((step) => Date.parse(step.at) >= atMs && Date.parse(step.at) <= atMs + shiftMs)
    return overtakes ? [] : { at: formatInstant(atMs + shiftMs), weights }
  })
  const kept = fixed.filter(({ at }) => Date.parse(at) > stoppedMs)
  return withSchedule(
    { ...advanceRollout(rollout, stoppedMs), release: { ...withoutClock(release), delayMs: delayMs + shiftMs } },
    [...kept, ...moved].sort((a, b) => Date.parse(a.at) - Date.parse(b.at)),
  )
}

/** True if `after` only cancels steps that would give `variation` to more users, and changes nobody's variation. */
export function isPause(before: Rollout, after: Rollout, variation: string, nowMs: number): boolean {
  const weights = resolveWeights({ rollout: before }, nowMs)
  const reachesMore = (step: Pick<ScheduleStep, 'weights'>) =>
    sumPercentage(step.weights, variation) > sumPercentage(weights, variation)
  const { schedule: _s, curve: _c, waitingSteps: _w, ...settings } = before
  return (
    hasStepsLeft(before, nowMs) &&
    !hasStepsLeft(after, nowMs) &&
    listPendingSteps(before, nowMs).every(reachesMore) &&
    sameJson({ ...settings, weights, release: after.release }, after)
  )
}

/** Returns the rollout as of a given time, with the weights that apply then and only the later steps. */
export function advanceRollout(rollout: Rollout, atMs: number): Rollout {
  const later = rollout.schedule?.filter(({ at }) => Date.parse(at) > atMs)
  return withSchedule({ ...rollout, weights: resolveWeights({ rollout }, atMs) }, later)
}

function withSchedule({ schedule: _, ...rollout }: Rollout, schedule: readonly ScheduleStep[] = []): Rollout {
  return schedule.length > 0 ? { ...rollout, schedule } : rollout
}
