import { withSettingsIn } from '../../authoring/edits/with-settings.ts'
import type { ResourceChange } from '../../catalog/model/resource-change.ts'
import { formatInstant } from '../../evaluation/compile/time/instant.ts'
import { defaultEnvironment, environmentsWith } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, Rollout } from '../../evaluation/model/model.ts'
import { rolloutIn, servedIn } from '../../evaluation/model/served.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { addedStepsMs } from './model/changed-flags.ts'

/**
 * Returns a proposed change in which the steps of new guarded releases are later by the time that it has waited. So
 * they begin at the approval, and the guards see each of them.
 */
export function delayedBy(change: ResourceChange, proposedMs: number, nowMs: number): ResourceChange {
  if (change.kind !== 'flag' || !change.after) return change
  const before = change.before as FlagDefinition | null
  const delayMs = Math.max(0, Math.floor((nowMs - proposedMs) / 1_000) * 1_000)
  let after = change.after as FlagDefinition
  for (const name of [defaultEnvironment, ...environmentsWith(after, 'fallthrough')]) {
    const rollout = rolloutIn(after, name)
    if (!rollout?.guards || !rollout.schedule || !startsRelease(before, after, name, proposedMs)) continue
    const schedule = rollout.schedule.map((step) => ({ ...step, at: formatInstant(Date.parse(step.at) + delayMs) }))
    after = withSettingsIn(after, name, { fallthrough: { rollout: { ...rollout, schedule } } })
  }
  return after === change.after ? change : { ...change, after }
}

/** False if the change keeps steps of a schedule, or only adds a single one, whose time its author has chosen. */
function startsRelease(
  before: FlagDefinition | null,
  after: FlagDefinition,
  environment: string,
  atMs: number,
): boolean {
  const { schedule = [], guards } = rolloutIn(after, environment) as Rollout
  const added = addedStepsMs(before ?? undefined, after, environment).filter((stepMs) => stepMs > atMs)
  const served = servedIn(after, environment, atMs)
  if (!served.enabled || !schedule.every(({ at }) => added.includes(Date.parse(at)))) return false
  if (!before || schedule.length > 1) return true
  return !sameJson([served, guards], [servedIn(before, environment, atMs), rolloutIn(before, environment)?.guards])
}
