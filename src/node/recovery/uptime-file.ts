import { join } from 'node:path'
import type { Now } from '../../base/clock.ts'
import { isPeriod, Uptime } from '../../base/uptime.ts'
import { memoryOnly } from '../../config/config.ts'
import { parseFields } from '../../mesh/transport/fields.ts'
import { OriginalFile } from '../../storage/original-file.ts'

/** After a crash, an outage appears to have begun up to this much earlier. Saving more often would wear SD cards. */
const saveEveryMs = 300_000

export interface UptimeFile {
  readonly uptime: Uptime
  save(): Promise<void>
  close(): Promise<void>
}

/**
 * Keeps the cluster's uptime across restarts. A copy of the directory has none, because the original kept running.
 * `storedWallMs` is the time of the database's last change, or 0 if it is empty.
 */
export async function openUptimeFile(dataDir: string, storedWallMs: number, now: () => Now): Promise<UptimeFile> {
  const file = dataDir === memoryOnly ? undefined : new OriginalFile(join(dataDir, 'flags.uptime'))
  const [savedWallMs, ...periods] = parseFields(Buffer.from((await file?.read()) ?? '[]')) ?? []
  // An earlier release may have run on this directory since, without updating the file.
  const isCurrent = storedWallMs > 0 && storedWallMs < Number(savedWallMs) + 2 * saveEveryMs
  const uptime = new Uptime()
  if (isCurrent) uptime.add(periods.filter(isPeriod))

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
