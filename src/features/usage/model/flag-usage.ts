import type { Now } from '../../../base/clock.ts'
import {
  type Cell,
  clientReason,
  markPeriodMs,
  markReason,
  missingReason,
} from '../../../counters/evaluations/cells.ts'
import { type Clients, parseClients } from './clients.ts'
import type { TakeCount } from './read-counts.ts'
import type { Usage } from './usage.ts'

const hourMs = 3_600_000

export interface FlagUsageQuery {
  readonly namespace: string
  readonly flag: string
  readonly fromMs: number
  readonly toMs: number
  readonly by: 'variation' | 'environment' | 'hour' | 'hourAndVariation'
  /** Environments to include. Default: all. */
  readonly environments?: readonly string[] | undefined
}

/** The count of one variation, environment or period. */
export interface PartialCount {
  /** Empty if the evaluation returned none. */
  readonly variation?: string
  readonly environment?: string
  readonly fromMs?: number
  readonly toMs?: number
  readonly count: number
}

export interface FlagUsage extends Clients {
  readonly evaluations: number
  /** True if a node was beyond its limit, and has only marked some evaluations of the flag. */
  readonly isPartial: boolean
  /** End of the last minute, hour or day with an evaluation, or null if there was none in the last 90 days. */
  readonly lastEvaluatedMs: number | null
  /** Periods are in chronological order, other counts in descending order. */
  readonly counts: readonly PartialCount[]
}

/**
 * Returns a flag's evaluations across the mesh. A period that overlaps the requested range counts in full. Periods are
 * minutes for the last hour, hours for the last 6 days, and days before that.
 */
export function* readFlagUsage(usage: Usage, now: Now, query: FlagUsageQuery): Generator<undefined, FlagUsage> {
  const { namespace, flag, fromMs, toMs, by, environments } = query
  const parts = new Map<string, PartialCount>()
  const clients = new Set<string>()
  let evaluations = 0
  let lastMs = 0
  let isPartial = false

  function selectCell(cell: Cell): TakeCount | undefined {
    if (cell.flag !== flag || cell.namespace !== namespace || cell.reason === missingReason) return undefined
    if (cell.reason === markReason) {
      return (_count, beganMs, endMs) => {
        isPartial ||= endMs + markPeriodMs >= fromMs && beganMs < toMs
        // A mark names no environment.
        if (!environments) lastMs = Math.max(lastMs, Math.min(endMs, now.wallMs))
      }
    }
    if (environments?.includes(cell.environment) === false) return undefined
    return (count, beganMs, endMs) => {
      const isAsked = endMs >= fromMs && beganMs < toMs
      if (cell.reason === clientReason) {
        if (isAsked) clients.add(cell.variation)
        return
      }
      lastMs = Math.max(lastMs, Math.min(endMs, now.wallMs))
      if (!isAsked) return
      evaluations += count
      const part = identifyGroup(cell, by, [beganMs, endMs])
      const name = Object.values(part).join('|')
      parts.set(name, { ...part, count: (parts.get(name)?.count ?? 0) + count })
    }
  }

  const since = { fromMs: 0, toMs: Number.POSITIVE_INFINITY, hoursFromMs: fromMs, minutesFromMs: fromMs }
  yield* usage.read(now, { ...since, selectCell })
  const order = (a: PartialCount, b: PartialCount) => (a.fromMs ?? 0) - (b.fromMs ?? 0) || b.count - a.count
  return {
    evaluations,
    isPartial,
    lastEvaluatedMs: lastMs === 0 ? null : lastMs,
    counts: [...parts.values()].sort(order),
    ...parseClients(clients),
  }
}

function identifyGroup(
  cell: Cell,
  by: FlagUsageQuery['by'],
  [fromMs, toMs]: readonly [number, number],
): Omit<PartialCount, 'count'> {
  if (by === 'variation') return { variation: cell.variation }
  if (by === 'environment') return { environment: cell.environment }
  const beginMs = Math.floor(fromMs / hourMs) * hourMs
  const period = { fromMs: beginMs, toMs: Math.max(toMs, beginMs + hourMs) }
  return by === 'hour' ? period : { ...period, variation: cell.variation }
}
