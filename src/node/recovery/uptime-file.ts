import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Now } from '../../base/clock.ts'
import { isPeriod, Uptime } from '../../base/uptime.ts'
import { memoryOnly } from '../../config/config.ts'
import { parseFields } from '../../mesh/transport/fields.ts'
import { OriginalFile } from '../../storage/original-file.ts'

/** After a crash, an outage appears to have begun up to this much earlier. Saving more often would wear SD cards. */
const saveEveryMs = 300_000
/** A directory from 0.5.0 that has been unused for longer is more likely an old copy than an upgrade. */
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
export async function openUptimeFile(
  dataDir: string,
  { storedWallMs, wasClosed }: Database,
  now: () => Now,
): Promise<UptimeFile> {
  const path = join(dataDir, 'flags.uptime')
  const file = dataDir === memoryOnly ? undefined : new OriginalFile(path)
  const [savedWallMs, ...periods] = parseFields(Buffer.from((await file?.read()) ?? '[]')) ?? []
  // An earlier release may have run on this directory since, without updating the file.
  const isCurrent = storedWallMs > 0 && storedWallMs < Number(savedWallMs) + 2 * saveEveryMs
  const isUpgrade = wasClosed && !existsSync(path) && now().wallMs - storedWallMs < upgradeMsMax
  const uptime = new Uptime(isUpgrade ? [[storedWallMs, storedWallMs]] : isCurrent ? periods.filter(isPeriod) : [])

  let saving = Promise.resolve()
  function save(): Promise<void> {
    const encode = ({ wallMs }: Now) => JSON.stringify([wallMs, ...uptime.list(wallMs)])
    // The store reports disk errors, and the next save retries.
    saving = saving.then(() => file?.write(encode(now()))).catch(() => undefined)
    return saving
  }
  if (isCurrent) void save()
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
