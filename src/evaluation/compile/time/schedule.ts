import type { EffectiveSettings } from '../../model/effective-settings.ts'
import type { Rollout, SwitchStep, Weight } from '../../model/model.ts'
import { bucketsCount } from '../../model/names.ts'
import { type Compilation, CompileError, compilePart } from '../compilation.ts'
import { parseInstant } from './instant.ts'

/** A rollout's weights as bucket ranges, from a given time on. */
export interface Allocation<Share> {
  readonly fromMs: number
  /** The content of each range, in order. */
  readonly shares: readonly Share[]
  /** The bucket at which each range ends. The last is 10,000. */
  readonly ends: readonly number[]
}

/** Returns the instant of a step in a schedule. Throws CompileError if it is invalid or not after the previous one. */
function instantAfter(previousMs: number, at: string, path: string): number {
  const atMs = parseInstant(at)
  if (atMs === undefined) throw new CompileError('must be a valid RFC 3339 date-time', path)
  if (atMs <= previousMs) throw new CompileError('must be later than the previous step', path)
  return atMs
}

/** Returns the allocations of a rollout in chronological order. The first has no start. */
export function compileAllocations<Share>(
  rollout: Rollout,
  compileShare: (weight: Weight, path: string) => Share,
): Allocation<Share>[] {
  let lastMs = Number.NEGATIVE_INFINITY
  const allocations = [compileAllocation(rollout.weights, lastMs, '.weights', compileShare)]
  for (const [index, { at, weights }] of (rollout.schedule ?? []).entries()) {
    const path = `.schedule[${index}]`
    lastMs = instantAfter(lastMs, at, `${path}.at`)
    allocations.push(compileAllocation(weights, lastMs, `${path}.weights`, compileShare))
  }
  if (rollout.curve !== 'linear') return allocations
  // A ramp moves the end of each range to that of the next step, so all steps need the same ranges.
  const ranges = (rollout.schedule ?? []).map(({ weights }) => JSON.stringify(weights.map((one) => one.variation)))
  const other = ranges.findIndex((names) => names !== ranges[0])
  if (other < 0) return allocations
  throw new CompileError(
    'must have the same variations in the same order as the first step, because the curve is linear',
    `.schedule[${other}].weights`,
  )
}

function compileAllocation<Share>(
  weights: readonly Weight[],
  fromMs: number,
  path: string,
  compileShare: (weight: Weight, path: string) => Share,
): Allocation<Share> {
  let sum = 0
  const ends = weights.map(({ weight }) => {
    sum = toTenths(sum + weight)
    return sum
  })
  const hint = sum === 100 ? ': the weight of 25 % is 2500' : ''
  if (sum !== bucketsCount)
    throw new CompileError(`must sum to ${bucketsCount}, not ${sum}${hint}`, path, { code: 'WRONG_SUM', sum })
  return { fromMs, ends, shares: weights.map((weight, index) => compileShare(weight, `${path}[${index}]`)) }
}

/** Removes the rounding errors of weights with one decimal. */
function toTenths(weight: number): number {
  return Math.round(weight * 10) / 10
}

/** Returns the index of the allocation at `nowMs`. */
export function allocationAt(allocations: readonly Allocation<unknown>[], nowMs: number): number {
  let index = allocations.length - 1
  while (index > 0 && (allocations[index] as Allocation<unknown>).fromMs > nowMs) index--
  return index
}

/**
 * Returns the index of the share that contains `bucket` at `nowMs`. A linear ramp interpolates the ends between two
 * steps. Before the first step, nothing moves.
 */
export function shareAt(
  allocation: Allocation<unknown>,
  next: Allocation<unknown> | undefined,
  bucket: number,
  nowMs: number,
): number {
  const { ends, fromMs } = allocation
  const progress = next && fromMs !== Number.NEGATIVE_INFINITY ? (nowMs - fromMs) / (next.fromMs - fromMs) : 0
  const last = ends.length - 1
  for (let i = 0; i < last; i++) {
    const end = ends[i] as number
    const moved = progress === 0 ? end : end + (((next as Allocation<unknown>).ends[i] as number) - end) * progress
    if (bucket < moved) return i
  }
  return last
}

/** Returns the current ends of the ranges. Before `next`, a linear ramp interpolates and rounds them to buckets. */
export function endsAt<T>(
  allocation: Allocation<T>,
  next: Allocation<T> | undefined,
  nowMs: number,
): readonly number[] {
  const { fromMs, ends } = allocation
  if (!next || fromMs === Number.NEGATIVE_INFINITY) return ends
  const progress = (nowMs - fromMs) / (next.fromMs - fromMs)
  return ends.map((end, place) => Math.round(end + ((next.ends[place] as number) - end) * progress))
}

/**
 * Returns the current weights of a rollout, including its schedule and curve. Throws CompileError if they are invalid.
 */
export function computeCurrentWeights(rollout: Rollout, nowMs: number): Weight[] {
  const allocations = compileAllocations(rollout, ({ variation }) => variation)
  const index = allocationAt(allocations, nowMs)
  const allocation = allocations[index] as Allocation<string>
  const ends = endsAt(allocation, rollout.curve === 'linear' ? allocations[index + 1] : undefined, nowMs)
  return allocation.shares.map((variation, place) => ({
    variation,
    weight: toTenths((ends[place] as number) - (ends[place - 1] ?? 0)),
  }))
}

/** Returns whether a flag is on at a time. */
export type Switch = (nowMs: number) => boolean

/** Compiles a switch with a schedule. Ignores an invalid schedule. */
export function compileSwitch(
  enabled: boolean,
  schedule: readonly SwitchStep[],
  path: string,
  compilation: Compilation,
): Switch {
  const steps = compilePart(compilation, path, () => {
    let lastMs = Number.NEGATIVE_INFINITY
    return schedule.map((step, index) => {
      lastMs = instantAfter(lastMs, step.at, `[${index}].at`)
      return { atMs: lastMs, enabled: step.enabled }
    })
  })
  if (typeof steps === 'function') return () => enabled
  compilation.changesOnSchedule = true
  return (nowMs) => steps.findLast(({ atMs }) => atMs <= nowMs)?.enabled ?? enabled
}

/** Returns whether a flag with these settings is on. */
export function isOnAt(
  { enabled, switchSchedule }: Pick<EffectiveSettings, 'enabled' | 'switchSchedule'>,
  nowMs: number,
) {
  const step = switchSchedule.findLast(({ at }) => (parseInstant(at) ?? Number.POSITIVE_INFINITY) <= nowMs)
  return step?.enabled ?? enabled
}
