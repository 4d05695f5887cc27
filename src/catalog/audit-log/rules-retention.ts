import { isLogKey } from '../../base/register-keys.ts'
import { keepAll, type Retention } from '../../replica/retention.ts'
import { deletionKeptMs, isGenuine, type Sha256 } from './log-entry.ts'

/** 90 days. */
export const defaultLogMs = 90 * 86_400_000

export interface RulesRetentionOptions {
  /**
   * Milliseconds for which nodes remember a deletion. A node that was away for longer restarts from the state of the
   * mesh. Default: 30 days.
   */
  readonly tombstoneMs?: number
  /** Milliseconds for which nodes keep audit log entries. Default: 90 days. */
  readonly logMs?: number
  /** Maximum number of audit log entries. Nodes keep the newest. Default: 100,000. */
  readonly logEntriesMax?: number
  /** Maximum bytes of audit log entries. Nodes keep the newest. Default: 100 MB. */
  readonly logBytesMax?: number
  readonly sha256: Sha256
}

/**
 * Returns the retention of the collection `rules`. Flags, segments and keys stay until they are deleted. The audit log
 * has its own limits for time, number and size.
 */
export function rulesRetention(options: RulesRetentionOptions): Retention {
  const {
    tombstoneMs = deletionKeptMs,
    logMs = defaultLogMs,
    logEntriesMax = 100_000,
    logBytesMax = 1e8,
    sha256,
  } = options
  const others = keepAll(tombstoneMs)
  return {
    tombstoneMs,
    keptMsOf: (record, get) => (isLogKey(record.key) ? logMs : others.keptMsOf(record, get)),
    isCounted: isLogKey,
    newestMax: logEntriesMax,
    newestBytesMax: logBytesMax,
    isGenuine: (record) => isGenuine(record, sha256),
  }
}
