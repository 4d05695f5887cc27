import { unlinkOverrides } from '../../authoring/edits/repoint-segments.ts'
import { findRelease, isSamePlan } from '../../authoring/releases/plan.ts'
import { releaseState } from '../../authoring/releases/states.ts'
import { pickTargeting, settingsIn } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { rolloutIn } from '../../evaluation/model/served.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import type { Lineage } from '../../evaluation/ruleset/envelope.ts'
import type { Authorship } from '../../evaluation/ruleset/registers.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'

interface ChangedPart {
  readonly before: FlagDefinition
  readonly after: FlagDefinition
  readonly part: string
  readonly authorship: Authorship
}

/** Returns the earlier writes that a changed targeting continues. */
export function traceLineage(
  ruleset: Pick<Ruleset, 'lastWrites'>,
  { before, after, part, authorship }: ChangedPart,
  nowMs: number,
): Lineage | undefined {
  const [kind, environment = ''] = part.split('|')
  const last =
    kind === 'targeting' && authorship.parts?.[part] && ruleset.lastWrites(after.namespace, after.key, environment)
  if (!last) return undefined
  const { targeting, follows = targeting, began = targeting } = last
  const state = releaseState(before, environment, nowMs)
  const continues =
    (state === 'running' || state === 'suspended') &&
    releaseState(after, environment, nowMs) !== 'paused' &&
    isSamePlan(findRelease(rolloutIn(before, environment)), findRelease(rolloutIn(after, environment)))
  const [former, next] = [before, after].map((flag) =>
    unlinkOverrides(pickTargeting(settingsIn(flag, environment).targeting)),
  )
  const isRelinked =
    sameJson(former, next) &&
    !sameJson(settingsIn(before, environment).targeting.rules, settingsIn(after, environment).targeting.rules)
  return { follows: authorship.isAutomatic ? follows : undefined, began: continues || isRelinked ? began : undefined }
}
