import { recentDeletionMs } from '../../base/register.ts'
import { isLogKey, parseEndedKey } from '../../base/register-keys.ts'
import type { Retention } from '../../replica/retention.ts'
import { isGenuine, type Sha256 } from './log-entry.ts'

/** 90 days. */
export const defaultLogMs = 90 * 86_400_000

export interface RulesRetentionOptions {
  /** Milliseconds for which nodes keep audit log entries. Default: 90 days. */
  readonly logMs?: number
  /** Maximum number of audit log entries. Nodes keep the newest. Default: 100,000. */
  readonly logEntriesMax?: number
  /** Maximum bytes of audit log entries. Nodes keep the newest. Default: 100 MB. */
  readonly logBytesMax?: number
  readonly sha256: Sha256
}

/**
 * Returns the retention of the collection `rules`. Flags, segments, keys and their tombstones stay. The audit log has
 * its own limits for time, number and size.
 */
export function rulesRetention(options: RulesRetentionOptions): Retention {
  const { logMs = defaultLogMs, logEntriesMax = 100_000, logBytesMax = 1e8, sha256 } = options
  return {
    hasDeletions: true,
    getRetentionMs({ key }) {
      if (isLogKey(key)) return logMs
      // The end of a session names a person, and replaces no value.
      return parseEndedKey(key) === undefined ? Number.POSITIVE_INFINITY : recentDeletionMs
    },
    isCounted: isLogKey,
    newestMax: logEntriesMax,
    newestBytesMax: logBytesMax,
    isGenuine: (record) => isGenuine(record, sha256),
  }
}
