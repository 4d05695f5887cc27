import type { BucketCondition, Condition, Rollout, Rule, Targeting, Weight } from '../../evaluation/model/model.ts'
import { withoutUndefined } from '../../evaluation/model/values/well-formed.ts'
import { arrangeWeights } from './arrange-weights.ts'
import { findRollout } from './keep-hashes.ts'

/** Returns the index of the rule with this ID or, failing that, this number from 1. Returns -1 if there is none. */
export function findRuleIndex(rules: readonly Pick<Rule, 'id'>[], name: string): number {
  const index = rules.findIndex(({ id }) => id === name)
  return index < 0 && /^[1-9]\d{0,5}$/.test(name) && Number(name) <= rules.length ? Number(name) - 1 : index
}

/** Returns the percentage that is part of a condition, as in a strategy imported from Unleash. */
export function findBucket(condition: Condition): BucketCondition | undefined {
  if ('all' in condition) return condition.all.map(findBucket).find(Boolean)
  return 'bucket' in condition ? condition.bucket : undefined
}

/**
 * Returns a new rollout that buckets users like the flag's other percentages, so that going from 10% of
 * everyone to 25% of one country takes the feature from nobody.
 */
export function createSiblingRollout(weights: readonly Weight[], { rules = [], fallthrough }: Targeting): Rollout {
  const sibling = [fallthrough, ...rules.map(({ serve }) => serve)].map(findRollout).find(Boolean)
  const bucket = rules.map((rule) => findBucket(rule.if)).find(Boolean)
  const { algorithm, bucketBy, salt, buckets } = sibling ?? bucket ?? {}
  const arranged = arrangeWeights(weights, sibling?.weights ?? [])
  return withoutUndefined({ algorithm, bucketBy, salt, buckets, weights: arranged })
}
