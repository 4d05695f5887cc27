import { defaultEnvironment, getEffectiveSettings, pickTargeting } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'

/** The keys of the flags that change for an environment's applications when it is removed. */
export interface RemovalEffect {
  /** Turned on or off. */
  readonly switched: readonly string[]
  /** Still on, but with the rules or percentages of `default`. */
  readonly retargeted: readonly string[]
}

/** Returns what changes for an environment's applications once they fall back to `default`. */
export function previewRemoval(flags: Iterable<FlagDefinition>, environment: string): RemovalEffect {
  const switched: string[] = []
  const retargeted: string[] = []
  for (const flag of flags) {
    const own = getEffectiveSettings(flag, environment)
    const next = getEffectiveSettings(flag, defaultEnvironment)
    const servedBy = ({ switchSchedule, targeting }: typeof own) => ({ switchSchedule, ...pickTargeting(targeting) })
    const isOn = own.enabled || [...own.switchSchedule, ...next.switchSchedule].some((step) => step.enabled)
    if (own.enabled !== next.enabled) switched.push(flag.key)
    else if (isOn && !sameJson(servedBy(own), servedBy(next))) retargeted.push(flag.key)
  }
  return { switched, retargeted }
}
