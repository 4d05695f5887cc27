import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { wallMsOf } from '../../base/register.ts'
import type { Period } from '../../base/uptime.ts'
import { DataDirectory } from '../../storage/data-directory.ts'

/** A node that serves anyone saves its counters or its uptime well within this time. */
export const unrecordedMsMax = 600_000
/** Even an idle node saves the time of its last contact with a peer this often. */
const contactEveryMs = 3_600_000

export interface Database {
  /** The time of its last change, or 0 if it is empty. */
  readonly storedWallMs: number
  readonly lastContactWallMs: number
  readonly wasClosed: boolean
}

export interface StoredUptime {
  readonly periods: readonly Period[]
  /** The node crashed at some point in each of these periods, so it may have been serving during them. */
  readonly crashes: readonly Period[]
  /** Until this time, `periods` is an estimate that leaves out any outages. */
  readonly estimatedUntilMs?: number | undefined
  /** True if nothing shows even roughly when the node crashed. */
  readonly isGuess?: boolean
}

/** Versions up to 0.5.0 record no uptime, so they count as serving until their last sign of life. */
export function estimateUptime(dataDir: string, database: Database, nowMs: number): StoredUptime {
  const { storedWallMs, lastContactWallMs, wasClosed } = database
  if (wasClosed) return { periods: [[0, storedWallMs]], crashes: [] }
  const crashAfter = (signMs: number, withinMs: number): StoredUptime => ({
    periods: [[0, signMs]],
    crashes: [[signMs, Math.min(nowMs, signMs + withinMs)]],
  })
  // The flags may not have changed for weeks before a crash, but a node that serves anyone keeps saving its counters.
  const countedMs = readLastCountedMs(join(dataDir, 'usage'))
  if (countedMs !== undefined) return crashAfter(Math.max(storedWallMs, countedMs), unrecordedMsMax)
  const hasMissedContact = storedWallMs - lastContactWallMs < contactEveryMs && nowMs - storedWallMs > contactEveryMs
  if (hasMissedContact) return crashAfter(storedWallMs, contactEveryMs)
  // It may have been serving until a moment ago, so assuming an outage could rewind finished releases.
  return { periods: [], crashes: [[storedWallMs, nowMs]], isGuess: true }
}

function readLastCountedMs(usageDir: string): number | undefined {
  // Without a write-ahead log, the database was not in use at the time of the crash.
  if (!existsSync(join(usageDir, 'flags.db-wal'))) return undefined
  try {
    const { records } = new DataDirectory(usageDir, null).read()
    return records.reduce((lastMs, { stamp }) => Math.max(lastMs, wallMsOf(stamp)), 0)
  } catch {
    // Unreadable counters must not keep the node from starting.
    return undefined
  }
}
