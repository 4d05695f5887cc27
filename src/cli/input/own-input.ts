import { readFileSync, statSync } from 'node:fs'
import { addAbortSignal } from 'node:stream'

/** Milliseconds to wait for more input. A job can have an input that stays open and empty. */
const inputMs = 2_000
/** The command stops reading after this many bytes, because programs such as `yes` never end. */
const inputBytesMax = 16_384

/**
 * True if the caller connected standard input for this command alone, as in `echo KEY | flags-mesh login URL`. False if
 * the command inherited it, as in `bash < setup.sh` or a `while read` loop, whose next lines it would take away. Also
 * false on systems without `/proc`, where the command cannot tell.
 */
export function hasOwnInput(): boolean {
  const identifyStdin = (pid: number) => {
    const { dev, ino } = statSync(`/proc/${pid}/fd/0`, { bigint: true })
    return `${dev}:${ino}`
  }
  try {
    // A process without a parent is the command of a container.
    const caller = findCallerPid(process.ppid)
    return caller === 0 || identifyStdin(caller) !== identifyStdin(process.pid)
  } catch {
    return false
  }
}

/** Skips launchers such as `timeout` and bin/flags-mesh.js, whose arguments end with those of this process. */
function findCallerPid(pid: number): number {
  const words = `\0${process.argv.slice(2).join('\0')}\0`
  if (pid === 0 || !readFileSync(`/proc/${pid}/cmdline`, 'utf8').endsWith(words)) return pid
  const [, parent] = /^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? []
  return findCallerPid(Number(parent))
}

/** Returns the start of standard input without surrounding white space, or '' if nothing arrives in time. */
export async function readShortInput(): Promise<string> {
  const silence = new AbortController()
  const timer = setTimeout(() => silence.abort(), inputMs)
  let text = ''
  try {
    for await (const chunk of addAbortSignal(silence.signal, process.stdin.setEncoding('utf8'))) {
      text += chunk
      if (text.length > inputBytesMax) break
      timer.refresh()
    }
  } catch (error) {
    if (!silence.signal.aborted) throw error
  } finally {
    clearTimeout(timer)
  }
  return text.trim()
}
