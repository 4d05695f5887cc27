import { isProduction } from '../../../base/production.ts'
import { defaultEnvironment, getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import { findRenameTarget } from '../../../evaluation/model/former-key.ts'
import type { FlagDefinition, Weight } from '../../../evaluation/model/model.ts'
import { bucketsCount } from '../../../evaluation/model/names.ts'
import { listPendingSteps } from '../../../evaluation/model/pending-steps.ts'
import {
  findDefaultRollout,
  listStepTimes,
  resolveDefaultResult,
  resolveWeights,
} from '../../../evaluation/model/served.ts'

/** Returns the environments that decide whether a release is finished: those for production, or else all. */
export function pickDecidingEnvironments(names: readonly string[]): readonly string[] {
  const production = names.filter(isProduction)
  return production.length > 0 ? production : [defaultEnvironment, ...names]
}

/** Returns the variation that all users have in these environments, or undefined if the flag is not fully released. */
export function findReleasedVariation(
  flag: FlagDefinition,
  environments: readonly string[],
  nowMs: number,
): string | undefined {
  if (flag.lifecycle === 'permanent' || findRenameTarget(flag) !== undefined) return undefined
  const [variation, ...others] = new Set(environments.map((name) => onlyVariation(flag, name, nowMs)))
  return others.length === 0 ? variation : undefined
}

function onlyVariation(flag: FlagDefinition, environment: string, nowMs: number): string | undefined {
  const { enabled, weights } = resolveDefaultResult(flag, environment, nowMs)
  const {
    rules = [],
    overrides = {},
    prerequisites = [],
    offVariation,
  } = getEffectiveSettings(flag, environment).targeting
  const whole = (shares: readonly Weight[]) => shares.find(({ weight }) => weight === bucketsCount)?.variation
  const variation = whole(weights)
  if (!enabled || variation === undefined || variation === offVariation || prerequisites.length > 0) return undefined
  const isSettled =
    listStepTimes(flag, environment).every((atMs) => atMs <= nowMs) &&
    listPendingSteps(findDefaultRollout(flag, environment), nowMs).length === 0 &&
    rules.every(({ serve }) => whole(resolveWeights(serve, nowMs)) === variation) &&
    Object.values(overrides).every((targets) => Object.values(targets).every((served) => served === variation))
  return isSettled ? variation : undefined
}
