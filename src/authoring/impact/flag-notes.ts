import { isAvailableToBrowsers } from '../../evaluation/model/available-to.ts'
import { getEffectiveSettings, pickTargeting } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { listPendingSteps } from '../../evaluation/model/pending-steps.ts'
import { findDefaultRollout, resolveDefaultResult } from '../../evaluation/model/served.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { describeGuard } from '../description/guard-text.ts'
import { describeShares } from '../description/settings-text.ts'
import { joinWithAnd } from '../description/words.ts'
import { restartsEvidence } from '../edits/variations-in-effect.ts'
import { listMetricGuards } from '../releases/metric-guards.ts'
import type { Note } from './impact.ts'
import type { Sides } from './snapshot.ts'

/** Explains what a change to a flag does that no evaluation shows, and why it may do nothing yet. */
export function* listFlagNotes(
  [before, after]: Sides<FlagDefinition | undefined>,
  environment: string,
  nowMs: number,
): Generator<Note> {
  if (!after || before === after) return
  if (before && isAvailableToBrowsers(before) !== isAvailableToBrowsers(after)) {
    const message = isAvailableToBrowsers(after)
      ? 'Browser apps start receiving the flag.'
      : 'Browser apps no longer receive the flag, and use the default in their code.'
    yield { code: 'BROWSERS', message }
  }
  if (before && !staysOff(after, environment, nowMs) && restartsEvidence(before, after, environment, nowMs))
    yield {
      code: 'RESTART',
      message: 'The list of variations changes, so the running experiment, guard or bandit starts over.',
    }
  const [oldSteps, steps] = [before, after].map((flag) => flag && describeUndatedSteps(flag, environment, nowMs))
  if (steps !== oldSteps && !(before && switchesToDates(before, after, environment, nowMs)))
    yield {
      code: 'LATER_STEPS',
      message: steps ? `Later, the rollout ${steps}.` : `The rollout no longer ${oldSteps}.`,
    }
  if (before && !staysOff(after, environment, nowMs)) yield* listGuardNotes([before, after], environment)
  const readTargeting = (flag: FlagDefinition) => pickTargeting(getEffectiveSettings(flag, environment).targeting)
  if (
    before &&
    staysOff(before, environment, nowMs) &&
    staysOff(after, environment, nowMs) &&
    !sameJson(readTargeting(before), readTargeting(after))
  )
    yield { code: 'OFF', message: 'The flag is off, so its targeting has no effect until you turn it on.' }
}

/** Notes that a rollout continues after one of its guards was removed or changed. */
function* listGuardNotes(flags: Sides<FlagDefinition>, environment: string): Generator<Note> {
  const [oldGuards, guards] = flags.map((flag) => {
    const rollout = findDefaultRollout(flag, environment)
    return rollout && [...(rollout.guards ?? []), ...listMetricGuards(rollout)].map(describeGuard)
  })
  if (!oldGuards || !guards || oldGuards.every((guard) => guards.includes(guard))) return
  const message =
    guards.length > 0 ? `The guards change to: ${guards.join('; ')}.` : 'The rollout is no longer guarded.'
  yield { code: 'GUARDS', message }
}

function staysOff(flag: FlagDefinition, environment: string, nowMs: number): boolean {
  const turnsOn = getEffectiveSettings(flag, environment).switchSchedule.some(
    ({ at, enabled }) => enabled && Date.parse(at) > nowMs,
  )
  return !turnsOn && !resolveDefaultResult(flag, environment, nowMs).enabled
}

/** Such a release still advances, and the impact already lists its dates. */
function switchesToDates(before: FlagDefinition, after: FlagDefinition, environment: string, nowMs: number): boolean {
  if (!findDefaultRollout(before, environment)?.waitingSteps || staysOff(after, environment, nowMs)) return false
  return listPendingSteps(findDefaultRollout(after, environment), nowMs).some(({ at }) => at)
}

function describeUndatedSteps(flag: FlagDefinition, environment: string, nowMs: number): string | undefined {
  const rollout = findDefaultRollout(flag, environment)
  if (staysOff(flag, environment, nowMs)) return undefined
  if (rollout?.bandit) return 'shifts users to the best variation automatically'
  const steps = listPendingSteps(rollout, nowMs).flatMap(({ at, weights }) => (at ? [] : describeShares(flag, weights)))
  return steps.length > 0 ? `advances to ${joinWithAnd(steps)} automatically` : undefined
}
