import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import { pickProperties } from '../../evaluation/model/flag-properties.ts'
import { isCompared } from '../../evaluation/model/is-compared.ts'
import type { FlagDefinition, Rollout } from '../../evaluation/model/model.ts'
import { listPendingSteps } from '../../evaluation/model/pending-steps.ts'
import { findDefaultRollout, findServable, resolveWeights } from '../../evaluation/model/served.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
/** Returns the values that an environment can serve, now or after the flag is turned on. */
export function pickVariationsInEffect(flag: FlagDefinition, environment: string): FlagDefinition['variations'] {
  return pickProperties(flag.variations, listServable(flag, environment))
}

/**
 * Experiments, guards and bandits start counting again whenever the list of variation names changes. Without `nowMs`,
 * every guarded schedule counts as still running.
 */
export function restartsEvidence(
  before: FlagDefinition,
  after: FlagDefinition,
  environment: string,
  nowMs = 0,
): boolean {
  return (
    !sameJson(Object.keys(before.variations), Object.keys(after.variations)) &&
    collectsEvidence(before, environment, nowMs)
  )
}

/** Returns the variations that someone can get in an environment. */
export function listServable(flag: FlagDefinition, environment: string): readonly string[] {
  return findServable(Object.keys(flag.variations), getEffectiveSettings(flag, environment).targeting)
}

/** All environments share an experiment, but it only counts users whom a percentage assigns. */
export function hasExperiment(flag: FlagDefinition, environment: string): boolean {
  return flag.experiment !== undefined && listRollouts(flag, environment).length > 0
}

function collectsEvidence(flag: FlagDefinition, environment: string, nowMs: number): boolean {
  if (hasExperiment(flag, environment)) return true
  const rollout = findDefaultRollout(flag, environment)
  if (!rollout || !isCompared(rollout, undefined)) return false
  const isSplit = resolveWeights({ rollout }, nowMs).filter(({ weight }) => weight > 0).length > 1
  return isSplit || rollout.bandit !== undefined || listPendingSteps(rollout, nowMs).length > 0
}

function listRollouts(flag: FlagDefinition, environment: string): readonly Rollout[] {
  const { fallthrough, rules = [] } = getEffectiveSettings(flag, environment).targeting
  return [fallthrough, ...rules.map(({ serve }) => serve)].flatMap((serve) =>
    serve && 'rollout' in serve ? serve.rollout : [],
  )
}
