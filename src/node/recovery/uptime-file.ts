import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { Now } from '../../base/clock.ts'
import { isPeriod, type Period, Uptime } from '../../base/uptime.ts'
import { memoryOnly } from '../../config/config.ts'
import { parseFields } from '../../mesh/transport/fields.ts'
import { OriginalFile } from '../../storage/original-file.ts'

/** After a crash, an outage appears to have begun up to this much earlier. Saving more often would wear SD cards. */
const saveEveryMs = 300_000
/** A copy of a 0.5.0 directory that is older than this is more likely a backup than a move to a new machine. */
const upgradeMsMax = 86_400_000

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

/** Keeps the cluster's uptime across restarts. A copy of the directory has none, because the original kept running. */
export async function openUptimeFile(dataDir: string, database: Database, now: () => Now): Promise<UptimeFile> {
  const { storedWallMs } = database
  const path = join(dataDir, 'flags.uptime')
  const file = dataDir === memoryOnly ? undefined : new OriginalFile(path)
  const [savedWallMs, ...periods] = parseFields(Buffer.from((await file?.read()) ?? '[]')) ?? []
  // An earlier release may have run on this directory since, without updating the file.
  const isCurrent = storedWallMs > 0 && storedWallMs < Number(savedWallMs) + 2 * saveEveryMs
  const isUpgrade = storedWallMs > 0 && (savedWallMs !== undefined || !existsSync(path))
  const recorded = isCurrent ? periods.filter(isPeriod) : undefined
  const uptime = new Uptime(recorded ?? (isUpgrade ? estimateUptime(dataDir, database, now().wallMs) : []))

  let saving = Promise.resolve()
  function save(): Promise<void> {
    const encode = ({ wallMs }: Now) => JSON.stringify([wallMs, ...uptime.list(wallMs)])
    // The store reports disk errors, and the next save retries.
    saving = saving.then(() => file?.write(encode(now()))).catch(() => undefined)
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

/** Versions up to 0.5.0 record no uptime, so they count as serving until their last sign of life. */
function estimateUptime(dataDir: string, { storedWallMs, wasClosed }: Database, nowMs: number): readonly Period[] {
  const stat = (name: string) => (existsSync(join(dataDir, name)) ? statSync(join(dataDir, name)) : undefined)
  const isOriginal = (stat('flags.db')?.birthtimeMs || Number.POSITIVE_INFINITY) <= storedWallMs
  if (wasClosed) return isOriginal || nowMs - storedWallMs < upgradeMsMax ? [[0, storedWallMs]] : []
  // The flags may not have changed for weeks before a crash, but a node that serves anyone keeps saving its counts.
  const usageLog = isOriginal ? stat('usage/flags.db-wal') : undefined
  return usageLog ? [[0, Math.max(storedWallMs, Math.floor(usageLog.mtimeMs))]] : []
}
