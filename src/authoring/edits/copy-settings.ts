import { type EffectiveSettings, getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import { findRenameTarget } from '../../evaluation/model/former-key.ts'
import type { EnvironmentSettings, FlagDefinition, Targeting } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { keepHashes } from './keep-hashes.ts'
import { withPart } from './merge-edits.ts'
import { unlinkOverrides } from './repoint-segments.ts'

/** Returns the flag with all settings of one environment copied to the other. Each keeps its segment overrides. */
export function withSettings<T extends FlagDefinition>(flag: T, from: string, to: string): T {
  const source = getEffectiveSettings(flag, from)
  const target = getEffectiveSettings(flag, to)
  const { enabled, switchSchedule } = source
  // An environment with its own switch does not inherit the schedule of `default`, and an empty one is invalid.
  const isSwitchSame = enabled === target.enabled && sameJson(switchSchedule, target.switchSchedule)
  const switches = { enabled, switchSchedule: switchSchedule.length > 0 ? switchSchedule : undefined }
  const held = unlinkOverrides(completeTargeting(target)) as Readonly<Record<string, unknown>>
  const targeting = Object.entries(keepHashes(unlinkOverrides(completeTargeting(source)), target.targeting)).filter(
    ([name, value]) => !sameJson(value, held[name]),
  )
  const prefix = to === 'default' ? '' : `environments.${to}.`
  return [...(isSwitchSame ? [] : Object.entries(switches)), ...targeting].reduce(
    (document, [name, value]) => withPart(document, prefix + name, value),
    flag,
  )
}

/** Returns the targeting with empty lists for missing ones, so that a copy inherits nothing. */
export function completeTargeting({ targeting }: EffectiveSettings) {
  const { overrides = {}, rules = [], prerequisites = [], fallthrough, offVariation } = targeting
  return { overrides, rules, prerequisites, fallthrough, offVariation } satisfies Record<keyof Targeting, unknown>
}

/** Returns everything that applies in an environment, whether it is inherited or not. */
export function completeSettings(flag: FlagDefinition, environment: string): EnvironmentSettings {
  const settings = getEffectiveSettings(flag, environment)
  const { enabled, switchSchedule } = settings
  return {
    enabled,
    switchSchedule: switchSchedule.length > 0 ? switchSchedule : undefined,
    ...completeTargeting(settings),
  }
}

/** Returns an environment's former values of the targeting settings that `after` changes. */
export function findReplacedTargeting(before: FlagDefinition, after: FlagDefinition, environment: string): Targeting {
  const next: Readonly<Record<string, unknown>> = completeTargeting(getEffectiveSettings(after, environment))
  const former = Object.entries(completeTargeting(getEffectiveSettings(before, environment)))
  return Object.fromEntries(former.filter(([name, value]) => !sameJson(value, next[name])))
}

/** Copies the settings to an environment that may be new. */
export function copyToEnvironment(flag: FlagDefinition, from: string, to: string, isNew: boolean): FlagDefinition {
  if (!isNew) return withSettings(flag, from, to)
  return { ...flag, environments: { ...flag.environments, [to]: createInitialSettings(flag, from) } }
}

/**
 * Returns a flag's initial settings in a new environment: a copy of `from`, or off. The flag gets its own switch there,
 * so that later changes to `default` do not turn it on.
 */
export function createInitialSettings(flag: FlagDefinition, from: string | undefined): object {
  // A former key is always on, and serves what its flag serves.
  if (from === undefined) return { enabled: findRenameTarget(flag) !== undefined }
  const { enabled, switchSchedule } = getEffectiveSettings(flag, from)
  return { ...flag.environments?.[from], enabled, ...(switchSchedule.length > 0 && { switchSchedule }) }
}

/**
 * Turns a flag off in the environments where flags start off, unless it already has a switch there. A renamed flag's
 * old key is turned on instead, because turning it off would carry over to the renamed flag.
 */
export function withOwnSwitches(flag: FlagDefinition, startingOff: readonly string[]): FlagDefinition {
  const { environments = {} } = flag
  const missing = startingOff.filter((name) => environments[name]?.enabled === undefined)
  if (missing.length === 0) return flag
  const enabled = findRenameTarget(flag) !== undefined
  const added = missing.map((name) => [name, { enabled, ...environments[name] }] as const)
  return { ...flag, environments: { ...environments, ...Object.fromEntries(added) } }
}
