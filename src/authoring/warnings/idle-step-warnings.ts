import {
  defaultEnvironment,
  getEffectiveSettings,
  listFlagEnvironments,
} from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, ScheduleStep, SwitchStep } from '../../evaluation/model/model.ts'
import { findDefaultRollout, listStepTimes, resolveDefaultResult } from '../../evaluation/model/served.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'
import { findRelease } from '../releases/plan.ts'
import type { Warning } from './warning.ts'

/** Warns about newly scheduled steps that look like a launch, but will give the feature to nobody new. */
export function idleStepWarnings(former: FlagDefinition, flag: FlagDefinition, nowMs: number): Warning[] {
  const names = listFlagEnvironments(flag)
  const warnings: Warning[] = []
  for (const name of names) {
    const { switchSchedule, locate } = getEffectiveSettings(flag, name)
    const rollout = findDefaultRollout(flag, name)
    if (switchSchedule.length === 0 && !rollout?.schedule) continue
    const known = listStepTimes(former, name)
    const isNew = ({ at }: { readonly at: string }) => Date.parse(at) > nowMs && !known.includes(Date.parse(at))
    const sharing = names.filter((other) => findDefaultRollout(flag, other) === rollout)
    const isOffAt = ({ at }: ScheduleStep) =>
      sharing.every((other) => !resolveDefaultResult(flag, other, Date.parse(at)).enabled)
    // A release waits for its flag instead of missing its steps.
    const missed = sharing[0] === name && !findRelease(rollout) && rollout?.schedule?.filter(isNew).find(isOffAt)
    if (missed) {
      const message = `will reach no one at ${missed.at}, because the flag will be off. Schedule it to turn on too (on --at).`
      warnings.push({ code: 'SCHEDULE_WITHOUT_EFFECT', path: `${locate('fallthrough')}.rollout.schedule`, message })
    }
    const changesNothing = ({ at }: SwitchStep) =>
      sameJson(resolveDefaultResult(flag, name, Date.parse(at) - 1), resolveDefaultResult(flag, name, Date.parse(at)))
    const isInherited = name !== defaultEnvironment && switchSchedule === flag.switchSchedule
    const idle = !isInherited && switchSchedule.find((step) => step.enabled && isNew(step) && changesNothing(step))
    if (idle) {
      const message = `will change nothing at ${idle.at}, because the flag will already be on. To reach more users, schedule a percentage (rollout --at).`
      const prefix = name === defaultEnvironment ? '' : `${joinPath('environments', name)}.`
      warnings.push({ code: 'SCHEDULE_WITHOUT_EFFECT', path: `${prefix}switchSchedule`, message })
    }
  }
  return warnings
}
