import { defaultEnvironment, getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, Json, Serve, Targeting } from '../../evaluation/model/model.ts'
import { ConditionLogic } from '../edits/condition-logic.ts'

/**
 * Returns the variations that no context can receive in any environment although the flag has rules. A boolean flag
 * that is always on is a finished release, so its `false` counts as served.
 */
export function findUnservedVariations(flag: FlagDefinition): string[] {
  const targetings = [defaultEnvironment, ...Object.keys(flag.environments ?? {})].map(
    (environment) => getEffectiveSettings(flag, environment).targeting,
  )
  if (!targetings.some(({ rules = [] }) => rules.length > 0)) return []
  const unserved = new Set(Object.keys(flag.variations).filter((name) => flag.variations[name] !== false))
  for (const targeting of targetings)
    for (const name of servedBy(targeting)) {
      if (name === undefined) return []
      unserved.delete(name)
      // Usually true after the first rule. Skips the analysis of the remaining conditions.
      if (unserved.size === 0) return []
    }
  return [...unserved]
}

/** Yields the variations that contexts can receive, and undefined if an expression computes the name. */
function* servedBy({ offVariation, overrides = {}, rules = [], fallthrough }: Targeting): Iterable<string | undefined> {
  if (offVariation !== undefined) yield offVariation
  for (const variations of Object.values(overrides)) yield* Object.values(variations)
  const logic = new ConditionLogic()
  let canSkipRules = false
  for (const { if: condition, serve } of rules) {
    yield* listOutcomes(serve)
    // Others can continue with the fallthrough, for example a rollout without a subject.
    if ('variation' in serve && logic.always(condition)) {
      if (canSkipRules) break
      return
    }
    // An expression without a result skips the remaining rules.
    canSkipRules ||= 'jsonLogic' in serve
  }
  // Without a fallthrough, the flag has another warning.
  if (fallthrough) yield* listOutcomes(fallthrough)
  else yield undefined
}

function* listOutcomes(serve: Serve): Iterable<string | undefined> {
  if ('variation' in serve) yield serve.variation
  else if ('jsonLogic' in serve) yield* listResults(serve.jsonLogic)
  else {
    const { weights, schedule = [] } = serve.rollout
    for (const { variation, weight } of [weights, ...schedule.map((step) => step.weights)].flat())
      if (weight > 0 || serve.rollout.bandit) yield variation
  }
}

/** Yields the possible results of a JsonLogic expression. */
function* listResults(expression: Json): Iterable<string | undefined> {
  if (expression === null) return
  if (typeof expression !== 'object') return yield String(expression)
  const [[operator, operands] = ['', null], ...others] = Object.entries(expression)
  if (others.length > 0 || !Array.isArray(operands)) return yield undefined
  if (operator === 'if') {
    for (const [index, operand] of operands.entries())
      if (index % 2 === 1 || index === operands.length - 1) yield* listResults(operand)
  } else if (operator === 'fractional') {
    for (const share of operands) if (Array.isArray(share)) yield* listResults(share[0] ?? null)
  } else yield undefined
}
