import { formatInstant } from '../../evaluation/compile/time/instant.ts'
import {
  defaultEnvironment,
  getEffectiveSettings,
  listOverridingEnvironments,
} from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, Release, Rollout } from '../../evaluation/model/model.ts'
import { findDefaultRollout } from '../../evaluation/model/served.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { withoutUndefined } from '../../evaluation/model/values/well-formed.ts'
import { withEnvironmentSettings } from '../edits/with-settings.ts'
import { findRelease, isEarlierAttempt, isSamePlan, splitSchedule, sumPercentage, withoutClock } from './plan.ts'
import { advanceRollout, hasStepsLeft, isFinished } from './states.ts'

// Files hold plans. The weights that a release or a bandit has reached are state, which a file does not change.

/** Replaces the default rollouts that a flag defines. Returns the same object if none changes. */
export function mapRollouts(
  flag: FlagDefinition,
  map: (rollout: Rollout, environment: string) => Rollout,
): FlagDefinition {
  return [defaultEnvironment, ...listOverridingEnvironments(flag, 'fallthrough')].reduce((result, name) => {
    const former = findDefaultRollout(flag, name)
    const rollout = former && map(former, name)
    return rollout && rollout !== former ? withEnvironmentSettings(result, name, { fallthrough: { rollout } }) : result
  }, flag)
}

/** Gives a file's flag the stored progress of each release and bandit whose plan is unchanged. */
export function keepProgress(
  flag: FlagDefinition,
  stored: FlagDefinition,
  { restarts = false, nowMs = 0 } = {},
): FlagDefinition {
  return mapRollouts(flag, (sent, environment) => {
    const current = takeMetricGuards(findDefaultRollout(stored, environment), sent)
    if (!current) return sent
    if (sent.bandit) return sameJson(withoutProgress(sent), withoutProgress(current)) ? current : sent
    if (sent.release?.asOf) return isSameRollout(sent, current) && !sent.schedule ? current : sent
    if (isSameRollout(sent, current) && !current.release?.suspendedAt && !sent.release?.suspendedAt) return current
    if (current.release && sameJson(sent, advanceRollout(current, nowMs))) return current
    if (restarts && !hasStepsLeft(current, 0)) return sent
    if (isOtherAttempt(sent, current) && skipsSteps(sent, current, nowMs)) return current
    const release = findRelease(current)
    // A file from 0.5.0 has only the schedule, which `followsPlan` compares with the stored plan.
    const plan = findRelease(sent) ?? (release && withoutClock(release))
    if (!plan || !release || !followsPlan(sent, plan)) return sent
    if (!isSamePlan(plan, release) && !isEarlierAttempt(plan, release)) return sent
    const findSettings = (rollout: Rollout, own: Release) => [
      listVariations(rollout),
      splitSchedule(rollout, own).fixed,
    ]
    if (!sameJson(findSettings(sent, plan), findSettings(current, release))) return sent
    const { weights, schedule, waitingSteps } = current
    return withoutUndefined({
      ...sent,
      weights,
      schedule,
      waitingSteps: waitingSteps && sent.waitingSteps,
      release: current.release,
    })
  })
}

/** A file can correct the conditions of a paused or stopped release, which then resumes with them. */
function takeMetricGuards(stored: Rollout | undefined, sent: Rollout): Rollout | undefined {
  const { stopIf } = findRelease(sent) ?? {}
  return stopIf && stored?.release?.stopIf ? { ...stored, release: { ...stored.release, stopIf } } : stored
}

/** True if `sent` has the progress of a release that got further than the unfinished one in `current`. */
export function skipsSteps(sent: Rollout, current: Rollout, nowMs: number): boolean {
  const [other, release] = [findRelease(sent), findRelease(current)]
  if (!other || other.variation !== release?.variation) return false
  const sentShare = sumPercentage(sent.weights, release.variation)
  const share = sumPercentage(advanceRollout(current, nowMs).weights, release.variation)
  // A first step is part of a plan, and a percentage between steps was set by a person.
  return (
    sentShare > share && other.percentages.indexOf(sentShare) > 0 && release.percentages.slice(0, -1).includes(share)
  )
}

/** Waiting steps have no dates to tell attempts apart, but one that has ended has moved its plan to `release`. */
export function isOtherAttempt(sent: Rollout, current: Rollout): boolean {
  const isEnded = sent.release !== undefined && !sent.release.dates && !sent.waitingSteps
  return !isSamePlan(findRelease(sent), findRelease(current)) || (isEnded && current.waitingSteps !== undefined)
}

