import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { ask, convergence } from '../test/support/cluster/api.ts'
import type { NodeProcess } from '../test/support/cluster/launch.ts'
import { MeshOfNodes } from '../test/support/cluster/mesh-of-nodes.ts'
import { until } from '../test/support/cluster/until.ts'
import { follow } from './support/event-stream.ts'
import { makeFlags } from './support/flags.ts'
import { statsOf } from './support/process-stats.ts'
import { publish, spread, tenth } from './support/report.ts'

/**
 * Measures how long the write of a 1 KB flag takes to reach all nodes, from sending it to a random node until each
 * node's event stream reports its version. One client process reads all streams, so the time includes its work for each
 * of them. The warm-up writes are reported separately, because V8 optimizes functions after some hundred calls.
 * `node bench/propagation.ts [--nodes 32] [--warm-up 500] [--writes 500] [--pause-ms 50]`
 */
const flagCount = 16

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '32' },
    'warm-up': { type: 'string', default: '500' },
    writes: { type: 'string', default: '500' },
    'pause-ms': { type: 'string', default: '50' },
  },
})
const [nodes, writes, pauseMs] = [Number(values.nodes), Number(values.writes), Number(values['pause-ms'])]
const warmUpWrites = Number(values['warm-up'])

const mesh = await MeshOfNodes.start(nodes)
await ask(mesh.nodes[0] as NodeProcess, 'POST', '/import', { flags: makeFlags(flagCount), segments: [] })
await convergence(mesh.nodes)
// On a busy machine, the start alone takes minutes.
console.error(`${nodes} nodes agree after ${Math.round(performance.now() / 1_000)} s`)

/** When each node first reported each version. */
const seen = new Map<string, Map<NodeProcess, number>>()
await Promise.all(
  mesh.nodes.map((node) =>
    follow(node.url, (key, version, atMs) => {
      const name = `${key}@${version}`
      const times = seen.get(name) ?? new Map<NodeProcess, number>()
      seen.set(name, times)
      if (!times.has(node)) times.set(node, atMs)
    }),
  ),
)

const warmUp = await measure(warmUpWrites)
const warm = await measure(writes)

// The work that follows the last write takes less than a second.
await delay(2_000)
const [idleFromMs, cpuFromMs] = [performance.now(), cpuMs()]
await delay(10_000)
/** Processor time per second of all nodes together without writes. */
const idleCpuMsPerSecond = ((cpuMs() - cpuFromMs) / (performance.now() - idleFromMs)) * 1_000
const figuresOf = ({ cpuMs, tookMs, ...latencies }: typeof warm, count: number) => ({
  ...latencies,
  /** For all nodes together, without their idle processor time. */
  cpuMsPerWrite: tenth((cpuMs - (idleCpuMsPerSecond * tookMs) / 1_000) / count),
})
publish('propagation', {
  unit: 'milliseconds from sending a write until a stream tells its version',
  nodes,
  writes,
  ...figuresOf(warm, writes),
  idleCpuMsPerSecond: tenth(idleCpuMsPerSecond),
  warmUp: figuresOf(warmUp, warmUpWrites),
})
process.exit()

async function measure(count: number) {
  const everyPairMs: number[] = []
  const lastNodeMs: number[] = []
  const answeredMs: number[] = []
  const [fromMs, cpuFromMs] = [performance.now(), cpuMs()]
  for (let i = 0; i < count; i++) {
    const { tookMs, answerMs } = await write(i)
    answeredMs.push(answerMs)
    everyPairMs.push(...tookMs)
    lastNodeMs.push(Math.max(...tookMs))
    await delay(pauseMs)
  }
  return {
    eachNodeMs: spread(everyPairMs),
    lastNodeMs: spread(lastNodeMs),
    answeredMs: spread(answeredMs),
    cpuMs: cpuMs() - cpuFromMs,
    tookMs: performance.now() - fromMs,
  }
}

async function write(i: number): Promise<{ readonly answerMs: number; readonly tookMs: readonly number[] }> {
  const node = mesh.nodes[Math.floor(Math.random() * nodes)] as NodeProcess
  const key = `flag-${Math.floor(Math.random() * flagCount)}`
  const sentMs = performance.now()
  const response = await ask(node, 'PATCH', `/flags/${key}`, { owner: `team-${i}` })
  if (response?.status !== 200) throw new Error(`write ${i} was answered with ${response?.status}`)
  const answerMs = performance.now() - sentMs
  const name = `${key}@${response.body.version}`
  const times = await until(`all streams tell of write ${i}`, async () =>
    seen.get(name)?.size === nodes ? [...(seen.get(name)?.values() ?? [])] : null,
  )
  return { answerMs, tookMs: times.map((atMs) => atMs - sentMs) }
}

function cpuMs(): number {
  return mesh.nodes.reduce((sum, { pid }) => sum + statsOf(pid).cpuMs, 0)
}
