import { unlinkOverrides } from '../../authoring/edits/repoint-segments.ts'
import { findRelease, isSamePlan } from '../../authoring/releases/plan.ts'
import { releaseState } from '../../authoring/releases/states.ts'
import { getEffectiveSettings, pickTargeting } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { findDefaultRollout } from '../../evaluation/model/served.ts'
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
  const last = kind === 'targeting' && ruleset.lastWrites(after.namespace, after.key, environment)
  if (!last) return undefined
  const { targeting, follows = targeting, began = targeting, edited = targeting } = last
  if (onlyRepoints(before, after, environment)) return { began, edited }
  if (!authorship.parts?.[part]) return undefined
  const state = releaseState(before, environment, nowMs)
  const continues =
    (state === 'running' || state === 'suspended') &&
    releaseState(after, environment, nowMs) !== 'paused' &&
    isSamePlan(
      findRelease(findDefaultRollout(before, environment)),
      findRelease(findDefaultRollout(after, environment)),
    )
  return { follows: authorship.isAutomatic ? follows : undefined, began: continues ? began : undefined }
}

/** True if an environment's targeting only switches between shared segments and their overrides. */
function onlyRepoints(before: FlagDefinition, after: FlagDefinition, environment: string): boolean {
  const former = pickTargeting(getEffectiveSettings(before, environment).targeting)
  const next = pickTargeting(getEffectiveSettings(after, environment).targeting)
  return !sameJson(former.rules, next.rules) && sameJson(unlinkOverrides(former), unlinkOverrides(next))
}
