import { getEffectiveSettings, listFlagEnvironments } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, Targeting } from '../../evaluation/model/model.ts'
import { resolveWeights } from '../../evaluation/model/served.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { sumPercentage } from '../releases/plan.ts'
import { hasStepsLeft } from '../releases/states.ts'
import { findRollout } from './keep-hashes.ts'
import { withEnvironmentSettings } from './with-settings.ts'

/** Returns the default rule that leaves out every user whom no rule or target selects. */
export function serveOthersOff(flag: FlagDefinition, environment: string): { readonly variation: string } | undefined {
  const { offVariation } = getEffectiveSettings(flag, environment).targeting
  const variation = offVariation ?? (Object.hasOwn(flag.variations, 'off') ? 'off' : undefined)
  return variation === undefined ? undefined : { variation }
}

/** True if these rules and the default rule give every user this variation, now and later. */
export function servesOnly(variation: string, { rules = [], fallthrough }: Targeting, nowMs: number): boolean {
  return [...rules.map(({ serve }) => serve), fallthrough].every((serve) => {
    const rollout = findRollout(serve)
    if (rollout && (rollout.coverage !== undefined || hasStepsLeft(rollout, nowMs))) return false
    return sumPercentage(resolveWeights(serve, nowMs), variation) === 100
  })
}

/**
 * Returns what an undo of the change from `before` to `after` should restore once later writes rely on it. If it
 * limited a flag to some users, everyone else stays off, unless the flag was on then and still is.
 */
export function keepOthersOff(before: FlagDefinition, after: FlagDefinition, current: FlagDefinition): FlagDefinition {
  return listFlagEnvironments(current).reduce((restored, name) => {
    const [former, limited] = [getEffectiveSettings(restored, name).targeting, getEffectiveSettings(after, name)]
    const { fallthrough, rules, overrides } = limited.targeting
    if (limited.enabled && getEffectiveSettings(current, name).enabled) return restored
    if (sameJson([former.rules, former.overrides], [rules, overrides])) return restored
    const leftOthersOff =
      sameJson(fallthrough, serveOthersOff(after, name)) && !sameJson(fallthrough, former.fallthrough)
    return leftOthersOff ? withEnvironmentSettings(restored, name, { fallthrough }) : restored
  }, before)
}

/** True if a rule or target gives someone a variation other than `off`. */
export function selectsUsers({ rules = [], overrides = {} }: Targeting, off: { readonly variation: string }): boolean {
  const targeted = Object.values(overrides).flatMap(Object.values)
  return rules.some(({ serve }) => !sameJson(serve, off)) || targeted.some((variation) => variation !== off.variation)
}
