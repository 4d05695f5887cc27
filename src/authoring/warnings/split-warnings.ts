import {
  defaultEnvironment,
  getEffectiveSettings,
  listOverridingEnvironments,
} from '../../evaluation/model/effective-settings.ts'
import { isExistingUsersRule } from '../../evaluation/model/existing-users.ts'
import type {
  Condition,
  FlagDefinition,
  Rollout,
  Rule,
  Serve,
  Targeting,
  Weight,
} from '../../evaluation/model/model.ts'
import { bucketsCount } from '../../evaluation/model/names.ts'
import { resolveWeights } from '../../evaluation/model/served.ts'
import { toPercent } from '../../evaluation/model/values/percentage.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { countLost, hasSameBuckets } from '../edits/arrange-weights.ts'
import { ConditionLogic } from '../edits/condition-logic.ts'
import { findRollout } from '../edits/keep-hashes.ts'
import { findBucket } from '../edits/rule-percentages.ts'
import { sumPercentage } from '../releases/plan.ts'
import type { Warning } from './warning.ts'

/** Warns when new percentages reach different users than the author probably expects. */
export function splitWarnings(before: FlagDefinition, after: FlagDefinition, nowMs: number): Warning[] {
  const warnings = [defaultEnvironment, ...listOverridingEnvironments(after, 'fallthrough', 'rules')].flatMap(
    (environment) => {
      const former = getEffectiveSettings(before, environment).targeting
      const { targeting, locate } = getEffectiveSettings(after, environment)
      const { rules = [], fallthrough } = targeting
      const warnOfMoves = (from: Serve | undefined, to: Serve, path: string): Warning[] => {
        const [first, second] = [findRollout(from), findRollout(to)]
        const message = first && second && describeMoves(first, second, after.key, nowMs)
        return message ? [{ code: 'USERS_REASSIGNED', path: `${path}.rollout`, message }] : []
      }
      const found = rules.flatMap(({ if: condition, serve }, index) => {
        const previous = former.rules?.length === rules.length ? former.rules[index] : undefined
        if (!previous || sameJson(previous.serve, serve) || !sameJson(previous.if, condition)) return []
        const path = `${locate('rules')}[${index}].serve`
        return warnIfUnreachable(condition, rules.slice(0, index), path) ?? warnOfMoves(previous.serve, serve, path)
      })
      if (!fallthrough || sameJson(fallthrough, former.fallthrough)) return found
      const path = locate('fallthrough')
      const hidden = warnIfHidden(rules, path)
      if (hidden) return [...found, hidden]
      // `rollout` promotes a catch-all that stands in for the default rule.
      const replaced = former.fallthrough ?? former.rules?.[rules.length]?.serve
      return [
        ...found,
        ...warnOfRulePercentage({ ...former, fallthrough: replaced }, targeting, path, nowMs),
        ...warnOfMoves(replaced, fallthrough, path),
      ]
    },
  )
  // Several environments can inherit the same setting.
  return [...new Map(warnings.map((warning) => [`${warning.path} ${warning.message}`, warning])).values()]
}

/** The flag already had a warning about such a rule, and responses leave out old warnings. */
function warnIfUnreachable(condition: Condition, earlier: readonly Rule[], path: string): Warning | undefined {
  const logic = new ConditionLogic()
  if (logic.never(condition))
    return { code: 'NEVER_HOLDS', path, message: 'never matches, so this change has no effect' }
  const index = earlier.findIndex((rule) => hasFullCoverage(rule) && logic.implies(condition, rule.if))
  if (index < 0) return undefined
  return { code: 'RULE_HIDDEN', path, message: `has no effect, because rule ${index + 1} matches all of its users` }
}

function hasFullCoverage({ serve }: Rule): boolean {
  return (findRollout(serve)?.coverage ?? bucketsCount) === bucketsCount
}

function warnIfHidden(rules: readonly Rule[], path: string): Warning | undefined {
  const logic = new ConditionLogic()
  const complete = rules.filter(hasFullCoverage)
  if (!logic.cover(complete.map((rule) => rule.if))) return undefined
  const last = complete.find((_, index) => logic.cover(complete.slice(0, index + 1).map((rule) => rule.if))) as Rule
  const number = rules.indexOf(last) + 1
  const effect = 'jsonLogic' in last.serve ? 'only applies if an expression selects no variation' : 'has no effect'
  const message = `${effect}, because rule ${number} matches all remaining users. Change that rule instead, for example with rollout --rule ${number}.`
  return { code: 'RULE_HIDDEN', path, message }
}

function warnOfRulePercentage(former: Targeting, next: Targeting, path: string, nowMs: number): Warning[] {
  if (!findRollout(next.fallthrough) || isSplit(resolveWeights(former.fallthrough, nowMs))) return []
  const hasPercentage = (rule: Rule) => !isExistingUsersRule(rule) && ('rollout' in rule.serve || findBucket(rule.if))
  const index = former.rules?.findIndex((rule, i) => hasPercentage(rule) && sameJson(rule, next.rules?.[i])) ?? -1
  if (index < 0) return []
  const message = `applies to everyone who matches no rule, and leaves the percentage in rule ${index + 1} as it is. To change that one instead, edit the rule or use rollout --rule ${index + 1}.`
  return [{ code: 'ROLLOUT_IN_RULE', path: `${path}.rollout`, message }]
}

/** Describes the users who lose a variation although it does not shrink, now or at a newly scheduled step. */
function describeMoves(before: Rollout, after: Rollout, flagKey: string, nowMs: number): string | undefined {
  const weightsAt = (rollout: Rollout, atMs: number) => resolveWeights({ rollout }, atMs)
  const [current, next] = [weightsAt(before, nowMs), weightsAt(after, nowMs)]
  if (!hasSameBuckets(before, after, flagKey) && isSplit(current) && isSplit(next))
    return 'now buckets users differently, so any of them can get another variation'
  const stepsMs = (after.schedule ?? [])
    .filter((step) => !before.schedule?.some((known) => sameJson(known, step)))
    .map(({ at }) => Date.parse(at))
    .filter((atMs) => atMs > nowMs)
  const later = stepsMs.map((atMs) => describeLosses(weightsAt(after, atMs - 1), weightsAt(after, atMs)))
  return describeLosses(current, next) ?? later.find(Boolean)
}

function describeLosses(before: readonly Weight[], after: readonly Weight[]): string | undefined {
  const losses = [...new Set(before.map(({ variation }) => variation))].flatMap((variation) => {
    const lost = countLost(variation, before, after)
    const shrinks = sumPercentage(after, variation) < sumPercentage(before, variation)
    return lost > 0 && !shrinks ? `"${variation}" away from ${toPercent(lost)}%` : []
  })
  if (losses.length === 0) return undefined
  return `takes ${losses.join(' and ')} of all its users. A variation can lose users without shrinking, because the other percentages shift its range.`
}

function isSplit(weights: readonly Weight[]): boolean {
  return weights.filter(({ weight }) => weight > 0).length > 1
}
