import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'

/** The program of each benchmark. */
const programs = new Map([
  ['evaluation', 'bench/evaluation.ts'],
  ['shapes', 'bench/shapes.ts'],
  ['half-load', 'bench/half-load.ts'],
  ['stalls', 'bench/stalls.ts'],
  ['peers', 'bench/peers.ts'],
  ['visitors', 'bench/visitors.ts'],
  ['writes', 'bench/writes.ts'],
  ['write-queue', 'bench/write-queue.ts'],
  ['turns', 'bench/turns.ts'],
  ['impact', 'bench/impact.ts'],
  ['start', 'bench/start.ts'],
  ['artifacts', 'bench/artifacts.ts'],
  ['small', 'bench/small.ts'],
  ['growth', 'bench/growth.ts'],
  ['propagation', 'bench/propagation.ts'],
  ['cold-node', 'bench/cold-node.ts'],
  ['idle', 'bench/idle.ts'],
  ['crowd', 'bench/crowd.ts'],
  ['streams', 'bench/streams.ts'],
  ['failover', 'bench/failover.ts'],
  ['client-size', 'bench/client-size.ts'],
  ['page', 'bench/page.ts'],
  ['statistics', 'bench/statistics.ts'],
  ['languages', 'bench/languages/run.sh'],
  ['scale', 'test/simulator/scale.ts'],
  ['scale-membership', 'test/simulator/scale-membership.ts'],
  ['chaos', 'scripts/chaos/main.ts'],
  ['degraded', 'scripts/chaos/degraded/main.ts'],
])
/** Benchmarks that need root, other programs, or much time or memory, and therefore run only by name. */
const demanding = [
  'stalls',
  'peers',
  'visitors',
  'write-queue',
  'turns',
  'small',
  'growth',
  'page',
  'languages',
  'scale',
  'scale-membership',
  'chaos',
  'degraded',
]
/** Benchmarks that support `--compare`. */
const comparing = ['shapes', 'small', 'stalls']
const usual = [...programs.keys()].filter((name) => !demanding.includes(name))

const usage = `Usage: npm run bench -- [NAME...] [--save] [--compare REV] [-- OPTIONS OF THE BENCHMARK]

By default: ${usual.join(', ')}
Only by name: ${demanding.join(', ')}

  --save         write the results to bench/results and into the documents
  --compare REV  measure another git revision in the same run (${comparing.join(', ')})`

const separator = process.argv.includes('--') ? process.argv.indexOf('--') : process.argv.length
const { values, positionals } = parseArgs({
  args: process.argv.slice(2, separator),
  allowPositionals: true,
  options: { compare: { type: 'string' }, save: { type: 'boolean' }, help: { type: 'boolean' } },
})
const { compare, save, help } = values
if (help) {
  console.log(usage)
  process.exit()
}

const names = positionals.length > 0 ? positionals : compare ? ['shapes'] : usual
for (const name of names) {
  if (!programs.has(name)) rejectUsage(`There is no benchmark "${name}".`)
  if (compare && !comparing.includes(name)) rejectUsage(`The benchmark "${name}" cannot compare revisions.`)
}
if (compare && save && names.includes('small')) rejectUsage('A comparison of "small" cannot be saved.')

const options = [...(compare ? ['--compare', compare] : []), ...process.argv.slice(separator + 1)]
const stopped = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => stopped.abort())
for (const name of names) {
  if (stopped.signal.aborted) break
  console.log(`\n== ${name}`)
  const program = programs.get(name) as string
  await (save ? runAndSave(program) : run(program, options)).catch((error: Error) => {
    console.error(error.message)
    process.exitCode = 1
  })
}

/** Saves the results only if the benchmark succeeds. */
async function runAndSave(program: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'flags-bench-'))
  try {
    await run(program, options, folder)
    if (readdirSync(folder).length === 0) throw new Error(`${program} saved nothing. Only a complete run has a result.`)
    cpSync(folder, join(import.meta.dirname, 'results'), { recursive: true })
    await run('scripts/figures/main.ts', [])
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** The program writes its results to `folder`, if there is one. */
async function run(program: string, args: readonly string[], folder = ''): Promise<void> {
  const child = spawn(program.endsWith('.sh') ? 'bash' : process.execPath, [program, ...args], {
    cwd: join(import.meta.dirname, '..'),
    env: { ...process.env, BENCH_SAVE: folder },
    stdio: 'inherit',
    signal: stopped.signal,
  })
  const [status] = await once(child, 'exit')
  if (status !== 0) throw new Error(`${program} failed.`)
}

function rejectUsage(reason: string): never {
  console.error(`${reason}\n${usage}`)
  process.exit(2)
}
