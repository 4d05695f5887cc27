import { getEffectiveSettings, toFlagPatch } from '../../../evaluation/model/effective-settings.ts'
import type { Flag, Serve, Weight } from '../../../evaluation/model/model.ts'
import { findDefaultRollout, resolveDefaultResult } from '../../../evaluation/model/served.ts'
import { sameJson } from '../../../evaluation/model/values/same-json.ts'

/** 100% in basis points. */
export const totalWeight = 10_000

/** True if the flag is on and divides users by percentage. An experiment only counts those users. */
export function isEnrolling(flag: Flag, environment: string, nowMs: number): boolean {
  return resolveDefaultResult(flag, environment, nowMs).enabled && hasSplit(flag, environment)
}

export function hasSplit(flag: Flag, environment: string): boolean {
  const { fallthrough, rules = [] } = getEffectiveSettings(flag, environment).targeting
  return [fallthrough, ...rules.map(({ serve }) => serve)].some(isSplit)
}

/** Returns the current split, or else an even one. Undefined if a rule, schedule or bandit controls the split. */
export function suggestSplit(flag: Flag, environment: string, nowMs: number): readonly Weight[] | undefined {
  const rollout = findDefaultRollout(flag, environment)
  const lastStep = rollout?.schedule?.at(-1)
  if (rollout?.bandit || rollout?.waitingSteps || (lastStep && Date.parse(lastStep.at) > nowMs)) return undefined
  if (rollout && hasSeveralVariations(lastStep ?? rollout)) return lastStep?.weights ?? rollout.weights
  if (getEffectiveSettings(flag, environment).targeting.rules?.some(({ serve }) => isSplit(serve))) return undefined
  const names = Object.keys(flag.variations)
  const share = Math.floor(totalWeight / names.length)
  return names.map((variation, index) => ({ variation, weight: share + Number(index < totalWeight % names.length) }))
}

/** Returns the merge patch that turns the flag on with this split. It leaves out what is already in place. */
export function planStart(
  flag: Flag,
  environment: string,
  weights: readonly Weight[] | undefined,
  nowMs: number,
): object {
  const {
    schedule,
    curve: _curve,
    release: _release,
    ...kept
  } = findDefaultRollout(flag, environment) ?? { weights: [] }
  const isChanged = weights && !sameJson(weights, schedule?.at(-1)?.weights ?? kept.weights)
  // The last step of a finished schedule would override the new weights.
  const rollout = { ...kept, weights, ...(schedule && { schedule: null, curve: null, release: null }) }
  const settings = {
    ...(!resolveDefaultResult(flag, environment, nowMs).enabled && { enabled: true }),
    ...(isChanged && { fallthrough: { rollout } }),
  }
  return Object.keys(settings).length > 0 ? toFlagPatch(environment, settings) : {}
}

function isSplit(serve: Serve | undefined): boolean {
  if (!serve || !('rollout' in serve)) return false
  return [serve.rollout, ...(serve.rollout.schedule ?? [])].some(hasSeveralVariations)
}

function hasSeveralVariations({ weights }: { readonly weights: readonly Weight[] }): boolean {
  return weights.filter(({ weight }) => weight > 0).length > 1
}
