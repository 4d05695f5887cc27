import { getEffectiveSettings } from './effective-settings.ts'
import type { Flag, FlagDefinition, Rollout, Serve, Targeting, Weight } from './model.ts'
import type { PendingStep } from './pending-steps.ts'
import { listPendingSteps } from './pending-steps.ts'

/** The default result of a flag in an environment, for users without a matching rule. */
export interface DefaultResult {
  readonly enabled: boolean
  /** Shares of all users in basis points. Empty if the result is an expression or has no value. */
  readonly weights: readonly Weight[]
}

export function resolveDefaultResult(flag: FlagDefinition, environment: string, nowMs: number): DefaultResult {
  const { enabled, switchSchedule, targeting } = getEffectiveSettings(flag, environment)
  const step = switchSchedule.findLast(({ at }) => Date.parse(at) <= nowMs)
  const { fallthrough, offVariation } = targeting
  const weights = resolveWeights(fallthrough, nowMs)
  const coverage = fallthrough && 'rollout' in fallthrough ? fallthrough.rollout.coverage : undefined
  return { enabled: step?.enabled ?? enabled, weights: covered(weights, coverage, offVariation) }
}

/** Users outside the coverage get the off variation. */
function covered(weights: readonly Weight[], coverage = 10_000, off: string | undefined): readonly Weight[] {
  if (coverage === 10_000) return weights
  const inside = weights.map(({ variation, weight }) => ({
    variation,
    weight: Math.round((weight * coverage) / 10_000),
  }))
  if (off === undefined) return inside
  const outside = 10_000 - inside.reduce((sum, { weight }) => sum + weight, 0)
  if (!inside.some(({ variation }) => variation === off)) return [...inside, { variation: off, weight: outside }]
  const index = inside.findIndex(({ variation }) => variation === off)
  return inside.map((one, i) => (i === index ? { ...one, weight: one.weight + outside } : one))
}

/** Returns the current weights, ignoring coverage. A fixed variation gets the full weight. */
export function resolveWeights(serve: Serve | undefined, nowMs: number): readonly Weight[] {
  if (!serve || 'jsonLogic' in serve) return []
  return 'variation' in serve ? [{ variation: serve.variation, weight: 10_000 }] : scheduled(serve.rollout, nowMs)
}

/**
 * Applies the schedule with the local clock. Unlike `computeCurrentWeights`, it accepts drafts whose weights or steps
 * are not valid yet, and rounds each weight instead of the ends of the ranges.
 */
function scheduled({ weights, schedule = [], curve }: Rollout, nowMs: number): readonly Weight[] {
  const index = schedule.findLastIndex(({ at }) => Date.parse(at) <= nowMs)
  const step = schedule[index]
  const next = schedule[index + 1]
  if (!step) return weights
  if (curve !== 'linear' || !next) return step.weights
  const from = Date.parse(step.at)
  const to = Date.parse(next.at)
  const gone = (nowMs - from) / (to - from)
  return step.weights.map(({ variation, weight }, i) => {
    return { variation, weight: Math.round(weight + gone * ((next.weights[i]?.weight ?? weight) - weight)) }
  })
}

/** Returns a two-variation flag's rollout share in basis points, or undefined for other flags. */
export function findRolloutShare(flag: FlagDefinition, { weights }: DefaultResult): number | undefined {
  if (Object.keys(flag.variations).length > 2 || weights.length === 0) return undefined
  const off = findOffVariation(flag)
  return weights.filter(({ variation }) => variation !== off).reduce((sum, { weight }) => sum + weight, 0)
}

/** Returns the variation that users in the rollout get. */
export function findOnVariation(flag: FlagDefinition): string {
  const off = findOffVariation(flag)
  return Object.keys(flag.variations).find((name) => name !== off) ?? ''
}

/** Returns the variation that users outside the rollout get from a two-variation flag. */
export function findOffVariation({ variations, offVariation }: FlagDefinition): string {
  const names = Object.keys(variations)
  return offVariation ?? (names.includes('off') ? 'off' : (names[1] ?? ''))
}

/** Returns the rollout in an environment's default rule, if it has one. */
export function findDefaultRollout(flag: FlagDefinition, environment: string): Rollout | undefined {
  const { fallthrough } = getEffectiveSettings(flag, environment).targeting
  return fallthrough && 'rollout' in fallthrough ? fallthrough.rollout : undefined
}

/** Returns the times of all scheduled steps in an environment, oldest first. */
export function listStepTimes(flag: FlagDefinition, environment: string): readonly number[] {
  const { switchSchedule, targeting } = getEffectiveSettings(flag, environment)
  const serves = [targeting.fallthrough, ...(targeting.rules ?? []).map(({ serve }) => serve)]
  const steps = serves.flatMap((serve) => (serve && 'rollout' in serve ? (serve.rollout.schedule ?? []) : []))
  return [...switchSchedule, ...steps].map(({ at }) => Date.parse(at)).sort((a, b) => a - b)
}

/** A flag that splits users between variations in an environment, or has a step pending. */
export interface RunningRollout {
  readonly flag: Flag
  readonly rollout: Rollout
  /** The current shares of all users. */
  readonly weights: readonly Weight[]
  readonly next: PendingStep | undefined
}

/** Returns the rollouts in progress. Scheduled ones come first, by next step, and then the most recently changed. */
export function listRunningRollouts(
  flags: Iterable<Flag>,
  environment: string,
  nowMs: number,
): readonly RunningRollout[] {
  const found = [...flags].flatMap((flag) => findRunningRollout(flag, environment, nowMs) ?? [])
  const dueMs = ({ at }: PendingStep) => (at === undefined ? nowMs : Date.parse(at))
  return found.sort((a, b) => {
    if (a.next && b.next) return dueMs(a.next) - dueMs(b.next)
    return Number(Boolean(b.next)) - Number(Boolean(a.next)) || (a.flag.version < b.flag.version ? 1 : -1)
  })
}

function findRunningRollout(flag: Flag, environment: string, nowMs: number): RunningRollout | undefined {
  const rollout = findDefaultRollout(flag, environment)
  if (!rollout) return undefined
  const { enabled, weights } = resolveDefaultResult(flag, environment, nowMs)
  const [next] = listPendingSteps(rollout, nowMs)
  const isDivided = weights.filter(({ weight }) => weight > 0).length > 1
  return enabled && (next || isDivided) ? { flag, rollout, weights, next } : undefined
}

/** Returns the variations that some user can get with these settings. An expression can return any of them. */
export function findServable(
  names: readonly string[],
  { rules = [], overrides = {}, fallthrough, offVariation }: Targeting,
): readonly string[] {
  const served = [fallthrough, ...rules.map(({ serve }) => serve)].flatMap((serve) => {
    if (!serve || 'variation' in serve) return serve?.variation
    if ('jsonLogic' in serve) return serve.jsonLogic === null ? [] : names
    return [serve.rollout, ...(serve.rollout.schedule ?? [])].flatMap(({ weights }) =>
      weights.map(({ variation }) => variation),
    )
  })
  const used = new Set([offVariation, ...served, ...Object.values(overrides).flatMap(Object.values)])
  return names.filter((name) => used.has(name))
}

export function findFalseVariation({ variations }: Pick<FlagDefinition, 'variations'>): string | undefined {
  return Object.keys(variations).find((name) => variations[name] === false)
}
