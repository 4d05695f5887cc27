import { isObject } from '../../base/is-object.ts'
import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { pickVariationsInEffect, restartsEvidence } from './variations-in-effect.ts'

/** Properties that all environments share and that affect evaluations. */
const shared = ['type', 'metadata', 'availableTo', 'experiment'] as const satisfies readonly (keyof FlagDefinition)[]

/** Returns the `known` environments that a change affects, including those that inherit it from `default`. */
export function findAffectedEnvironments(
  before: FlagDefinition,
  after: FlagDefinition,
  known: readonly string[],
  nowMs?: number,
): readonly string[] {
  if (shared.some((name) => !sameJson(before[name], after[name]))) return known
  return known.filter(
    (name) => !sameJson(inForce(before, name), inForce(after, name)) || changesVariations(before, after, name, nowMs),
  )
}

function changesVariations(
  before: FlagDefinition,
  after: FlagDefinition,
  environment: string,
  nowMs?: number,
): boolean {
  if (sameJson(before.variations, after.variations)) return false
  // A draft from the JSON editor can lack its variations.
  return (
    !isObject(after.variations) ||
    restartsEvidence(before, after, environment, nowMs) ||
    !sameJson(pickVariationsInEffect(before, environment), pickVariationsInEffect(after, environment))
  )
}

function inForce(flag: FlagDefinition, environment: string): object {
  const { enabled, switchSchedule, targeting } = getEffectiveSettings(flag, environment)
  const { offVariation, overrides, rules, fallthrough, prerequisites } = targeting
  return { enabled, switchSchedule, offVariation, overrides, rules, fallthrough, prerequisites }
}
