import type { Rollout, Rule, Serve, Targeting } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { withoutUndefined } from '../../evaluation/model/values/well-formed.ts'

/** Gives copied percentages the hash algorithm of those that they replace, so that users keep their variation. */
export function keepHashes(copied: Targeting, replaced: Targeting): Targeting {
  function rehash(serve: Serve, rule?: Rule): Serve {
    const rollout = findRollout(serve)
    const former = rollout && findPredecessor(replaced, rollout, rule)
    if (!rollout || !former || (former.algorithm ?? 'flags') === (rollout.algorithm ?? 'flags')) return serve
    const fits = !needsOwnHash(rollout) && rollout.weights.every(({ weight }) => Number.isInteger(weight))
    if (!fits || !sameJson(rollout.bucketBy, former.bucketBy)) return serve
    const { algorithm, salt, buckets } = former
    return { rollout: withoutUndefined({ ...rollout, algorithm, salt, buckets }) }
  }
  const { rules, fallthrough } = copied
  return {
    ...copied,
    rules: rules?.map((rule) => ({ ...rule, serve: rehash(rule.serve, rule) })),
    fallthrough: fallthrough && rehash(fallthrough),
  }
}

export function findRollout(serve: Serve | undefined): Rollout | undefined {
  return serve && 'rollout' in serve ? serve.rollout : undefined
}

/** Other algorithms have no coverage, and only one attribute. */
export function needsOwnHash({ coverage, bucketBy }: Rollout): boolean {
  return coverage !== undefined || typeof bucketBy === 'object'
}

/** Returns the stored percentage in the same place, or else any other of the environment. */
export function findPredecessor(
  { rules = [], fallthrough }: Targeting,
  rollout: Rollout,
  rule?: Rule,
): Rollout | undefined {
  const isSameRule = (held: Rule) => (rule?.id === undefined ? sameJson(held.if, rule?.if) : held.id === rule.id)
  const inPlace = (rule ? rules.filter(isSameRule).map(({ serve }) => serve) : [fallthrough]).map(findRollout)
  const others = [fallthrough, ...rules.map(({ serve }) => serve)].map(findRollout)
  return inPlace.find((held) => held && sameJson(held, rollout)) ?? [...inPlace, ...others].find(Boolean)
}
