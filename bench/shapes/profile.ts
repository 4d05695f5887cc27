import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'

/** Makes Node.js write the names of its JavaScript functions for `perf`. */
export const profiledOptions = '--perf-basic-prof'

/** The parts of a process, by the library and the name of a function. The first match counts. */
const parts = Object.entries({
  kernel: /^\[kernel/,
  JavaScript: /^perf-\d+\.map| Builtins_/,
  compression: /Brotli|BuildAndStore|CreateCommands|StoreCommands|deflate|ZSTD/,
  TLS: /ssl|tls|gcm|aes|EVP_|CRYPTO_|BIO_|ERR_/i,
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
  const samples = Array.from(
    String(script).matchAll(/^ *\S+ (.*) \((?:.*\/)?([^/\n]*)\)$/gm),
    ([, name = '', library]) => `${library} ${name.replace(/\S*\/(?=[\w.-]+:\d)/, '')}`,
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
