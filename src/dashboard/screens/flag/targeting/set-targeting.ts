import { findRollout } from '../../../../authoring/edits/keep-hashes.ts'
import { selectsUsers, serveOthersOff } from '../../../../authoring/edits/only-targeted.ts'
import { getEffectiveSettings } from '../../../../evaluation/model/effective-settings.ts'
import type { Flag, Targeting } from '../../../../evaluation/model/model.ts'
import { canBeOn } from '../../../../evaluation/model/stop.ts'
import { draft, setPart } from '../../../state/drafts.ts'
import { environment } from '../../../state/scope.ts'

/**
 * Sets the draft's rules or targets. If nobody has the feature yet, the first ones that give it to someone leave everyone
 * else off. Exclusions do not. If a launch is scheduled, `LaunchChoice` asks instead.
 */
export function setTargeting(flag: Flag, name: 'rules' | 'overrides', value: Targeting[typeof name]): void {
  const selected = environment.peek()
  const stored = draft.peek()?.base ?? flag
  const [saved, edited] = [
    getEffectiveSettings(stored, selected).targeting,
    getEffectiveSettings(flag, selected).targeting,
  ]
  const off = serveOthersOff(flag, selected)
  setPart(name, value)
  if (!off || canBeOn(getEffectiveSettings(stored, selected)) || findRollout(edited.fallthrough)) return
  const isSelecting = selectsUsers({ ...edited, [name]: value }, off)
  if (!selectsUsers(saved, off) && isSelecting !== selectsUsers(edited, off))
    setPart('fallthrough', isSelecting ? off : saved.fallthrough)
}
