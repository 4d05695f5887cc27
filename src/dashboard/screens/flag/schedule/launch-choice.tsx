import { selectsUsers, serveOthersOff } from '../../../../authoring/edits/only-targeted.ts'
import { scheduleChange } from '../../../../authoring/edits/schedule-change.ts'
import { withEnvironmentSettings } from '../../../../authoring/edits/with-settings.ts'
import { clusterNow } from '../../../../base/cluster-clock.ts'
import { getEffectiveSettings } from '../../../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../../../evaluation/model/model.ts'
import { resolveDefaultResult } from '../../../../evaluation/model/served.ts'
import { Button } from '../../../components/button.tsx'
import { formatExactTime } from '../../../components/format.ts'
import { type Draft, updateDraft } from '../../../state/drafts.ts'
import { texts } from '../../../texts.ts'

const t = texts.schedule

interface Choices {
  readonly at: string
  readonly narrowed: Flag
  readonly early: Flag
}

/**
 * The first rule or target for a flag that is about to launch to everyone would have no effect. People add one either to
 * narrow the launch or to give early access, so this returns both drafts. Otherwise, it returns undefined.
 */
export function findLaunchChoices({ base, mine }: Draft, environment: string): Choices | undefined {
  const saved = getEffectiveSettings(base, environment)
  const [launch, ...later] = saved.switchSchedule.filter(({ at }) => Date.parse(at) > clusterNow())
  const off = serveOthersOff(base, environment)
  if (!launch?.enabled || !off || Object.keys(base.variations).length > 2) return undefined
  try {
    const { enabled, weights } = resolveDefaultResult(mine, environment, Date.parse(launch.at))
    const { targeting } = getEffectiveSettings(mine, environment)
    const reachesEveryone = enabled && weights.length === 1 && weights[0]?.variation !== off.variation
    if (!reachesEveryone || resolveDefaultResult(mine, environment, clusterNow()).enabled) return undefined
    if (selectsUsers(saved.targeting, off) || !selectsUsers(targeting, off)) return undefined
    const narrowed = withEnvironmentSettings(mine, environment, { fallthrough: off }) as Flag
    const switchSchedule = later.length > 0 ? later : undefined
    const turnedOn = withEnvironmentSettings(narrowed, environment, { enabled: true, switchSchedule })
    return { at: launch.at, narrowed, early: scheduleChange(turnedOn, environment, { at: launch.at, weights }) as Flag }
  } catch {
    // A draft from the JSON editor can have any structure.
    return undefined
  }
}

export function LaunchChoice({ at, narrowed, early }: Choices) {
  return (
    <p class="note shared">
      {t.launchesToAll(formatExactTime(at))}
      <Button onClick={() => updateDraft(early)}>{t.earlyAccess}</Button>
      <Button onClick={() => updateDraft(narrowed)}>{t.narrow}</Button>
    </p>
  )
}
