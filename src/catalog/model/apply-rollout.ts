import { findRollout } from '../../authoring/edits/keep-hashes.ts'
import { promoteCatchAll } from '../../authoring/edits/promote-catch-all.ts'
import { createSiblingRollout, findBucket, findRuleIndex } from '../../authoring/edits/rule-percentages.ts'
import { withEnvironmentSettings } from '../../authoring/edits/with-settings.ts'
import { defaultEnvironment, getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type { Condition, FlagDefinition, Rule, Serve, Targeting } from '../../evaluation/model/model.ts'
import { resolveWeights } from '../../evaluation/model/served.ts'
import { toBasisPoints } from '../../evaluation/model/values/percentage.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { applyMergePatch } from './merge-patch.ts'
import { checkPercentage, invalid, type RolloutRequest, rolloutPatch } from './rollout-patch.ts'

/** Sets the percentages of the default rule, or of the rule with the ID or number `rule`. Throws INVALID. */
export function applyRollout(
  flag: FlagDefinition,
  request: RolloutRequest & { readonly rule?: string | number },
  nowMs: number,
): unknown {
  const { environment } = request
  if (request.rule === undefined) {
    const promoted = promoteCatchAll(flag, environment)
    return applyMergePatch(promoted, rolloutPatch(promoted, request, nowMs))
  }
  const { rules = [] } = getEffectiveSettings(flag, environment).targeting
  const index = findRuleIndex(rules, String(request.rule))
  const rule = rules[index]
  if (!rule) throw invalid('rule', `${request.rule} does not exist in ${environment}`)
  const edited = isAboutBucket(rule, request)
    ? resizeBucket(rules, rule, request)
    : rules.with(index, { ...rule, serve: splitRule(flag, rule, request, nowMs) })
  return withEnvironmentSettings(flag, environment, { rules: edited })
}

/** True if the request sets how many users match the rule, rather than how they are split. */
function isAboutBucket({ if: condition, serve }: Rule, { weights, variation }: RolloutRequest): boolean {
  const keepsServe = weights === undefined && (variation === undefined || sameJson(serve, { variation }))
  return keepsServe && findBucket(condition) !== undefined
}

function resizeBucket(rules: readonly Rule[], rule: Rule, request: RolloutRequest): readonly Rule[] {
  for (const option of ['at', 'algorithm', 'bucketBy'] as const)
    if (request[option] !== undefined)
      throw invalid(option, 'is not available for this rule, because its percentage is part of its condition')
  const below = toBasisPoints(checkPercentage(request.percentage))
  const bucket = findBucket(rule.if)
  const resize = (condition: Condition): Condition => {
    if ('all' in condition) return { all: condition.all.map(resize) }
    return bucket && sameJson(condition, { bucket }) ? { bucket: { ...bucket, below } } : condition
  }
  // Unleash's variant overrides become rules that repeat their strategy's condition, followed by the named users.
  const isOverride = ({ if: condition }: Rule) =>
    'all' in condition && sameJson(condition.all[0], rule.if) && 'any' in (condition.all[1] ?? {})
  return rules.map((one) => (one === rule || isOverride(one) ? { ...one, if: resize(one.if) } : one))
}

/** Edits what a rule serves as if it were the default rule. */
function splitRule(flag: FlagDefinition, { serve }: Rule, request: RolloutRequest, nowMs: number): Serve {
  const { targeting } = getEffectiveSettings(flag, request.environment)
  const { offVariation } = targeting
  const [only, ...others] = resolveWeights(serve, nowMs)
    .map(({ variation }) => variation)
    .filter((name) => name !== (offVariation ?? 'off') && flag.variations[name] !== false)
  const variation = request.variation ?? (others.length === 0 ? only : undefined)
  const standIn = { ...flag, offVariation, fallthrough: serve }
  const patch = rolloutPatch(standIn, { ...request, variation, environment: defaultEnvironment }, nowMs)
  const former = 'jsonLogic' in serve ? {} : { fallthrough: serve }
  const { fallthrough: edited } = applyMergePatch(former, patch) as Required<Targeting>
  const rollout = findRollout(edited)
  if (!rollout || 'rollout' in serve || request.algorithm || request.bucketBy) return edited
  return { rollout: { ...rollout, ...createSiblingRollout(rollout.weights, targeting) } }
}
