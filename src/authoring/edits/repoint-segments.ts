import type { Condition, FlagDefinition, Rule, SegmentDefinition, Targeting } from '../../evaluation/model/model.ts'
import { toSharedKey } from '../../evaluation/model/override-keys.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { withEnvironmentSettings } from './with-settings.ts'

type Repoint = (key: string) => string

/** Replaces the key of each segment that a condition refers to. */
export function repointCondition(condition: Condition, repoint: Repoint): Condition {
  const visit = (inner: Condition) => repointCondition(inner, repoint)
  if ('all' in condition) return { all: condition.all.map(visit) }
  if ('any' in condition) return { any: condition.any.map(visit) }
  if ('not' in condition) return { not: visit(condition.not) }
  return 'segment' in condition ? { segment: repoint(condition.segment) } : condition
}

export function repointRules(rules: readonly Rule[], repoint: Repoint): readonly Rule[] {
  return rules.map((rule) => ({ ...rule, if: repointCondition(rule.if, repoint) }))
}

/** Returns targeting or a segment as its author wrote it, before its references were linked to overrides. */
export function unlinkOverrides<T extends Pick<Targeting, 'rules'> & Pick<SegmentDefinition, 'if'>>(holder: T): T {
  if (holder.rules) return { ...holder, rules: repointRules(holder.rules, toSharedKey) }
  return holder.if ? { ...holder, if: repointCondition(holder.if, toSharedKey) } : holder
}

/** Unlinks every environment. Rules that only exist because of a link are inherited again. */
export function unlinkFlag(flag: FlagDefinition, hasOwnRules: (environment: string) => boolean): FlagDefinition {
  return Object.entries(flag.environments ?? {}).reduce((result, [name, own]) => {
    const { rules } = unlinkOverrides(own)
    if (sameJson(rules, own.rules)) return result
    const inherits = !hasOwnRules(name) && sameJson(rules, flag.rules)
    return withEnvironmentSettings(result, name, { rules: inherits ? undefined : rules })
  }, flag)
}
