import { yieldEvery } from '../../base/pauses/yield-every.ts'
import { stampToWallMs } from '../../base/register.ts'
import type { LogEntry } from '../../catalog/audit-log/log-entry.ts'
import { withScheduled } from '../../catalog/audit-log/scheduled-entries.ts'
import type { Catalog } from '../../catalog/ports.ts'
import { listScheduledInstants, type ScheduledInstant } from '../../evaluation/compile/time/scheduled-instants.ts'
import type { Flag, Segment } from '../../evaluation/model/model.ts'

export interface Period {
  /** Inclusive, wall clock ms. */
  readonly fromMs: number
  /** Exclusive, wall clock ms. */
  readonly toMs: number
}

/** Caches each current definition's scheduled times, because finding them for 20,000 flags takes half a second. */
const instantsOf = new WeakMap<Flag | Segment, readonly ScheduledInstant[]>()

/** Adds the scheduled changes of a period to its entries. The writes that scheduled them can be older. */
export async function withScheduledWithin(
  catalog: Pick<Catalog, 'flags' | 'segments' | 'ruleset' | 'log'>,
  entries: readonly LogEntry[],
  period: Period,
  isAsked: (resource: Flag | Segment) => boolean,
): Promise<readonly LogEntry[]> {
  const known = new Set<string>(entries.map(({ version }) => version))
  const earlier: LogEntry[] = []
  for (const entry of entries) {
    const { before, kind } = entry
    if (before === null || known.has(before) || (kind !== 'flag' && kind !== 'segment')) continue
    const at = new Date(stampToWallMs(before)).toISOString()
    earlier.push({ ...entry, version: before as LogEntry['version'], at, after: catalog.log.definitionBefore(entry) })
  }
  for (const entry of await yieldEvery(currentSchedules(catalog, period, isAsked)))
    if (!known.has(entry.version)) earlier.push(entry)
  const all = withScheduled([...entries, ...earlier], period.toMs)
  return all.filter((entry) => !earlier.includes(entry) && Date.parse(entry.at) >= period.fromMs)
}

/** Returns the last writes of flags and segments whose schedule took effect in the period. */
function* currentSchedules(
  { ruleset, flags, segments }: Pick<Catalog, 'flags' | 'segments' | 'ruleset'>,
  { fromMs, toMs }: Period,
  isAsked: (resource: Flag | Segment) => boolean,
): Generator<undefined, LogEntry[]> {
  const found: LogEntry[] = []
  for (const namespace of ruleset.namespaces())
    for (const store of [flags, segments])
      for (const resource of store === flags ? ruleset.flags(namespace) : ruleset.segments(namespace)) {
        yield
        if (!isAsked(resource)) continue
        const instants = instantsOf.get(resource) ?? listScheduledInstants(resource)
        instantsOf.set(resource, instants)
        const sinceMs = Math.max(fromMs, Date.parse(resource.updatedAt) + 1)
        if (instants.some(({ atMs, registers }) => registers.length > 0 && atMs >= sinceMs && atMs < toMs))
          found.push(...store.history(namespace, resource.key, 1))
      }
  return found
}
