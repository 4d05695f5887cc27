import { isObject } from '../../base/is-object.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'

/** Returns the environments for which an unvalidated definition or patch sets `enabled` to this value. */
export function findSwitchedEnvironments(body: unknown, enabled: boolean): readonly string[] {
  return filterEnvironments(body, (settings) => settings.enabled === enabled)
}

/** Returns where an unvalidated definition or patch turns the flag off, or cancels a schedule that could turn it on. */
export function findTurnedOffEnvironments(body: unknown): readonly string[] {
  return filterEnvironments(body, ({ enabled, switchSchedule }) => enabled === false || switchSchedule === null)
}

export function filterEnvironments(
  body: unknown,
  matches: (settings: Record<string, unknown>) => boolean,
): readonly string[] {
  if (!isObject(body)) return []
  const all = [
    [defaultEnvironment, body],
    ...Object.entries(isObject(body.environments) ? body.environments : {}),
  ] as const
  return all.flatMap(([name, settings]) => (isObject(settings) && matches(settings) ? name : []))
}

/** Classifies a write by its unvalidated merge patches. */
export function classifyPatches(patches: readonly unknown[]): 'change' | 'switch-off' | 'off-and-zero' {
  if (patches.length === 0 || patches.some((patch) => findSwitchedEnvironments(patch, false).length === 0))
    return 'change'
  if (patches.every((patch) => onlyTurnsOff(patch, false))) return 'switch-off'
  return patches.every((patch) => onlyTurnsOff(patch, true)) ? 'off-and-zero' : 'change'
}

function onlyTurnsOff(settings: unknown, allowsZero: boolean): boolean {
  if (!isObject(settings)) return false
  const { enabled = false, switchSchedule = null, rolloutPercentage, environments = {}, ...others } = settings
  const isZero = allowsZero && rolloutPercentage === 0 && settings.enabled === false
  if (rolloutPercentage !== undefined && !isZero) return false
  const isOff = enabled === false && switchSchedule === null && Object.keys(others).length === 0
  return isOff && isObject(environments) && Object.values(environments).every((own) => onlyTurnsOff(own, allowsZero))
}
