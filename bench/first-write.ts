import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { ask, convergence } from '../test/support/cluster/api.ts'
import type { NodeProcess } from '../test/support/cluster/launch.ts'
import { MeshOfNodes } from '../test/support/cluster/mesh-of-nodes.ts'
import { until } from '../test/support/cluster/until.ts'
import { follow } from './support/event-stream.ts'
import { makeFlags } from './support/flags.ts'
import { percentile, publish, tenth } from './support/report.ts'

/**
 * Measures how long the first write at a node takes until the event streams of all nodes report it, and later writes at
 * the same node. Each write turns a flag off. Another node has written before, as in any running mesh.
 * `node bench/first-write.ts [--nodes 32] [--writers 7]`
 */

const goalTimes = 2
const [earlierWrites, laterWrites, pauseMs] = [20, 4, 150]

const { values } = parseArgs({
  options: { nodes: { type: 'string', default: '32' }, writers: { type: 'string', default: '7' } },
})
const [nodes, writers] = [Number(values.nodes), Number(values.writers)]

const mesh = await MeshOfNodes.start(nodes)
const [veteran, ...others] = mesh.nodes as [NodeProcess, ...NodeProcess[]]
const flags = makeFlags(earlierWrites + writers * (1 + laterWrites))
await ask(veteran, 'POST', '/import', { flags })
await convergence(mesh.nodes)

/** The times at which the nodes reported each version. */
const seen = new Map<string, Map<NodeProcess, number>>()
await Promise.all(
  mesh.nodes.map((node) =>
    follow(node.url, (key, version, atMs) => seen.getOrInsert(`${key}@${version}`, new Map()).getOrInsert(node, atMs)),
  ),
)

let written = 0
for (let i = 0; i < earlierWrites; i++) await turnOff(veteran)
const [first, later]: [number[], number[]] = [[], []]
for (const node of others.slice(0, writers)) {
  first.push(await turnOff(node))
  for (let i = 0; i < laterWrites; i++) later.push(await turnOff(node))
}
const [firstMs, laterMs] = [tenth(percentile(first, 50)), tenth(percentile(later, 50))]
publish('first-write', { nodes, writers, goalTimes, firstMs, laterMs, eachFirstMs: first.map(tenth) })
process.exit(firstMs <= goalTimes * laterMs ? 0 : 1)

/** Returns the milliseconds until the last node has reported the write. */
async function turnOff(node: NodeProcess): Promise<number> {
  await delay(pauseMs)
  const key = `flag-${written++}`
  const sentMs = performance.now()
  const response = await ask(node, 'PATCH', `/flags/${key}`, { enabled: false })
  if (response?.status !== 200) throw new Error(`the write was answered with ${response?.status}`)
  const reports = () => seen.get(`${key}@${response.body.version}`) ?? new Map<NodeProcess, number>()
  await until(`all streams report ${key}`, async () => reports().size === nodes || null)
  return Math.max(...reports().values()) - sentMs
}
