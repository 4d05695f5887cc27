import type { Now } from '../../../base/clock.ts'
import { isProduction } from '../../../base/production.ts'
import {
  type Cell,
  clientReason,
  markPeriodMs,
  markReason,
  missingReason,
} from '../../../counters/evaluations/cells.ts'
import { countsKeptMs } from '../../../counters/evaluations/slice.ts'
import type { TakeCount } from './read-counts.ts'
import type { Usage } from './usage.ts'

const hourMs = 3_600_000

export interface AllUsageQuery {
  /** Start of the period of `evaluations`, `variations` and `clients`. It ends now. */
  readonly fromMs: number
  /** Number of hours to return separately, including the current one; at most `hoursMax`. */
  readonly hours: number
  readonly wants: (cell: Cell) => boolean
}

/** Hourly counts are available for 6 days. */
export const hoursMax = 144

/** Evaluations of a flag in all requested environments. */
export interface FlagTotals {
  readonly namespace: string
  readonly key: string
  evaluations: number
  /** End of the last minute, hour or day with an evaluation, or 0 if there was none in the last 90 days. */
  lastEvaluatedMs: number
  /** True if the period can have evaluations that `evaluations` lacks. */
  isMarked: boolean
  /** The served variations. */
  readonly variations: Set<string>
  readonly productionVariations: Set<string>
  /** Evaluations by hour, oldest first. */
  readonly hours: number[]
  /** Client families and keys that evaluated the flag. See `parseClients`. */
  readonly clients: Set<string>
}

/** A missing flag that clients requested. */
export interface MissedFlag {
  readonly namespace: string
  readonly environment: string
  /** Empty for the sum of all keys that were requested only once. */
  readonly key: string
  count: number
  lastAskedMs: number
}

export interface AllUsage {
  /** True if there were too many flags to count each separately. */
  readonly isPartial: boolean
  /** True if there were even too many to mark them. A flag without totals can then have evaluations. */
  readonly lacksFlags: boolean
  /** Start of the counts in the mesh, as far as this node knows. At most 90 days ago. */
  readonly countedSinceMs: number
  /** By `flagName`. */
  readonly flags: ReadonlyMap<string, FlagTotals>
  readonly missed: readonly MissedFlag[]
}

export function flagName(namespace: string, key: string): string {
  return `${namespace}|${key}`
}

/** Returns the evaluations of all flags in the whole mesh, in one pass over the counters. */
export function* readAllUsage(
  usage: Usage,
  now: Now,
  { fromMs, hours, wants }: AllUsageQuery,
): Generator<undefined, AllUsage> {
  const firstHourMs = (Math.floor(now.wallMs / hourMs) - hours + 1) * hourMs
  const oldestMs = now.wallMs - countsKeptMs
  let isPartial = false
  let lacksFlags = false
  const flags = new Map<string, FlagTotals>()
  const missed = new Map<string, MissedFlag>()
  let countedSinceMs = usage.evaluations.startedMs

  function selectCell(cell: Cell): TakeCount | undefined {
    if (cell.flag === '' && cell.reason !== missingReason) {
      return (_, __, toMs) => {
        isPartial ||= toMs >= fromMs
        lacksFlags ||= toMs >= fromMs && cell.reason !== markReason
      }
    }
    if (!wants(cell)) return undefined
    if (cell.reason === missingReason) {
      const one = getMissedFlag(missed, cell)
      return (count, _, toMs) => {
        if (toMs < fromMs) return
        one.count += count
        one.lastAskedMs = Math.max(one.lastAskedMs, Math.min(toMs, now.wallMs))
      }
    }
    const totals = getTotals(flags, cell, hours)
    if (cell.reason === clientReason) return (_, __, toMs) => toMs >= fromMs && totals.clients.add(cell.variation)
    if (cell.reason === markReason) return markTaker(totals, fromMs, now.wallMs)
    let isServed = false
    return (count, beganMs, toMs) => {
      if (beganMs < countedSinceMs && toMs > oldestMs) countedSinceMs = Math.max(beganMs, oldestMs)
      if (toMs > totals.lastEvaluatedMs) totals.lastEvaluatedMs = Math.min(toMs, now.wallMs)
      if (toMs < fromMs) return
      totals.evaluations += count
      if (!isServed) noteVariation(totals, cell)
      isServed = true
      if (beganMs < firstHourMs) return
      const hour = Math.floor((beganMs - firstHourMs) / hourMs)
      if (hour < hours) totals.hours[hour] = (totals.hours[hour] ?? 0) + count
    }
  }

  const always = { fromMs: 0, toMs: Number.POSITIVE_INFINITY, minutesFromMs: Number.POSITIVE_INFINITY }
  yield* usage.read(now, { ...always, hoursFromMs: hours > 0 ? firstHourMs : Number.POSITIVE_INFINITY, selectCell })
  return { isPartial, lacksFlags, countedSinceMs, flags, missed: [...missed.values()].filter(({ count }) => count > 0) }
}

function noteVariation({ variations, productionVariations }: FlagTotals, { environment, variation }: Cell): void {
  variations.add(variation)
  if (isProduction(environment)) productionVariations.add(variation)
}

function markTaker(totals: FlagTotals, fromMs: number, nowMs: number): TakeCount {
  return (_, __, toMs) => {
    totals.lastEvaluatedMs = Math.max(totals.lastEvaluatedMs, Math.min(toMs, nowMs))
    // A mark also stands for the later evaluations of its period.
    totals.isMarked ||= toMs + markPeriodMs >= fromMs
  }
}

function getTotals(flags: Map<string, FlagTotals>, { namespace, flag }: Cell, hours: number): FlagTotals {
  const name = flagName(namespace, flag)
  const held = flags.get(name)
  if (held !== undefined) return held
  const none = {
    evaluations: 0,
    lastEvaluatedMs: 0,
    isMarked: false,
    variations: new Set<string>(),
    productionVariations: new Set<string>(),
    clients: new Set<string>(),
  }
  const totals = { namespace, key: flag, ...none, hours: new Array<number>(hours).fill(0) }
  flags.set(name, totals)
  return totals
}

function getMissedFlag(missed: Map<string, MissedFlag>, { namespace, environment, flag: key }: Cell): MissedFlag {
  const name = `${namespace}|${environment}|${key}`
  const one = missed.get(name) ?? { namespace, environment, key, count: 0, lastAskedMs: 0 }
  missed.set(name, one)
  return one
}
