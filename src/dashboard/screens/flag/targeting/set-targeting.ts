import { rolloutOf } from '../../../../authoring/edits/keep-hashes.ts'
import { serveOthersOff } from '../../../../authoring/edits/only-targeted.ts'
import { clusterNow } from '../../../../base/cluster-clock.ts'
import { settingsIn } from '../../../../evaluation/model/effective-settings.ts'
import type { Flag, Targeting } from '../../../../evaluation/model/model.ts'
import { servedIn } from '../../../../evaluation/model/served.ts'
import { sameJson } from '../../../../evaluation/model/values/same-json.ts'
import { draft, setPart } from '../../../state/drafts.ts'
import { environment } from '../../../state/scope.ts'

/**
 * Sets the draft's rules or targets. If nobody has the feature yet, the first ones that give it to someone leave everyone
 * else off, even at a scheduled launch. Exclusions do not.
 */
export function setTargeting(flag: Flag, name: 'rules' | 'overrides', value: Targeting[typeof name]): void {
  const selected = environment.peek()
  const stored = draft.peek()?.base ?? flag
  const [saved, edited] = [settingsIn(stored, selected).targeting, settingsIn(flag, selected).targeting]
  const off = serveOthersOff(flag, selected)
  setPart(name, value)
  if (!off || servedIn(stored, selected, clusterNow()).enabled || rolloutOf(edited.fallthrough)) return
  const selectsUsers = ({ rules = [], overrides = {} }: Targeting) =>
    rules.some(({ serve }) => !sameJson(serve, off)) ||
    Object.values(overrides).some((targets) => Object.values(targets).some((one) => one !== off.variation))
  const isSelecting = selectsUsers({ ...edited, [name]: value })
  if (!selectsUsers(saved) && isSelecting !== selectsUsers(edited))
    setPart('fallthrough', isSelecting ? off : saved.fallthrough)
}
