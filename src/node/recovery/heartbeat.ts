import { constants, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { privateMode } from '../../storage/data-directory.ts'

/** A restore takes longer than this, so it cannot fit between the last beat and a crash. */
const beatEveryMs = 250

/**
 * Keeps overwriting a file with the time, to record when the process crashed. Nothing is flushed, so the kernel
 * combines many beats into one write. `readTime` returns undefined to skip a beat. Returns a function that stops it.
 */
export function startHeartbeat(dataDir: string, readTime: () => number | undefined): () => void {
  // Truncating would leave the file empty for a moment.
  const options = { flag: constants.O_WRONLY | constants.O_CREAT, mode: privateMode }
  let isWriting = false
  const timer = setInterval(async () => {
    const wallMs = readTime()
    if (isWriting || wallMs === undefined) return
    isWriting = true
    // The store reports disk errors.
    await writeFile(heartbeatPath(dataDir), wallMs.toFixed().padStart(16), options).catch(() => undefined)
    isWriting = false
  }, beatEveryMs).unref()
  return () => clearInterval(timer)
}

/** Returns 0 if there is none. */
export async function readLastBeat(dataDir: string): Promise<number> {
  return Number(await readFile(heartbeatPath(dataDir), 'utf8').catch(() => '')) || 0
}

function heartbeatPath(dataDir: string): string {
  return join(dataDir, 'flags.heartbeat')
}
