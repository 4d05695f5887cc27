import { arrangeWeights } from '../../authoring/edits/arrange-weights.ts'
import { isDefaultStickiness } from '../../authoring/edits/default-stickiness.ts'
import { findRollout } from '../../authoring/edits/keep-hashes.ts'
import { FlagsError, type IssueCause } from '../../base/errors.ts'
import { computeCurrentWeights, isOnAt } from '../../evaluation/compile/time/schedule.ts'
import { getEffectiveSettings, toFlagPatch } from '../../evaluation/model/effective-settings.ts'
import { viewInEnvironment } from '../../evaluation/model/environment-view.ts'
import { addExistingUsersRules, assignedAttribute, takesVariationAway } from '../../evaluation/model/existing-users.ts'
import type { FlagDefinition, RolloutAlgorithm, Serve, Targeting, Weight } from '../../evaluation/model/model.ts'
import { bucketsCount } from '../../evaluation/model/names.ts'
import { resolveWeights } from '../../evaluation/model/served.ts'
import {
  createPercentageServe,
  createWeightedServe,
  findMainVariation,
  isInHundredths,
  toFallthroughPatch,
  withPercentage,
} from '../../evaluation/model/values/percentage.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { withoutUndefined } from '../../evaluation/model/values/well-formed.ts'

export interface RolloutRequest {
  /** 0 to 100 in steps of 0.01. */
  readonly percentage?: number
  readonly variation?: string
  /** The weights of all variations. Required without a percentage. */
  readonly weights?: readonly Weight[]
  /** The time of the change, as RFC 3339. Default: now. */
  readonly at?: string
  readonly environment: string
  /** The attribute by which existing users keep their variation. See `existing-users.ts`. */
  readonly keepExisting?: string
  /** The attributes that decide. A rollout keeps its own by default. */
  readonly bucketBy?: string | readonly string[]
  /** The hash that assigns subjects. A rollout keeps its own. */
  readonly algorithm?: RolloutAlgorithm
}

/**
 * Returns the merge patch that serves `variation` to `percentage` of the subjects that match no rule, or all variations
 * by `weights`. Ends a schedule and a bandit. With `at`, it adds a step to the schedule instead. An existing split keeps
 * its order, so that few users move. Throws INVALID.
 */
export function rolloutPatch(flag: FlagDefinition, request: RolloutRequest, nowMs: number): object {
  const { environment, keepExisting, algorithm, bucketBy, weights, at } = request
  const targeting = viewInEnvironment(flag, environment)
  const atMs = at === undefined ? nowMs : Date.parse(at)
  const stored = findRollout(targeting.fallthrough)
  const wanted = weights ?? buildWeights(flag, request, targeting, atMs)
  const serve = createWeightedServe(
    arrangeWeights(wanted, stored ? resolveWeights(targeting.fallthrough, atMs) : []),
    targeting.fallthrough,
  )
  const isImplied = isDefaultStickiness({ algorithm: algorithm ?? stored?.algorithm, bucketBy })
  const keepsAttribute = bucketBy === undefined || (isImplied && stored?.bucketBy === undefined)
  const split = keepsAttribute ? serve : withAttribute(serve, bucketBy, at && targeting.fallthrough)
  const hashed = algorithm === undefined ? split : withAlgorithm(split, algorithm, targeting.fallthrough)
  const fallthrough = at === undefined ? toFallthroughPatch(hashed) : withStep(targeting.fallthrough, hashed, at)
  const patch: { fallthrough: object; rules?: object } = { fallthrough }
  if (isImplied)
    patch.fallthrough = { ...fallthrough, rollout: { ...findRollout(fallthrough as Serve), bucketBy: null } }
  if (keepExisting !== undefined) {
    const former = { flag, targeting, weights: currentWeights(targeting.fallthrough, nowMs) }
    // While the flag is off, nobody has the feature. A rule would later hand it to all existing users.
    const isOn = isOnAt(getEffectiveSettings(flag, environment), nowMs)
    // Stored variations can also differ from the current ones, for example after a user signs in.
    if (keepExisting === assignedAttribute || (isOn && takesVariationAway(former, currentWeights(serve, nowMs))))
      patch.rules = addExistingUsersRules(former, keepExisting, new Date(nowMs).toISOString())
  }
  return toFlagPatch(environment, patch)
}

