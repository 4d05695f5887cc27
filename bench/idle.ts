import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { ask, convergence } from '../test/support/cluster/api.ts'
import type { NodeProcess } from '../test/support/cluster/launch.ts'
import { MeshOfNodes } from '../test/support/cluster/mesh-of-nodes.ts'
import { metricsOf, sampleOf } from '../test/support/cluster/metrics.ts'
import { makeFlags } from './support/flags.ts'
import { type ProcessStats, statsOf } from './support/process-stats.ts'
import { publish, spread } from './support/report.ts'

/**
 * Measures a node without requests: processor time, memory, and traffic to its peers.
 * `node bench/idle.ts [--nodes 32] [--flags 1000] [--seconds 60] [--settle 150]`; Linux only.
 */

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '32' },
    flags: { type: 'string', default: '1000' },
    seconds: { type: 'string', default: '60' },
    /**
     * Seconds between the import and the measurement. In that time, discovery slows down and V8 returns unused memory.
     */
    settle: { type: 'string', default: '150' },
  },
})
const [nodes, flags, seconds, settle] = [
  Number(values.nodes),
  Number(values.flags),
  Number(values.seconds),
  Number(values.settle),
]

interface Sample extends ProcessStats {
  readonly atMs: number
  readonly datagramBytes: number
  readonly bulkBytes: number
}

const mesh = await MeshOfNodes.start(nodes)
await ask(mesh.nodes[0] as NodeProcess, 'POST', '/import', { flags: makeFlags(flags), segments: [] })
await convergence(mesh.nodes)
await delay(settle * 1_000)
const before = await Promise.all(mesh.nodes.map(sample))
await delay(seconds * 1_000)
const after = await Promise.all(mesh.nodes.map(sample))

const perSecond = (of: (one: Sample) => number) =>
  after.map((end, i) => (of(end) - of(before[i] as Sample)) / ((end.atMs - (before[i] as Sample).atMs) / 1_000))
const cpuPercent = perSecond((one) => one.cpuMs).map((cpuMs) => cpuMs / 10)
const gossip = perSecond((one) => one.datagramBytes + one.bulkBytes)
const result = {
  nodes,
  flags,
  seconds,
  cpuPercentOfACore: spread(cpuPercent),
  rssMb: spread(after.map((one) => one.rssMb)),
  pssMb: spread(after.map((one) => one.pssMb)),
  gossipBytesSentPerSecond: spread(gossip),
}
publish('idle', result)
process.exit()

async function sample(node: NodeProcess): Promise<Sample> {
  const stats = statsOf(node.pid)
  const metrics = await metricsOf(node.url)
  const datagramBytes = sampleOf(metrics, 'flags_mesh_datagram_bytes_sent_total')
  return {
    ...stats,
    atMs: performance.now(),
    datagramBytes,
    bulkBytes: sampleOf(metrics, 'flags_mesh_bulk_bytes_sent_total'),
  }
}
