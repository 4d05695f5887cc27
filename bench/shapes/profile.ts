import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'

/** Makes further processes of Node.js write the addresses of their JavaScript functions. */
export function prepareProfiles(): void {
  process.env.NODE_OPTIONS = '--perf-basic-prof'
  // The option also creates an empty log for each thread.
  process.once('exit', () => {
    for (const log of globSync('isolate-0x*-v8.log')) rmSync(log)
  })
}

/** The parts of a process, by the library and the name of a function. The first match counts. */
const parts = Object.entries({
  kernel: /^\[kernel/,
  JavaScript: /^perf-\d+\.map| Builtins_/,
  compression: /Brotli|BuildAndStore|CreateCommands|StoreCommands|deflate|compress_block|longest_match|ZSTD|HUF_|HIST_/,
  TLS: /ssl|SSL|TLS|\btls|gcm|aes|BIO|ERR_/,
  'garbage collection': /Scaveng|Marking|Sweep|Evacuat|Heap::|GlobalHandles/,
  compiler: /compiler::|maglev::/,
  libc: /^libc/,
  'Node.js and V8': /./,
})

/** Microseconds per request, by name. */
type Costs = Record<string, number>

/**
 * Samples a process with `perf` of Linux during `measure`, which returns the microseconds per request. Divides them
 * among the parts of the process, and among its functions.
 */
export async function profile(
  pid: number,
  measure: () => Promise<number>,
): Promise<{ readonly parts: Costs; readonly functions: Costs }> {
  const folder = mkdtempSync(join(tmpdir(), 'flags-profile-'))
  const file = join(folder, 'perf.data')
  const perf = spawn('perf', ['record', '-q', '-N', '-F', '3000', '-e', 'cpu-clock', '-o', file, '-p', String(pid)])
  await once(perf, 'spawn')
  await delay(500)
  const us = await measure()
  perf.kill('SIGINT')
  await once(perf, 'exit')
  const script = execFileSync('perf', ['script', '-i', file, '-F', 'ip,sym,dso'], { maxBuffer: 2 ** 30 })
  rmSync(folder, { recursive: true })
  const functionAt = readFunctions(pid)
  const samples = Array.from(
    String(script).matchAll(/^ *(\S+) (.*) \((?:.*\/)?([^/\n]*)\)$/gm),
    ([, address, name, library = '']) => `${library} ${library.endsWith('.map') ? functionAt(`0x${address}`) : name}`,
  )
  function costsBy(nameOf: (sample: string) => string): Costs {
    const groups = [...Map.groupBy(samples, nameOf)].sort(([, a], [, b]) => b.length - a.length)
    return Object.fromEntries(groups.map(([name, { length }]) => [name, (us * length) / samples.length]))
  }
  return {
    parts: costsBy((sample) => parts.find(([, pattern]) => pattern.test(sample))?.[0] ?? ''),
    functions: costsBy((sample) => sample.replace(/^\S+ /, '')),
  }
}

/** Returns the names of JavaScript functions by address. V8 reuses addresses, which misleads `perf`. */
function readFunctions(pid: number): (address: string) => string {
  const lines = readFileSync(`/tmp/perf-${pid}.map`, 'utf8').matchAll(/^(?:0x)?(\w+) (?:0x)?(\w+) (.*)$/gm)
  const functions = Array.from(lines, ([, start, size, name = '']) => ({
    start: Number(`0x${start}`),
    size: Number(`0x${size}`),
    name: name.replace(/\S*\/(?=[\w.-]+:\d)/, ''),
  }))
  const names = new Map<number, string>()
  const find = (at: number) => functions.findLast(({ start, size }) => at >= start && at < start + size)?.name ?? '?'
  return (address) => names.getOrInsertComputed(Number(address), find)
}