/** Returns the merge patch that adds a step to the schedule of a fallthrough, or replaces the one at the same time. */
function withStep(stored: Serve | undefined, next: Serve, at: string): object {
  if (!('rollout' in next)) return next
  const { weights, ...rollout } = next.rollout
  const former = stored && 'rollout' in stored ? stored.rollout : undefined
  const steps = (former?.schedule ?? []).filter((step) => Date.parse(step.at) !== Date.parse(at))
  const schedule = [...steps, { at, weights }].toSorted((one, other) => Date.parse(one.at) - Date.parse(other.at))
  // An environment that inherits the rollout gets a copy, which must serve the same until the new step.
  const { coverage, curve } = former ?? {}
  const current = { ...withoutUndefined({ coverage, curve }), weights: former?.weights ?? allTo(stored, weights) }
  return { variation: null, rollout: { ...rollout, ...current, schedule, waitingSteps: null } }
}

/** Returns weights that serve the variation in force to all, in the order of the next ones. */
function allTo(stored: Serve | undefined, next: readonly Weight[]): readonly Weight[] {
  const current = stored && 'variation' in stored ? stored.variation : ''
  const names = new Set([...next.map(({ variation }) => variation), ...(current === '' ? [] : [current])])
  return [...names].map((variation) => ({ variation, weight: variation === current ? bucketsCount : 0 }))
}

/** Throws INVALID. */
export function checkPercentage(percentage = Number.NaN): number {
  if (percentage >= 0 && percentage <= 100 && isInHundredths(percentage)) return percentage
  throw invalid('percentage', 'must be from 0 to 100 in steps of 0.01')
}

/** Returns the weights for the requested percentage. Throws INVALID. */
function buildWeights(
  flag: FlagDefinition,
  request: RolloutRequest,
  targeting: Targeting,
  nowMs: number,
): readonly Weight[] {
  const percentage = checkPercentage(request.percentage)
  const { variation = findMainVariation(flag) } = request
  if (variation === undefined) {
    // A variation that all users have would leave its percentage, and the others would change.
    const served = currentWeights(targeting.fallthrough, nowMs).filter(({ weight }) => weight > 0)
    const names = Object.keys(flag.variations).filter((name) => name !== targeting.offVariation)
    const unserved = names.filter((name) => !served.some((one) => one.variation === name))
    const advice = unserved.length > 0 ? `. No user gets these yet: ${unserved.join(', ')}` : ''
    throw invalid('variation', `is required, because the flag has no variation "on"${advice}`, { code: 'REQUIRED' })
  }
  const serve = createPercentageServe(percentage, Object.keys(flag.variations), targeting, variation)
  if (typeof serve !== 'string') return serve.rollout.weights
  // Without an off variation, the other users keep the proportions of the other variations.
  const isKnown = Object.hasOwn(flag.variations, variation)
  const weights = isKnown && withPercentage(currentWeights(targeting.fallthrough, nowMs), variation, percentage)
  if (weights) return weights
  throw invalid(
    'variation',
    isKnown ? 'does not say what the other users get. Set the percentage of each variation (`weights`)' : serve,
  )
}

/** Splits by these attributes. Throws INVALID for a later step of a rollout with others, which would change it now. */
function withAttribute(serve: Serve, bucketBy: string | readonly string[], stored: Serve | '' | undefined): Serve {
  if (!('rollout' in serve)) return serve
  const current = stored && 'rollout' in stored ? (stored.rollout.bucketBy ?? 'targetingKey') : bucketBy
  if (!sameJson(current, bucketBy)) throw invalid('bucketBy', `must stay ${JSON.stringify(current)} in a schedule`)
  return { rollout: { ...serve.rollout, bucketBy } }
}

/** Returns the rollout with this hash. Throws INVALID if the flag already has percentages with another one. */
function withAlgorithm(serve: Serve, algorithm: RolloutAlgorithm, before: Serve | undefined): Serve {
  if (!('rollout' in serve)) return serve
  const stored = before && 'rollout' in before ? (before.rollout.algorithm ?? 'flags') : algorithm
  if (stored !== algorithm)
    throw invalid(
      'algorithm',
      `must stay "${stored}", because users would otherwise get other variations. To assign them again, set it in the flag: fallthrough.rollout.algorithm`,
    )
  return { rollout: { ...serve.rollout, algorithm } }
}

function currentWeights(serve: Serve | undefined, nowMs: number): readonly Weight[] {
  if (!serve || 'jsonLogic' in serve) return []
  return 'variation' in serve
    ? [{ variation: serve.variation, weight: bucketsCount }]
    : computeCurrentWeights(serve.rollout, nowMs)
}

export function invalid(path: string, message: string, cause?: IssueCause): FlagsError {
  return new FlagsError('INVALID', `${path} ${message}. Nothing was changed.`, { faults: [{ path, message, cause }] })
}
