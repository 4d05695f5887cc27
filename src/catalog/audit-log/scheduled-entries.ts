import { murmur128Half } from '../../base/hashing/murmur128.ts'
import { stampToWallMs } from '../../base/register.ts'
import type { Stamp } from '../../crdt/stamp.ts'
import { parseInstant } from '../../evaluation/compile/time/instant.ts'
import { listScheduledInstants, type ScheduledInstant } from '../../evaluation/compile/time/scheduled-instants.ts'
import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, SegmentDefinition } from '../../evaluation/model/model.ts'
import type { LogEntry } from './log-entry.ts'

/** The write that scheduled a change, from the audit log or the ruleset. */
interface Scheduling extends Pick<LogEntry, 'namespace' | 'kind' | 'key' | 'node' | 'after'> {
  readonly version: string
}

const encoder = new TextEncoder()

const schedule = { id: 'schedule', name: 'schedule', from: '' }

/**
 * Returns a scheduled change as an entry of the history. Nodes do not store it; each computes the same entry from the
 * definition.
 */
export function scheduledEntry(write: Scheduling, { atMs, registers }: ScheduledInstant): LogEntry {
  const { namespace, kind, key, node, after } = write
  const version = write.version as Stamp
  return {
    namespace,
    kind,
    key,
    version,
    node,
    after,
    registers,
    at: new Date(atMs).toISOString(),
    change: 'updated',
    actor: schedule,
    reason: describeReason(after as FlagDefinition, atMs, registers),
    before: version,
    conflict: false,
    id: deriveId(`${namespace}|${kind}|${key}|${atMs}`),
    saw: version,
    prev: null,
    nonce: '',
  }
}

/** Returns 32 hex digits, like the ids of other entries. Webhooks use them to detect duplicates. */
function deriveId(name: string): string {
  const halves = [name, `${name}|`].map((text) => murmur128Half(encoder.encode(text)))
  return halves.flatMap(({ high, low }) => [high, low].map((part) => part.toString(16).padStart(8, '0'))).join('')
}

function describeReason(definition: FlagDefinition, atMs: number, registers: readonly string[]): string {
  const [register = '', ...others] = registers
  const environment = /^switch\|(.+)$/.exec(register)?.[1]
  if (environment === undefined || others.length > 0) return 'A scheduled change took effect.'
  const step = getEffectiveSettings(definition, environment).switchSchedule.find(({ at }) => parseInstant(at) === atMs)
  return `The schedule turned the flag ${step?.enabled ? 'on' : 'off'}.`
}

/** One week shows each recurring change once. Any more would bury the changes that people made. */
const recurringMs = 7 * 86_400_000

/**
 * Adds scheduled changes to a history, whose entries are newest first: those that took effect after a write and before
 * the next one of the same flag or segment. `untilMs` is the exclusive end of the period. With `recurs`, contains the
 * changes of recurring hours in the last week.
 */
export function withScheduled(entries: readonly LogEntry[], untilMs: number, recurs = false): readonly LogEntry[] {
  const replacedMs = new Map<string, number>()
  const scheduled = entries.flatMap((entry) => {
    const name = `${entry.namespace}|${entry.kind}|${entry.key}`
    const fromMs = Date.parse(entry.at)
    const toMs = replacedMs.get(name) ?? untilMs
    replacedMs.set(name, fromMs)
    if (!hasSchedule(entry)) return []
    const recurringFromMs = recurs ? Math.max(fromMs, untilMs - recurringMs) : untilMs
    const fromWhen = recurringFromMs < toMs ? recurringFromMs : undefined
    return listScheduledInstants(entry.after as FlagDefinition | SegmentDefinition, fromWhen)
      .filter(({ atMs, registers }) => registers.length > 0 && atMs > fromMs && atMs < toMs)
      .map((instant) => scheduledEntry(entry, instant))
  })
  if (scheduled.length === 0) return entries
  return [...scheduled, ...entries].sort((a, b) => Date.parse(b.at) - Date.parse(a.at))
}

/** Returns the scheduled changes that took effect before a write, which may have replaced their schedule. */
export function scheduledBefore(entry: LogEntry, definition: unknown): readonly LogEntry[] {
  if (entry.before === null) return []
  const at = new Date(stampToWallMs(entry.before)).toISOString()
  const earlier = { ...entry, version: entry.before as Stamp, at, after: definition }
  return withScheduled([earlier], Date.parse(entry.at), true).filter((one) => one !== earlier)
}

function hasSchedule({ kind, after }: LogEntry): boolean {
  return (kind === 'flag' || kind === 'segment') && typeof after === 'object' && after !== null
}
