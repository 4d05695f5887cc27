import { isCatchAll, lacksUserId } from './catch-all.ts'
import type { FlagDefinition, Rule, Serve, Targeting, Weight } from './model.ts'
import { sameJson } from './values/same-json.ts'

/** The attribute with the variations that the application stored for a user, such as `new-checkout=on`. */
export const assignedAttribute = 'assigned'

/** The separator is safe because flag keys never contain `=`. */
export function formatAssignment(flagKey: string, variation: string): string {
  return `${flagKey}=${variation}`
}

/** Returns whether `addExistingUsersRules` created a rule. */
export function isExistingUsersRule({ id = '' }: Rule): boolean {
  return id.startsWith('keep-') || id.startsWith('before-')
}

/** The targeting of a flag before its rollout changes. */
export interface FormerRollout {
  readonly flag: Pick<FlagDefinition, 'key' | 'experiment'>
  readonly targeting: Targeting
  /** The weights in force. */
  readonly weights: readonly Weight[]
}

/** Only experiments keep the off variation, because a release has to reach the users who have it. */
function isKept({ flag, targeting }: FormerRollout, variation: string): boolean {
  return flag.experiment !== undefined || variation !== (targeting.offVariation ?? 'off')
}

/**
 * Returns whether the new weights take a variation away from some users. The off variation only counts in experiments.
 */
export function takesVariationAway(former: FormerRollout, weights: readonly Weight[]): boolean {
  const next = toRanges(weights)
  return toRanges(former.weights).some(({ variation, start, end }) => {
    const isCovered = next.some((one) => one.variation === variation && one.start <= start && one.end >= end)
    return end > start && isKept(former, variation) && !isCovered
  })
}

function toRanges(weights: readonly Weight[]) {
  let end = 0
  return weights.map(({ variation, weight }) => {
    const start = end
    end += weight
    return { variation, start, end }
  })
}

/**
 * Returns a flag's rules plus new ones that let existing users keep their variation. With the `assigned` attribute,
 * existing users are those whose variation the application has stored. Any other attribute is read as a date, and users
 * dated before `now` stay on the previous rollout.
 */
export function addExistingUsersRules(former: FormerRollout, attribute: string, now: string): readonly Rule[] {
  const { flag, weights } = former
  const { rules = [], fallthrough } = former.targeting
  if (!fallthrough) return rules
  if (attribute !== assignedAttribute) {
    const condition = { attribute, op: 'before', values: [now] } as const
    return [...rules, { id: `before-${now}`, if: condition, serve: constant(fallthrough, weights) }]
  }
  const added = weights
    .filter(({ variation, weight }) => weight > 0 && isKept(former, variation))
    .map(({ variation }): Rule => {
      const values = [formatAssignment(flag.key, variation)]
      return { id: `keep-${variation}`, if: { attribute, op: 'eq', values }, serve: { variation } }
    })
  return [...rules, ...added.filter(({ id }) => !rules.some((rule) => rule.id === id))]
}

/** Returns a rollout with constant weights. Only the fallthrough can have guards and bandits. */
function constant(serve: Serve, weights: readonly Weight[]): Serve {
  if (!('rollout' in serve)) return serve
  const { schedule: _s, curve: _c, guards: _g, bandit: _b, waitingSteps: _w, release: _r, ...rollout } = serve.rollout
  return { rollout: { ...rollout, weights } }
}

/**
 * Returns where to insert a new rule: at the end, but ahead of rules that would shadow it. Those are the rules that
 * keep existing users, or that stand in for an imported flag's default rule.
 */
export function findNewRuleIndex(rules: readonly Rule[]): number {
  const isGenerated = ({ id = '', if: condition }: Rule) =>
    /^before-\d{4}-\d\d-\d\dT/.test(id) ||
    (id.startsWith('keep-') && 'attribute' in condition && condition.attribute === assignedAttribute)
  return rules.findLastIndex((rule) => !isGenerated(rule) && !isCatchAll(rule) && !sameJson(rule.if, lacksUserId)) + 1
}
