import { rolloutOf } from '../../../../authoring/edits/keep-hashes.ts'
import { serveOthersOff } from '../../../../authoring/edits/only-targeted.ts'
import { settingsIn } from '../../../../evaluation/model/effective-settings.ts'
import type { Flag, Targeting } from '../../../../evaluation/model/model.ts'
import { canBeOn } from '../../../../evaluation/model/stop.ts'
import { setPart } from '../../../state/drafts.ts'
import { environment } from '../../../state/scope.ts'

/** Adds rules or targets to the draft. If nobody has the feature yet, the first ones leave everyone else off. */
export function addTargeting(flag: Flag, name: 'rules' | 'overrides', value: Targeting[typeof name]): void {
  const settings = settingsIn(flag, environment.peek())
  const { rules = [], overrides = {}, fallthrough } = settings.targeting
  const isFirst = rules.length === 0 && Object.keys(overrides).length === 0
  const off = serveOthersOff(flag, environment.peek())
  setPart(name, value)
  if (isFirst && off && !canBeOn(settings) && !rolloutOf(fallthrough)) setPart('fallthrough', off)
}
