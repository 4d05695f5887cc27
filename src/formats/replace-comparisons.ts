import type { Condition, Targeting } from '../evaluation/model/model.ts'
import type { Translated } from './read-vendor.ts'

type Comparison = Extract<Condition, { readonly attribute: string }>

/** Replaces comparisons in the rules of a flag, in all environments. Keeps those of list items. */
export function replaceComparisons(
  definition: Translated['definition'],
  replace: (comparison: Comparison) => Condition,
): Translated['definition'] {
  const within = (condition: Condition): Condition => {
    if ('all' in condition) return { all: condition.all.map(within) }
    if ('any' in condition) return { any: condition.any.map(within) }
    if ('not' in condition) return { not: within(condition.not) }
    return 'attribute' in condition ? replace(condition) : condition
  }
  const withinRules = (holder: Targeting) =>
    holder.rules ? { ...holder, rules: holder.rules.map((rule) => ({ ...rule, if: within(rule.if) })) } : holder
  const replaced = withinRules(definition)
  const environments = Object.entries((definition.environments ?? {}) as Record<string, Targeting>)
  if (environments.length === 0) return { ...replaced }
  const own = environments.map(([name, settings]) => [name, withinRules(settings)])
  return { ...replaced, environments: Object.fromEntries(own) }
}
