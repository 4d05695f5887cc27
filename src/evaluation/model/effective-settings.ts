import { pickProperties, targetingProperties } from './flag-properties.ts'
import type { EnvironmentSettings, FlagDefinition, SwitchStep, Targeting } from './model.ts'
import { joinPath } from './values/well-formed.ts'

/** The environment stored at a flag's top level. The others inherit from it. */
export const defaultEnvironment = 'default'

/** The settings of a flag in one environment. */
export interface EffectiveSettings {
  readonly enabled: boolean
  readonly switchSchedule: readonly SwitchStep[]
  readonly targeting: Targeting
  /** Returns the path of a property in the definition. Inherited properties are at the top level. */
  locate(property: keyof EnvironmentSettings): string
}

/** Returns the targeting properties in a fixed order, so that equal targeting has equal JSON. */
export function pickTargeting(holder: Targeting): Targeting {
  return pickProperties(holder, targetingProperties)
}

/** Merges the settings of an environment with those of the top level. An unknown environment equals the default. */
export function getEffectiveSettings(definition: FlagDefinition, environment: string): EffectiveSettings {
  const own = findOwnSettings(definition, environment)
  const { enabled, switchSchedule = [] } = definition
  if (!own) return { enabled, switchSchedule, targeting: definition, locate: (property) => property }
  const prefix = joinPath('environments', environment)
  return {
    enabled: own.enabled ?? enabled,
    // A schedule of the top level does not apply to an environment with its own switch.
    switchSchedule: own.switchSchedule ?? (own.enabled === undefined ? switchSchedule : []),
    targeting: { ...pickTargeting(definition), ...pickTargeting(own) },
    locate: (property) => (own[property] === undefined ? property : `${prefix}.${property}`),
  }
}

/** Converts a merge patch for one environment's settings to a patch for the whole flag. */
export function toFlagPatch<Patch>(environment: string | undefined, patch: Patch): Patch | object {
  if (environment === undefined || environment === defaultEnvironment) return patch
  return { environments: { [environment]: patch } }
}

/** Returns the environments that override one of these settings, and so do not follow changes to `default`. */
export function listOverridingEnvironments(
  { environments = {} }: Pick<FlagDefinition, 'environments'>,
  ...settings: readonly (keyof EnvironmentSettings)[]
): readonly string[] {
  const hasOwn = (own: EnvironmentSettings) => settings.some((name) => own[name] !== undefined)
  return Object.entries(environments).flatMap(([name, own]) => (hasOwn(own) ? name : []))
}

/** Returns `default`, and the environments for which the flag has settings. */
export function listFlagEnvironments({ environments = {} }: Pick<FlagDefinition, 'environments'>): readonly string[] {
  return [defaultEnvironment, ...Object.keys(environments)]
}

function findOwnSettings({ environments }: FlagDefinition, environment: string) {
  return environments && Object.hasOwn(environments, environment) ? environments[environment] : undefined
}
