import type { FlagDefinition, Serve, Targeting } from '../../model/model.ts'
import { bucketsCount } from '../../model/names.ts'
import { sameJson } from '../../model/values/same-json.ts'
import { partToBucket } from '../vendors/parts.ts'

/**
 * Removes `buckets` from edited flagd rollouts whose new weights need a finer resolution. An imported rollout may have
 * only three buckets, which would turn 10% into a third. Subjects keep their order, so raising a weight drops none of
 * them.
 */
export function withFinerBuckets(flag: FlagDefinition, held: FlagDefinition): FlagDefinition {
  if (!listTargetings(flag).some((holder) => listServes(holder).some(isTooCoarse))) return flag
  const known = listTargetings(held).flatMap(listServes)
  const refined = (serve: Serve): Serve => {
    if (!('rollout' in serve) || !isTooCoarse(serve) || known.some((one) => sameJson(one, serve))) return serve
    const { buckets, ...rollout } = serve.rollout
    // Others were selected by the author of this edit.
    const isHeld = known.some((one) => 'rollout' in one && one.rollout.buckets === buckets)
    return isHeld ? { rollout } : serve
  }
  const within = <T extends Targeting>(holder: T): T => ({
    ...holder,
    ...(holder.rules && { rules: holder.rules.map((rule) => ({ ...rule, serve: refined(rule.serve) })) }),
    ...(holder.fallthrough && { fallthrough: refined(holder.fallthrough) }),
  })
  const environments = Object.entries(flag.environments ?? {}).map(([name, own]) => [name, within(own)])
  return { ...within(flag), ...(flag.environments && { environments: Object.fromEntries(environments) }) }
}

function listTargetings(flag: FlagDefinition): readonly Targeting[] {
  return [flag, ...Object.values(flag.environments ?? {})]
}

function listServes({ rules = [], fallthrough }: Targeting): readonly Serve[] {
  return [...rules.map(({ serve }) => serve), ...(fallthrough ? [fallthrough] : [])]
}

/** Returns whether a weight ends within a part. */
function isTooCoarse(serve: Serve): boolean {
  if (!('rollout' in serve) || serve.rollout.algorithm !== 'flagd') return false
  const { buckets = bucketsCount, weights, schedule = [] } = serve.rollout
  return [weights, ...schedule.map((step) => step.weights)].some((shares) => {
    let end = 0
    return shares.some(({ weight }) => {
      end += weight
      return partToBucket(Math.ceil((end * buckets) / bucketsCount), buckets) !== end
    })
  })
}
