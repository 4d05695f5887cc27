import { sameJson } from '../../evaluation/model/values/same-json.ts'
import type { ChangeLog } from '../audit-log/change-log.ts'
import type { LogEntry } from '../audit-log/log-entry.ts'

/**
 * Returns the entry along with any adjacent retries of the same switch-off, oldest first. A retry is not a new
 * decision, so an undo treats them as one write.
 */
export function withRepetitions(
  log: Pick<ChangeLog, 'history' | 'definitionBefore'>,
  entry: LogEntry,
): readonly LogEntry[] {
  if (!entry.stops?.length || entry.stops.some(({ held }) => held)) return [entry]
  const history = log.history(entry.namespace, entry.kind, entry.key).toReversed()
  function repeats(index: number): boolean {
    const [earlier, later] = [history[index - 1], history[index]]
    if (!earlier || !later || earlier.actor.id !== later.actor.id || earlier.reason !== later.reason) return false
    return sameJson(earlier.stops, later.stops) && sameJson(log.definitionBefore(later), later.after)
  }
  let first = history.findIndex(({ id }) => id === entry.id)
  let end = first + 1
  while (repeats(first)) first--
  while (repeats(end)) end++
  return first < 0 ? [entry] : history.slice(first, end)
}
