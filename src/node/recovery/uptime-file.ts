import { existsSync } from 'node:fs'
import { readFile, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Now } from '../../base/clock.ts'
import { wallMsOf } from '../../base/register.ts'
import { isPeriod, type Period, Uptime } from '../../base/uptime.ts'
import { memoryOnly } from '../../config/config.ts'
import { parseFields } from '../../mesh/transport/fields.ts'
import { DataDirectory, privateMode } from '../../storage/data-directory.ts'
import { OriginalFile } from '../../storage/original-file.ts'

/** After a crash, an outage appears to have begun up to this much earlier. Saving more often would wear SD cards. */
const saveEveryMs = 300_000

export interface UptimeFile {
  readonly uptime: Uptime
  save(): Promise<void>
  close(): Promise<void>
}

interface Database {
  /** The time of its last change, or 0 if it is empty. */
  readonly storedWallMs: number
  readonly wasClosed: boolean
}

/** Keeps the cluster's uptime across restarts, and when the data directory moves to another machine. */
export async function openUptimeFile(dataDir: string, database: Database, now: () => Now): Promise<UptimeFile> {
  const path = join(dataDir, 'flags.uptime')
  const { storedWallMs } = database
  const uptime = new Uptime(
    storedWallMs > 0 ? ((await readPeriods(path, storedWallMs)) ?? estimateUptime(dataDir, database)) : [],
  )

  async function write(): Promise<void> {
    if (dataDir === memoryOnly) return
    const { wallMs } = now()
    await writeFile(`${path}.new`, JSON.stringify([wallMs, ...uptime.list(wallMs)]), { mode: privateMode, flush: true })
    await rename(`${path}.new`, path)
  }
  let saving = Promise.resolve()
  function save(): Promise<void> {
    // The store reports disk errors, and the next save retries.
    saving = saving.then(write).catch(() => undefined)
    return saving
  }
  if (uptime.stoppedMs) void save()
  const timer = setInterval(save, saveEveryMs).unref()
  return {
    uptime,
    save,
    close() {
      clearInterval(timer)
      return save()
    },
  }
}

async function readPeriods(path: string, storedWallMs: number): Promise<readonly Period[] | undefined> {
  // Prereleases of 0.6.0 wrote an `OriginalFile`.
  const text = (await new OriginalFile(path).read()) ?? (await readFile(path, 'utf8').catch(() => ''))
  const [savedWallMs, ...periods] = parseFields(Buffer.from(text)) ?? []
  // An earlier release may have run on this directory since, without updating the file.
  return storedWallMs < Number(savedWallMs) + 2 * saveEveryMs ? periods.filter(isPeriod) : undefined
}

/** Versions up to 0.5.0 record no uptime, so they count as serving until their last sign of life. */
function estimateUptime(dataDir: string, { storedWallMs, wasClosed }: Database): readonly Period[] {
  if (wasClosed) return [[0, storedWallMs]]
  // The flags may not have changed for weeks before a crash, but a node that serves anyone keeps saving its counters.
  const countedMs = readLastCountedMs(join(dataDir, 'usage'))
  return countedMs === undefined ? [] : [[0, Math.max(storedWallMs, countedMs)]]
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