function isSameRollout(one: Rollout, other: Rollout): boolean {
  return sameJson({ ...one, release: other.release }, other)
}

/** Leaves out what a bandit or a running release changes by itself. */
export function withoutProgress(rollout: Rollout): object {
  if (rollout.bandit) return { ...rollout, weights: listVariations(rollout) }
  const release = findRelease(rollout)
  return release && followsPlan(rollout, release) ? describePlan(rollout, release) : rollout
}

/** Returns what `withoutProgress` returned while a finished release was running. */
export function describeFinishedPlan(rollout: Rollout | undefined): object | undefined {
  const release = findRelease(rollout)
  return rollout && release && isFinished(rollout, release) ? describePlan(rollout, release) : undefined
}

/** Like `describeFinishedPlan`, for a paused or stopped release of which `sent` only changes the metric guards. */
export function describeHaltedPlan(stored: Rollout | undefined, sent: Rollout | undefined): object | undefined {
  if (!stored?.release || !sent || !sameJson(takeMetricGuards(stored, sent), sent)) return undefined
  return describePlan(stored, stored.release)
}

function describePlan(rollout: Rollout, release: Release): object {
  const { waitingSteps: _, ...settings } = rollout
  const schedule = splitSchedule(rollout, release).fixed
  return { ...settings, weights: listVariations(rollout), schedule, release: withoutClock(release) }
}

/** True if a rollout is at a step of its plan, and has all later ones. Anything else is a person's decision. */
function followsPlan(rollout: Rollout, release: Release): boolean {
  const percentage = sumPercentage(rollout.weights, release.variation)
  const { percentages } = release
  if (rollout.waitingSteps)
    return percentages.slice(0, -1).includes(percentage) || percentage < Math.min(...percentages)
  const { length } = splitSchedule(rollout, release).own
  return length > 0 && percentages.at(-1 - length) === percentage
}

function listVariations({ weights }: Rollout): readonly string[] {
  return weights.map(({ variation }) => variation)
}

/** Removes the times of release steps, which depend on when a write runs. The result is only for comparisons. */
export function withoutStepTimes(flag: FlagDefinition): FlagDefinition {
  return mapRollouts(flag, (rollout) => {
    const release = findRelease(rollout)
    if (release?.endedAt) return { ...rollout, release: withoutClock(release) }
    if (!release?.dates) return rollout
    const { own, fixed } = splitSchedule(rollout, release)
    return { ...rollout, weights: (own.at(-1) ?? rollout).weights, schedule: fixed, release: withoutClock(release) }
  })
}

/** Marks the running releases of an earlier time, so that importing the flag returns to their progress. */
export function markProgress(flag: FlagDefinition, atMs: number): FlagDefinition {
  return mapRollouts(recordProgress(flag, atMs), (rollout) => {
    const release = findRelease(rollout)
    return release && hasStepsLeft(rollout, atMs)
      ? { ...rollout, release: { ...release, asOf: formatInstant(atMs) } }
      : rollout
  })
}

/** Moves the steps that releases have taken into their weights, so that another cluster does not repeat them. */
export function recordProgress(flag: FlagDefinition, atMs: number): FlagDefinition {
  return mapRollouts(flag, (rollout) =>
    rollout.release && findRelease(rollout)?.dates ? advanceRollout(rollout, atMs) : rollout,
  )
}

/**
 * Turning a flag off suspends or cancels its release, which must not block the undo of the step before it. Returns
 * `written` as if it had already halted the releases in which it differs from `replaced`.
 */
export function withHaltedReleases(
  written: FlagDefinition,
  replaced: FlagDefinition,
  stored: FlagDefinition,
): FlagDefinition {
  return mapRollouts(written, (rollout, environment) => {
    const halted = findDefaultRollout(stored, environment)
    const release = findRelease(rollout)
    if (!halted || !release || getEffectiveSettings(stored, environment).enabled) return rollout
    if (sameJson(rollout, findDefaultRollout(replaced, environment)) || !isSamePlan(release, findRelease(halted)))
      return rollout
    const { weights, schedule, waitingSteps } = halted
    const isUnedited = isSameRollout(withoutUndefined({ ...rollout, weights, schedule, waitingSteps }), halted)
    const isReduced = sumPercentage(weights, release.variation) < sumPercentage(rollout.weights, release.variation)
    return isUnedited && !isReduced ? halted : rollout
  })
}
