import { compileWindow } from '../../evaluation/compile/time/time-window.ts'
import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type { Condition, FlagDefinition, Prerequisite, Rule } from '../../evaluation/model/model.ts'
import { bucketsCount } from '../../evaluation/model/names.ts'
import { resolveDefaultResult, resolveWeights } from '../../evaluation/model/served.ts'
import { formatName } from '../description/format-value.ts'
import { findRollout } from '../edits/keep-hashes.ts'
import { isHoursRule } from '../edits/weekly-hours.ts'

type FindFlag = (namespace: string, key: string) => FlagDefinition | undefined

/** Names what keeps all users from a flag's rollout even while it is on: a rule for everyone, or an unmet prerequisite. */
export function findBlocker(
  flag: FlagDefinition,
  environment: string,
  nowMs: number,
  find: FindFlag,
): string | undefined {
  // Merges can leave circular prerequisites.
  const known = new Map<string, string | undefined>()
  function search(dependent: FlagDefinition): string | undefined {
    if (!known.has(dependent.key)) {
      known.set(dependent.key, undefined)
      const unmet = getEffectiveSettings(dependent, environment).targeting.prerequisites?.find(isUnmet)
      if (unmet) known.set(dependent.key, `its prerequisite ${formatName(unmet.flag)}`)
    }
    return known.get(dependent.key)
  }
  function isUnmet({ flag: key, variations, enabled }: Prerequisite): boolean {
    const required = find(flag.namespace, key)
    if (!required) return false
    const { offVariation = '', overrides = {}, rules = [] } = getEffectiveSettings(required, environment).targeting
    const served = resolveDefaultResult(required, environment, nowMs)
    if (!served.enabled || search(required)) return (enabled && !served.enabled) || !variations.includes(offVariation)
    const catchAll = findCatchAll(rules, nowMs)
    // Named users would not let a release make progress, but an earlier rule can admit many.
    if (catchAll ? catchAll !== rules[0] : rules.length + Object.keys(overrides).length > 0) return false
    const weights = catchAll ? resolveWeights(catchAll.serve, nowMs) : served.weights
    return (
      weights.length > 0 && weights.every(({ variation, weight }) => weight === 0 || !variations.includes(variation))
    )
  }
  const rule = findCatchAll(getEffectiveSettings(flag, environment).targeting.rules ?? [], nowMs)
  return search(flag) ?? (rule && (isHoursRule(rule) ? 'its weekly hours' : 'the end of a rule that matches everyone'))
}

function findCatchAll(rules: readonly Rule[], nowMs: number): Rule | undefined {
  const coversAll = ({ serve }: Rule) => (findRollout(serve)?.coverage ?? bucketsCount) === bucketsCount
  return rules.find((rule) => coversAll(rule) && evaluateForEveryone(rule.if, nowMs))
}

/** Returns undefined if the result depends on the user. */
function evaluateForEveryone(condition: Condition, nowMs: number): boolean | undefined {
  const combine = (parts: readonly Condition[], decisive: boolean) => {
    const results = parts.map((part) => evaluateForEveryone(part, nowMs))
    if (results.includes(decisive)) return decisive
    return results.includes(undefined) ? undefined : !decisive
  }
  if ('all' in condition) return combine(condition.all, false)
  if ('any' in condition) return combine(condition.any, true)
  if ('not' in condition) {
    const result = evaluateForEveryone(condition.not, nowMs)
    return result === undefined ? undefined : !result
  }
  if ('attribute' in condition)
    return (condition.attribute === 'targetingKey' && condition.op === 'exists') || undefined
  try {
    return 'during' in condition ? compileWindow(condition.during)(nowMs) : undefined
  } catch {
    // Validation reports an invalid window.
    return undefined
  }
}
