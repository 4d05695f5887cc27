import { withEnvironmentSettings } from '../../../authoring/edits/with-settings.ts'
import { advanceRollout } from '../../../authoring/releases/states.ts'
import { parseInstant } from '../../../evaluation/compile/time/instant.ts'
import { computeCurrentWeights } from '../../../evaluation/compile/time/schedule.ts'
import {
  defaultEnvironment,
  getEffectiveSettings,
  listOverridingEnvironments,
} from '../../../evaluation/model/effective-settings.ts'
import { isExistingUsersRule } from '../../../evaluation/model/existing-users.ts'
import type { FlagDefinition, Rollout, Rule, Serve } from '../../../evaluation/model/model.ts'
import { canBeOn } from '../../../evaluation/model/stop.ts'
import { sameJson } from '../../../evaluation/model/values/same-json.ts'

/**
 * Returns the flag in which the rollouts of an environment keep their current weights. Environments that stay on or are
 * `declared` keep the schedules that they inherit.
 */
export function withoutPendingSteps(
  flag: FlagDefinition,
  environment: string,
  nowMs: number,
  declared: readonly string[] = [],
): FlagDefinition {
  const { fallthrough, rules } = getEffectiveSettings(flag, environment).targeting
  const frozen = {
    fallthrough: fallthrough && constant(fallthrough, nowMs),
    rules: rules?.map((rule) => ({ ...rule, serve: constant(rule.serve, nowMs) })),
  }
  const others = environment === defaultEnvironment ? listOverridingEnvironments(flag, 'enabled', 'switchSchedule') : []
  let result = flag
  for (const property of ['fallthrough', 'rules'] as const) {
    if (sameJson(frozen[property], { fallthrough, rules }[property])) continue
    result = withEnvironmentSettings(result, environment, { [property]: frozen[property] })
    for (const name of others) {
      const settings = getEffectiveSettings(flag, name)
      if (canBeOn(settings) || declared.includes(name))
        result = withEnvironmentSettings(result, name, { [property]: settings.targeting[property] })
    }
  }
  return result
}

function constant(serve: Serve, nowMs: number): Serve {
  if (!('rollout' in serve)) return serve
  const { schedule, curve: _, waitingSteps, release, ...rollout } = serve.rollout
  if (!waitingSteps && !release?.suspendedAt && (parseInstant(schedule?.at(-1)?.at ?? '') ?? 0) <= nowMs) return serve
  try {
    return { rollout: { ...rollout, weights: computeCurrentWeights(serve.rollout, nowMs) } }
  } catch {
    // A merge can leave an invalid schedule, which must not prevent a switch-off.
    return serve
  }
}

/** The time of the version that a write returns to, and the time of the write. */
interface WayBack {
  readonly thenMs: number
  readonly nowMs: number
}

/** Returns `after` with the rollouts that an environment had before, except for those that `wayBack` reduces. */
export function withFormerPercentages(
  before: FlagDefinition,
  after: FlagDefinition,
  environment: string,
  wayBack?: WayBack,
): { readonly flag: FlagDefinition; readonly hasKept: boolean } {
  const former = getEffectiveSettings(before, environment).targeting
  const next = getEffectiveSettings(after, environment).targeting
  let hasKept = false
  /** Returns what replaces `serve`, or undefined if it may be stored. */
  function limit(stored: Serve | undefined, serve: Serve | undefined): Serve | undefined {
    if (!stored || !('rollout' in stored) || sameJson(pickShares(stored), pickShares(serve))) return undefined
    if (!stored.rollout.weights.every(({ variation }) => Object.hasOwn(after.variations, variation))) return undefined
    const earlier = wayBack && serve && constant(serve, wayBack.thenMs)
    if (earlier && isReduction(advanceRollout(stored.rollout, wayBack.nowMs), earlier, next.offVariation))
      return earlier === serve ? undefined : withStoppedPlan(stored.rollout, earlier)
    hasKept = true
    return withNewGuards(stored, serve)
  }
  const fallthrough = limit(former.fallthrough, next.fallthrough)
  const result = fallthrough ? withEnvironmentSettings(after, environment, { fallthrough }) : after
  const rules = next.rules?.flatMap((rule) => {
    const stored = former.rules?.find((other) => isSameRule(other, rule))?.serve
    // Such a rule restores an earlier percentage.
    if (!stored && isExistingUsersRule(rule)) return []
    const serve = limit(stored, rule.serve)
    return serve ? { ...rule, serve } : rule
  })
  const hasOtherRules = next.rules?.some((rule, index) => rule !== rules?.[index])
  return {
    flag: hasOtherRules ? withEnvironmentSettings(result, environment, { rules }) : result,
    hasKept: hasKept || rules?.length !== next.rules?.length,
  }
}

/** Going back cannot restore a stopped release's steps, so `release --resume` still needs its plan. */
function withStoppedPlan({ release }: Rollout, serve: Serve): Serve {
  return release && 'rollout' in serve ? { rollout: { ...serve.rollout, release } } : serve
}

/** True if only the off variation gains users, now and later. */
function isReduction(stored: Rollout, next: Serve, offVariation: string | undefined): boolean {
  if (!('rollout' in next)) return 'variation' in next && next.variation === offVariation
  const { weights } = next.rollout
  const storedWeight = (name: string) => stored.weights.find(({ variation }) => variation === name)?.weight ?? 0
  return (
    sameJson(pickShares({ rollout: { ...stored, weights } }), pickShares(next)) &&
    weights.every(({ variation, weight }) => variation === offVariation || weight <= storedWeight(variation))
  )
}

/** Takes the guards of the new fallthrough, which change no percentage. */
function withNewGuards(stored: Serve, next: Serve | undefined): Serve {
  if (!('rollout' in stored) || !next || !('rollout' in next) || !next.rollout.guards || stored.rollout.bandit)
    return stored
  const names = stored.rollout.weights.map(({ variation }) => variation)
  const guards = next.rollout.guards.filter(({ against }) => names.includes(against))
  return guards.length > 0 ? { rollout: { ...stored.rollout, guards } } : stored
}

function isSameRule(one: Rule, other: Rule): boolean {
  return one.id !== undefined && one.id === other.id ? true : sameJson(one.if, other.if)
}

/** Returns what decides how many users get each variation, now and later. */
function pickShares(serve: Serve | undefined): unknown {
  if (!serve || !('rollout' in serve)) return serve
  const { weights, coverage, schedule, curve, bandit, waitingSteps, release } = serve.rollout
  return {
    weights,
    coverage,
    schedule,
    curve,
    waitingSteps,
    suspendedAt: release?.suspendedAt,
    hasBandit: bandit !== undefined,
  }
}
