import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { buildServer } from '../scripts/runtime.ts'
import { checkOut } from '../test/support/check-out.ts'
import { ask, convergence } from '../test/support/cluster/api.ts'
import { type NodeProcess, spawnMain, whenReady } from '../test/support/cluster/launch.ts'
import { VirtualNetwork } from '../test/support/cluster/virtual-network.ts'
import { makeFlags } from './support/flags.ts'
import { statsOf } from './support/process-stats.ts'
import { keep, loadBefore, machine, tenth } from './support/report.ts'
import { OwnDisk, SmallMachine } from './support/small-machine.ts'

/**
 * Measures nodes with 256 and 512 MB of memory and a quarter of a core: start, memory, writes to the disk, and traffic.
 * `node bench/small.ts [--minutes 10] [--args="--slow-network"] [--compare REV]`; Linux and root only.
 */
const [sizesMb, cores, flagCounts] = [[256, 512], 0.25, [1_000, 10_000]] as const
/** V8 returns the memory of the start after this time. */
const restMs = 60_000
/** A node saves the time of its last agreement five minutes after an import. */
const settleMs = 360_000
const hourMs = 3_600_000
const dayMs = 24 * hourMs

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '10' },
    args: { type: 'string', default: '' },
    compare: { type: 'string' },
  },
})
if (process.getuid?.() !== 0) throw new Error('This benchmark needs root, for control groups, disks and networks.')
const cleanups: (() => void)[] = []
process.once('exit', () => {
  for (const clean of cleanups.reverse()) clean()
})
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130))
const folder = mkdtempSync(join(tmpdir(), 'flags-small-'))
cleanups.push(() => rmSync(folder, { recursive: true, force: true }))

const own = await measure(join(import.meta.dirname, '..'), values.args.split(' ').filter(Boolean))
const other = values.compare === undefined ? undefined : await measure(checkOut(values.compare), [])
const result = { minutes: Number(values.minutes), args: values.args, ...own, ...(other && { compared: other }) }
console.log(JSON.stringify(result, null, 2))
console.log(`${machine()}, load before ${loadBefore}`)
keep('small', result)
process.exit()

async function measure(root: string, args: readonly string[]) {
  const program = buildServer(root)
  const alone: Record<string, Awaited<ReturnType<typeof measureAlone>>> = {}
  for (const flags of flagCounts) {
    const stored = await store(program, flags)
    for (const memoryMb of sizesMb)
      alone[`${memoryMb} MB, ${flags} flags`] = await measureAlone(program, stored, memoryMb)
  }
  return { alone, mesh: await measureMesh(program, args) }
}

/** Creates a data directory with these flags, without limits. */
async function store(program: string, flags: number): Promise<string> {
  const dataDir = mkdtempSync(join(folder, 'stored-'))
  const node = await whenReady(launch(program, ['--data-dir', dataDir, '--multicast', 'off']))
  const response = await ask(node, 'POST', '/import', { flags: makeFlags(flags) })
  if (response?.status !== 200) throw new Error(`The import failed with ${response?.status}.`)
  await node.end('SIGTERM')
  return dataDir
}

function launch(program: string, args: readonly string[], within: readonly string[] = []) {
  const child = spawnMain(['--port', '0', '--mesh-port', '0', ...args], { program, within })
  cleanups.push(() => void child.kill('SIGKILL'))
  return child
}

/** Returns null for a node that the kernel killed. */
async function measureAlone(program: string, stored: string, memoryMb: number) {
  const small = new SmallMachine({ memoryMb, cores })
  const dataDir = mkdtempSync(join(folder, 'data-'))
  cpSync(stored, dataDir, { recursive: true })
  const startedMs = performance.now()
  try {
    const child = launch(program, ['--data-dir', dataDir, '--multicast', 'off'], small.within)
    const node = await whenReady(child)
    const startMs = Math.round(performance.now() - startedMs)
    await delay(restMs)
    const { rssMb } = statsOf(node.pid)
    await node.end('SIGTERM')
    return { startMs, rssMb: tenth(rssMb) }
  } catch (error) {
    console.error(String(error))
    return null
  } finally {
    await delay(1_000)
    small.remove()
  }
}

/**
 * Measures a member of three in two phases: without requests, and with five evaluations per second while another node
 * receives one write per minute.
 */
async function measureMesh(program: string, args: readonly string[]) {
  const network = VirtualNetwork.create(3)
  const small = new SmallMachine({ memoryMb: 512, cores: 3 * cores })
  const disk = new OwnDisk()
  const nodes = await Promise.all(
    network.hosts.map((host, i) => {
      const dataDir = i === 0 ? join(disk.folder, 'data') : mkdtempSync(join(folder, 'member-'))
      mkdirSync(dataDir, { recursive: true })
      const place = ['--host', host.address, '--insecure', '--data-dir', dataDir, ...args]
      return whenReady(launch(program, place, [...small.within, 'nsenter', `--net=/run/netns/${host.name}`]))
    }),
  )
  const [measured, writer] = nodes as [NodeProcess, NodeProcess]
  await convergence(nodes)
  // Changes all flags several times, because the database reuses its log after about 1,000 pages. Until then, the file
  // grows, which takes more writes.
  for (const owner of ['first', 'second', 'third'])
    await ask(writer, 'POST', '/import', { flags: makeFlags(1_000).map((flag) => ({ ...flag, owner })) })
  await convergence(nodes)
  // Splits the pages that the import filled.
  for (let i = 0; i < 1_000; i++) await ask(writer, 'PATCH', `/flags/flag-${i}`, { rolloutPercentage: i % 100 })
  await convergence(nodes)
  await delay(settleMs)
  const phaseMs = Number(values.minutes) * 60_000
  const sample = () => ({
    atMs: performance.now(),
    ...disk.stats(),
    sentBytes: sentBytesOf(network.hosts[0]?.name ?? ''),
  })
  const phase = async (work: () => Promise<void>) => {
    const before = sample()
    await work()
    const after = sample()
    const passedMs = after.atMs - before.atMs
    const per = (ms: number, name: 'flushes' | 'writtenBytes' | 'sentBytes') =>
      ((after[name] - before[name]) * ms) / passedMs
    return {
      flushesPerHour: Math.round(per(hourMs, 'flushes')),
      writtenGbPerYear: tenth(per(365 * dayMs, 'writtenBytes') / 1e9),
      sentMbPerDay: tenth(per(dayMs, 'sentBytes') / 1e6),
    }
  }
  const idle = await phase(() => delay(phaseMs))
  const busy = await phase(async () => {
    for (const endMs = performance.now() + phaseMs, second = { at: 0 }; performance.now() < endMs; second.at++) {
      if (second.at % 60 === 0)
        await ask(writer, 'PATCH', '/flags/flag-1', { rolloutPercentage: (second.at / 60) % 100 })
      for (let i = 0; i < 5; i++) await ask(measured, 'GET', `/flags/flag-${i}/evaluate?user_id=user-${second.at}`)
      await delay(1_000)
    }
  })
  await Promise.all(nodes.map((node) => node.end('SIGTERM')))
  network.stop()
  disk.remove()
  small.remove()
  return { idle, busy }
}

/** Returns the bytes that a host has sent, with all headers. */
function sentBytesOf(host: string): number {
  const { stdout } = spawnSync('ip', ['netns', 'exec', host, 'cat', '/proc/net/dev'], { encoding: 'utf8' })
  const line = stdout.split('\n').find((text) => text.trim().startsWith('eth0:')) ?? ''
  return Number(line.split(':')[1]?.trim().split(/\s+/)[8])
}
