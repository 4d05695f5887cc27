import { filterEnvironments } from '../../authoring/edits/switch-patches.ts'
import type { Warning } from '../../authoring/warnings/warning.ts'
import { isObject } from '../../base/is-object.ts'
import { isOnAt } from '../../evaluation/compile/time/schedule.ts'
import {
  defaultEnvironment,
  type EffectiveSettings,
  getEffectiveSettings,
} from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, SwitchStep } from '../../evaluation/model/model.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'

/**
 * Cancels the schedule of each switch that a merge patch sets, unless the patch includes a schedule. `enabled: true`
 * cancels nothing while the flag is on. `enabled: false` always does, or the schedule could turn a harmful flag back on.
 */
export function cancelSwitchSchedules(patch: object, stored: FlagDefinition, nowMs: number): object {
  function complete(settings: object, environment: string): object {
    if (!('enabled' in settings) || 'switchSchedule' in settings) return settings
    const current = getEffectiveSettings(stored, environment)
    const pending = keepsSchedule(settings.enabled, current, nowMs) ? listPendingSteps(current, nowMs) : []
    return { ...settings, switchSchedule: pending.length > 0 ? pending : null }
  }
  const { environments } = patch as { readonly environments?: unknown }
  const top = complete(patch, defaultEnvironment)
  if (!isObject(environments)) return top
  const named = Object.entries(environments).map(([name, own]) => [name, isObject(own) ? complete(own, name) : own])
  return { ...top, environments: Object.fromEntries(named) }
}

/** Says what becomes of the pending steps if a merge patch sets a switch without mentioning its schedule. */
export function warnOfSwitchSchedules(patch: unknown, stored: FlagDefinition, nowMs: number): readonly Warning[] {
  function warn(environment: string, enabled: boolean): Warning | [] {
    const current = getEffectiveSettings(stored, environment)
    const pending = listPendingSteps(current, nowMs)
    const path = joinPath(
      environment === defaultEnvironment ? '' : joinPath('environments', environment),
      'switchSchedule',
    )
    // Steps that only confirm the new state surprise nobody.
    const step = pending.find((one) => one.enabled !== enabled)
    if (!step) return []
    if (keepsSchedule(enabled, current, nowMs)) {
      const message = `will still turn the flag off at ${step.at}. To cancel that, set switchSchedule to null`
      return { code: 'SCHEDULE_KEPT', path, message }
    }
    const message = `is canceled by this change, so the flag will not turn ${enabled ? 'off' : 'on'} at ${step.at}. To keep a schedule, omit enabled or send switchSchedule with it`
    return { code: 'SCHEDULE_CANCELED', path, message }
  }
  return [true, false].flatMap((enabled) =>
    filterEnvironments(patch, (settings) => settings.enabled === enabled && !('switchSchedule' in settings)).flatMap(
      (name) => warn(name, enabled),
    ),
  )
}

function keepsSchedule(enabled: unknown, current: EffectiveSettings, nowMs: number): boolean {
  return enabled === true && isOnAt(current, nowMs)
}

function listPendingSteps({ switchSchedule }: EffectiveSettings, nowMs: number): readonly SwitchStep[] {
  return switchSchedule.filter(({ at }) => Date.parse(at) > nowMs)
}
