import { listUnexpiredMetricGuards } from '../../../authoring/releases/metric-guards.ts'
import { hasStepsLeft } from '../../../authoring/releases/states.ts'
import type { Warning } from '../../../authoring/warnings/warning.ts'
import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import { findRenameTarget } from '../../../evaluation/model/former-key.ts'
import type { Flag, FlagDefinition } from '../../../evaluation/model/model.ts'
import { listPendingSteps } from '../../../evaluation/model/pending-steps.ts'
import { findDefaultRollout, listRunningRollouts } from '../../../evaluation/model/served.ts'
import { sameJson } from '../../../evaluation/model/values/same-json.ts'
import { joinPath } from '../../../evaluation/model/values/well-formed.ts'
import { mayCompare } from '../../experiments/model/active-comparisons.ts'

/** Warns of each environment in which a change takes the steps or the guards from a running release. */
export function endedWarnings(before: FlagDefinition, after: FlagDefinition, nowMs: number): readonly Warning[] {
  // The release continues under the new key.
  if (!mayCompare(before) || findRenameTarget(after) !== undefined) return []
  const names = new Set([defaultEnvironment, ...Object.keys({ ...before.environments, ...after.environments })])
  return [...names].flatMap((name) => {
    const lost = lostParts(before, after, name, nowMs)
    if (lost.length === 0) return []
    return {
      code: 'RELEASE_ENDED',
      path: fallthroughPath(name),
      message: `has a running release, and this change cancels ${lost.join(' and ')}`,
    }
  })
}

export function fallthroughPath(name: string): string {
  return name === defaultEnvironment ? 'fallthrough' : `${joinPath('environments', name)}.fallthrough`
}

function lostParts(
  before: FlagDefinition,
  after: FlagDefinition,
  environment: string,
  nowMs: number,
): readonly string[] {
  const [running] = listRunningRollouts([before as Flag], environment, nowMs)
  if (!running || !(running.rollout.guards ?? running.rollout.waitingSteps)) return []
  const next = findDefaultRollout(after, environment)
  const [first, second] = listPendingSteps(running.rollout, nowMs)
  const takesLastStep = !second && sameJson(first?.weights, next?.weights)
  const losesSteps = first && !takesLastStep && !(next && hasStepsLeft(next, nowMs))
  const losesGuards = running.rollout.guards && !next?.guards
  return [
    ...(losesSteps ? [next?.release ? 'its remaining steps (until you resume it)' : 'its remaining steps'] : []),
    ...(losesGuards ? [listUnexpiredMetricGuards(next, nowMs).length > 0 ? 'its event guards' : 'its guards'] : []),
  ]
}
