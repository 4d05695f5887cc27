import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { listPendingSteps } from '../../evaluation/model/pending-steps.ts'
import { findDefaultRollout, listStepTimes } from '../../evaluation/model/served.ts'
import { withEnvironmentSettings } from '../edits/with-settings.ts'
import type { TimeText } from './definition-text.ts'
import { describeWait } from './describe-wait.ts'
import { describeGuard } from './guard-text.ts'
import { describeSettings } from './settings-text.ts'

/** A step or a guard of a release. */
export interface PlanLine {
  /** `now`, a time, `then`, or `guard`. */
  readonly label: string
  readonly text: string
}

/** Describes what users get at the start and after each later step, and then the guards. */
export function describeSchedule(
  flag: FlagDefinition,
  environment: string,
  start: { readonly label: string; readonly atMs: number },
  time: TimeText,
): readonly PlanLine[] {
  const laterMs = new Set(listStepTimes(flag, environment).filter((atMs) => atMs > start.atMs))
  const steps = [start, ...[...laterMs].map((atMs) => ({ label: time(new Date(atMs).toISOString()), atMs }))]
  const rollout = findDefaultRollout(flag, environment)
  const guards = [...(rollout?.guards ?? []), ...(rollout?.waitingSteps?.stopIf ?? [])]
  return [
    ...steps.map(({ label, atMs }) => ({ label, text: describeSettings(flag, environment, atMs) })),
    ...waitingLines(flag, environment, start.atMs),
    ...guards.map((guard) => ({ label: 'guard', text: describeGuard(guard) })),
  ]
}

function waitingLines(flag: FlagDefinition, environment: string, atMs: number): readonly PlanLine[] {
  const rollout = findDefaultRollout(flag, environment)
  if (!rollout?.waitingSteps) return []
  const condition = describeWait(rollout.waitingSteps)
  return listPendingSteps(rollout, atMs).map(({ weights }) => {
    const later = withEnvironmentSettings(flag, environment, { fallthrough: { rollout: { ...rollout, weights } } })
    return { label: 'then', text: `${describeSettings(later, environment, atMs)}, ${condition}` }
  })
}
