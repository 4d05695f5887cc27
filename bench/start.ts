import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { run } from '../scripts/pack/run.ts'
import { ask } from '../test/support/cluster/api.ts'
import { type NodeProcess, spawnMain, whenReady } from '../test/support/cluster/launch.ts'
import { makeFlags } from './support/flags.ts'
import { statsOf } from './support/process-stats.ts'
import { flagsAsked, questions } from './support/questions.ts'
import { keep, loadBefore, machine, medians, spread, tenth } from './support/report.ts'
import { load } from './support/wrk.ts'

/**
 * Measures a single node with 1,000 flags on disk, started from the package (a bundle) and from a checkout (sources) in
 * turn, both with a warm compile cache. Reports the time until it is ready, the processor time of the start, and the
 * memory after three idle minutes. Also reports the memory of the package while 64 connections evaluate 350 flags per
 * request. `node bench/start.ts [--rounds 9]`; Linux only.
 */

/** V8 returns the memory of the start after two idle minutes. */
const restMs = 180_000
/** Milliseconds between two samples of the memory under load. Each takes the kernel about 1 ms. */
const sampleMs = 100

interface Start {
  readonly readyMs: number
  readonly cpuMs: number
}

interface Memory {
  readonly rssMb: number
  /** The part of the Node.js binary, which the nodes of one machine share. */
  readonly ofNodeMb: number
}

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '9' } } })
const root = join(import.meta.dirname, '..')
run(process.execPath, [join(root, 'scripts/build.mjs'), 'page'], root)
run(process.execPath, [join(root, 'scripts/pack/server.ts')], root)
const programs = { bundle: join(root, 'dist/flags-mesh/lib/main.js'), sources: join(root, 'src/main.ts') } as const
const folder = mkdtempSync(join(tmpdir(), 'flags-start-'))
process.once('exit', () => rmSync(folder, { recursive: true, force: true }))

const stored = join(folder, 'stored')
const first = await whenReady(launch(programs.sources, stored))
await ask(first, 'POST', '/import', { flags: makeFlags(1_000) })
await first.end('SIGTERM')

const starts: Record<keyof typeof programs, Start[]> = { bundle: [], sources: [] }
// The first start of each program compiles, so it does not count.
for (let round = 0; round <= Number(values.rounds); round++) {
  for (const name of ['bundle', 'sources'] as const) {
    const start = await measureStart(programs[name])
    if (round > 0) starts[name].push(start)
  }
}
const [ofBundle, ofSources] = await Promise.all([measureMemory(programs.bundle), measureMemory(programs.sources)])
const bundle = { ...medians(starts.bundle), ...ofBundle }
const sources = { ...medians(starts.sources), ...ofSources }
const loadedRssMb = await measureLoaded(programs.bundle)
console.table({ bundle, sources })
console.log('memory of the bundle under load, in MB:', loadedRssMb)
console.log(`medians of ${values.rounds} starts each, ${machine()}, load before ${loadBefore}`)
keep('start', { flags: 1_000, rounds: Number(values.rounds), bundle, sources, loadedRssMb })
process.exit()

function launch(program: string, dataDir: string) {
  const args = ['--port', '0', '--mesh-port', '0', '--multicast', 'off', '--data-dir', dataDir]
  return spawnMain(args, { program })
}

async function startStored(program: string): Promise<NodeProcess> {
  const dataDir = mkdtempSync(join(folder, 'data-'))
  cpSync(stored, dataDir, { recursive: true })
  return whenReady(launch(program, dataDir))
}

async function measureStart(program: string): Promise<Start> {
  const startedMs = performance.now()
  const node = await startStored(program)
  const readyMs = tenth(performance.now() - startedMs)
  const { cpuMs } = statsOf(node.pid)
  await node.end('SIGTERM')
  return { readyMs, cpuMs }
}

/** Measures the memory of three nodes and returns the medians. */
async function measureMemory(program: string): Promise<Memory> {
  const nodes = await Promise.all([1, 2, 3].map(() => startStored(program)))
  await delay(restMs)
  const memory = nodes.map(({ pid }) => ({ rssMb: tenth(statsOf(pid).rssMb), ofNodeMb: tenth(programMb(pid)) }))
  await Promise.all(nodes.map((node) => node.end('SIGTERM')))
  return medians(memory)
}

/** Samples the memory of a node with 1,000 flags while it evaluates 350 others per request. */
async function measureLoaded(program: string) {
  const node = await startStored(program)
  const imported = await ask(node, 'POST', '/import?namespace=wide', { flags: flagsAsked.wide })
  if (imported?.status !== 200) throw new Error(`the import is answered with ${imported?.status}`)
  const samples: number[] = []
  const sampling = setInterval(() => samples.push(statsOf(node.pid).rssMb), sampleMs)
  await load(node.url, questions.bulk350, 64, 20)
  clearInterval(sampling)
  await node.end('SIGTERM')
  return spread(samples)
}

/** Returns the resident part of the Node.js binary. */
function programMb(pid: number): number {
  const mappings = readFileSync(`/proc/${pid}/smaps`, 'utf8').split(/\n(?=[0-9a-f]+-[0-9a-f]+ )/)
  const own = mappings.filter((mapping) => /\/node$/.test(mapping.slice(0, mapping.indexOf('\n'))))
  return own.reduce((sum, mapping) => sum + Number(/^Rss: +(\d+) kB/m.exec(mapping)?.[1] ?? 0), 0) / 1_024
}
