import { withSettingsIn } from '../../../authoring/edits/with-settings.ts'
import { parseInstant } from '../../../evaluation/compile/time/instant.ts'
import { weightsInForce } from '../../../evaluation/compile/time/schedule.ts'
import { defaultEnvironment, environmentsWith, settingsIn } from '../../../evaluation/model/effective-settings.ts'
import { isForExisting } from '../../../evaluation/model/existing-users.ts'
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
  const { fallthrough, rules } = settingsIn(flag, environment).targeting
  const frozen = {
    fallthrough: fallthrough && constant(fallthrough, nowMs),
    rules: rules?.map((rule) => ({ ...rule, serve: constant(rule.serve, nowMs) })),
  }
  const others = environment === defaultEnvironment ? environmentsWith(flag, 'enabled', 'switchSchedule') : []
  let result = flag
  for (const property of ['fallthrough', 'rules'] as const) {
    if (sameJson(frozen[property], { fallthrough, rules }[property])) continue
    result = withSettingsIn(result, environment, { [property]: frozen[property] })
    for (const name of others) {
      const settings = settingsIn(flag, name)
      if (canBeOn(settings) || declared.includes(name))
        result = withSettingsIn(result, name, { [property]: settings.targeting[property] })
    }
  }
  return result
}

function constant(serve: Serve, nowMs: number): Serve {
  if (!('rollout' in serve)) return serve
  const { schedule, curve: _, waitingSteps, release, ...rollout } = serve.rollout
  if (!waitingSteps && !release?.suspendedAt && (parseInstant(schedule?.at(-1)?.at ?? '') ?? 0) <= nowMs) return serve
  try {
    return { rollout: { ...rollout, weights: weightsInForce(serve.rollout, nowMs) } }
  } catch {
    // A merge can leave an invalid schedule, which must not prevent a switch-off.
    return serve
  }
}

/** Returns `after` with the rollouts that an environment had before. Returns the same object if it has them. */
export function withFormerPercentages(
  before: FlagDefinition,
  after: FlagDefinition,
  environment: string,
  { mayReduce = false } = {},
): FlagDefinition {
  const former = settingsIn(before, environment).targeting
  const next = settingsIn(after, environment).targeting
  const isKept = (held: Serve | undefined, serve: Serve | undefined): held is Serve =>
    held !== undefined &&
    'rollout' in held &&
    held.rollout.weights.every(({ variation }) => Object.hasOwn(after.variations, variation)) &&
    !sameJson(sharesOf(held), sharesOf(serve)) &&
    !(mayReduce && isReduction(held.rollout, serve, next.offVariation))
  let result = after
  if (isKept(former.fallthrough, next.fallthrough))
    result = withSettingsIn(result, environment, { fallthrough: keptFallthrough(former.fallthrough, next.fallthrough) })
  const rules = next.rules?.flatMap((rule) => {
    const { serve } = former.rules?.find((other) => isSameRule(other, rule)) ?? {}
    // Such a rule restores an earlier percentage.
    if (!serve && isForExisting(rule)) return []
    return isKept(serve, rule.serve) ? { ...rule, serve } : rule
  })
  const hasKeptRule = next.rules?.some((rule, index) => rule !== rules?.[index])
  return hasKeptRule ? withSettingsIn(result, environment, { rules }) : result
}

/** True if only the off variation gains users, now and later. */
function isReduction(held: Rollout, next: Serve | undefined, offVariation: string | undefined): boolean {
  if (!next) return false
  if (!('rollout' in next)) return 'variation' in next && next.variation === offVariation
  const { weights } = next.rollout
  const heldWeight = (name: string) => held.weights.find(({ variation }) => variation === name)?.weight ?? 0
  return (
    sameJson(sharesOf({ rollout: { ...held, weights } }), sharesOf(next)) &&
    weights.every(({ variation, weight }) => variation === offVariation || weight <= heldWeight(variation))
  )
}

/** Takes the guards of the new fallthrough, which change no percentage. */
function keptFallthrough(held: Serve, next: Serve | undefined): Serve {
  if (!('rollout' in held) || !next || !('rollout' in next) || !next.rollout.guards || held.rollout.bandit) return held
  const names = held.rollout.weights.map(({ variation }) => variation)
  const guards = next.rollout.guards.filter(({ against }) => names.includes(against))
  return guards.length > 0 ? { rollout: { ...held.rollout, guards } } : held
}

function isSameRule(one: Rule, other: Rule): boolean {
  return one.id !== undefined && one.id === other.id ? true : sameJson(one.if, other.if)
}

/** Returns what decides how many users get each variation, now and later. */
function sharesOf(serve: Serve | undefined): unknown {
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
