import { type PartShare, partsToWeights } from '../../../evaluation/compile/vendors/parts.ts'
import { isCatchAll, lacksUserId } from '../../../evaluation/model/catch-all.ts'
import type { Json, Rollout, Rule, Serve, Targeting } from '../../../evaluation/model/model.ts'
import { bucketsCount } from '../../../evaluation/model/names.ts'
import { sameJson } from '../../../evaluation/model/values/same-json.ts'
import { translateExpression } from '../../../formats/json-logic/flagd-conditions.ts'
import { readVarAttribute } from '../../../formats/json-logic/read-var-attribute.ts'

/**
 * Translates flagd's `targeting` and default variant. A final catch-all becomes the default rule, because that is what
 * `rollout` and the dashboard's slider edit. Contexts without a user ID, to which flagd's percentages give the default
 * variant, then need rules of their own.
 */
export function translateTargeting(targeting: Json, defaultVariant: string | null | undefined): Targeting {
  const fallthrough = defaultVariant ? { variation: defaultVariant } : undefined
  if (targeting === null) return { fallthrough }
  const rules = translateBranches(targeting)
  const last = rules.at(-1)
  if (!last || !isCatchAll(last) || 'jsonLogic' in last.serve) return { rules, fallthrough }
  const endWithLast = (all: readonly Rule[]) => ({
    rules: all.length > 1 ? all.slice(0, -1) : undefined,
    fallthrough: last.serve,
  })
  if (sameJson(last.serve, fallthrough)) return endWithLast(rules)
  // No rule can take the default variant's place if an expression decides who gets it, or if there is none.
  const needsDefault = ({ serve }: Rule) =>
    'jsonLogic' in serve ? !alwaysSelectsVariant(serve.jsonLogic) : !fallthrough && needsUserId(serve)
  if (rules.some(needsDefault)) return { rules, fallthrough }
  return endWithLast(
    rules.flatMap((rule) => {
      if (!fallthrough || !needsUserId(rule.serve)) return rule
      const condition = isCatchAll(rule) ? lacksUserId : { all: [rule.if, lacksUserId] }
      return [
        { description: 'The default variant, for contexts without a user ID', if: condition, serve: fallthrough },
        rule,
      ]
    }),
  )
}

function needsUserId(serve: Serve): boolean {
  return 'rollout' in serve && serve.rollout.bucketBy === undefined
}

function alwaysSelectsVariant(expression: Json): boolean {
  const branches = readBranches(expression)
  if (!branches) return typeof expression !== 'object'
  const results = branches.filter((_, index) => index % 2 === 1 || index === branches.length - 1)
  return branches.length % 2 === 1 && results.every(alwaysSelectsVariant)
}

/** Returns one rule per branch of a top-level `if` and its `else if`s, otherwise a single rule. */
function translateBranches(targeting: Json): Rule[] {
  const branches = readBranches(targeting)
  if (!branches) return [{ if: { all: [] }, serve: translateServe(targeting) }]
  const rules: Rule[] = []
  for (let i = 0; i + 1 < branches.length; i += 2)
    rules.push({ if: translateExpression(branches[i] as Json), serve: translateServe(branches[i + 1] as Json) })
  const otherwise = branches.length % 2 === 1 ? (branches.at(-1) ?? null) : null
  if (otherwise !== null) rules.push(...translateBranches(otherwise))
  return rules
}

function readBranches(targeting: Json): Json[] | undefined {
  if (typeof targeting !== 'object' || targeting === null || Array.isArray(targeting)) return undefined
  const { if: branches, ...others } = targeting
  return Array.isArray(branches) && branches.length > 1 && Object.keys(others).length === 0 ? branches : undefined
}

function translateServe(result: Json): Serve {
  if (typeof result === 'string' || typeof result === 'number' || typeof result === 'boolean')
    return { variation: String(result) }
  const rollout = translateRollout(result)
  return rollout ? { rollout } : { jsonLogic: result }
}

/** Returns the rollout that is equivalent to a `fractional` with constant shares and a supported hash text. */
function translateRollout(result: Json): Rollout | undefined {
  if (typeof result !== 'object' || result === null || Array.isArray(result)) return undefined
  const { fractional, ...others } = result
  if (!Array.isArray(fractional) || Object.keys(others).length > 0) return undefined
  const bucketBy = readBucketBy(fractional[0])
  const shares = (bucketBy === undefined ? fractional : fractional.slice(1)).map(readShare)
  if (!shares.every((share) => share !== undefined)) return undefined
  const found = partsToWeights(shares)
  if (!found) return undefined
  const { weights, parts } = found
  return {
    algorithm: 'flagd',
    ...(bucketBy === undefined ? {} : { bucketBy }),
    // Finer buckets split the subjects at the same points if all borders fall on whole buckets.
    ...(bucketsCount % parts === 0 ? {} : { buckets: parts }),
    weights,
  }
}

/** Returns the attribute in `{"cat": [{"var": "$flagd.flagKey"}, {"var": attribute}]}`. */
function readBucketBy(text: Json | undefined): string | undefined {
  const joined = typeof text === 'object' && text !== null && !Array.isArray(text) ? text.cat : undefined
  if (!Array.isArray(joined) || joined.length !== 2) return undefined
  const [key, attribute] = joined as [Json, Json]
  return JSON.stringify(key) === '{"var":"$flagd.flagKey"}' ? readVarAttribute(attribute) : undefined
}

/** A negative weight counts as 0, a missing one as 1. */
function readShare(entry: Json): PartShare | undefined {
  if (!Array.isArray(entry) || entry.length === 0 || entry.length > 2) return undefined
  const [variation, weight = 1] = entry
  if (typeof variation !== 'string' && typeof variation !== 'number' && typeof variation !== 'boolean') return undefined
  if (typeof weight !== 'number' || !Number.isInteger(weight)) return undefined
  return { variation: String(variation), parts: Math.max(0, weight) }
}
