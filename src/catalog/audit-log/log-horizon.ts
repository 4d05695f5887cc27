import type { Now } from '../../base/clock.ts'
import { stampToWallMs } from '../../base/register.ts'
import { parseRulesetKey } from '../../base/register-keys.ts'
import type { Collection } from '../../replica/ports.ts'
import type { LogEntry } from './log-entry.ts'
import { defaultLogMs } from './rules-retention.ts'

export interface LogHorizonDeps {
  readonly collection: Pick<Collection, 'heads'>
  /** Returns null for an empty log, and undefined if the entry is unreadable. */
  readonly oldest: () => Pick<LogEntry, 'at' | 'prev' | 'version'> | null | undefined
  readonly limits: { readonly keptMs?: number | undefined }
  /** True if the log may have dropped entries before their time. */
  readonly isNearlyFull: () => boolean
  readonly now: () => Now
}

/**
 * Returns a function that returns the wall clock ms from which the log has every change.
 *
 * An entry without `prev` was written to an empty log. That is the first change of a mesh, or the first after all
 * entries have expired. Older flags reveal the second case, in which nothing has changed for the lifetime of an entry.
 */
export function createLogHorizon({ collection, oldest, limits, isNearlyFull, now }: LogHorizonDeps): () => number {
  const { keptMs = defaultLogMs } = limits
  /** The search reads all registers. */
  let searched: { readonly version: string; readonly hasOlder: boolean } | undefined

  function hasOlderThan(version: string): boolean {
    for (const { key, stamp } of collection.heads()) if (stamp < version && parseRulesetKey(key)) return true
    return false
  }

  return () => {
    const first = oldest()
    if (first === undefined) return now().wallMs
    // `~` sorts after all stamps.
    if (!first) return hasOlderThan('~') ? now().wallMs - keptMs : Number.NEGATIVE_INFINITY
    const { at, prev, version } = first
    if (prev !== null) {
      // If the entry before it has expired, nothing has changed since the start of the retention time.
      const keptSinceMs = now().wallMs - keptMs
      const hasExpired = stampToWallMs(String(prev?.version)) < keptSinceMs && !isNearlyFull()
      return hasExpired ? Math.min(Date.parse(at), keptSinceMs) : Date.parse(at)
    }
    if (searched?.version !== version) searched = { version, hasOlder: hasOlderThan(version) }
    return searched.hasOlder ? Date.parse(at) - keptMs : Number.NEGATIVE_INFINITY
  }
}
