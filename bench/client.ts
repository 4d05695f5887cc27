import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { FlagsClient } from '../src/sdk/index.ts'
import { ask, convergence } from '../test/support/cluster/api.ts'
import type { NodeProcess } from '../test/support/cluster/launch.ts'
import { MeshOfNodes } from '../test/support/cluster/mesh-of-nodes.ts'
import { until } from '../test/support/cluster/until.ts'
import { bulk } from './evaluation-rules.ts'
import { publish, spread } from './support/report.ts'

/**
 * Measures the client with 1,000 flags: the duration of `connect`, and the time from sending a write to one node until
 * a client of another node calls its listener. All nodes and clients share the machine. `node bench/client.ts [--nodes
 * 5] [--writes 200] [--connects 100]`
 */
const goals = { readyMs: 100, changeP99Ms: 50 }

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '5' },
    writes: { type: 'string', default: '200' },
    connects: { type: 'string', default: '100' },
  },
})
const [nodes, writes, connects] = [Number(values.nodes), Number(values.writes), Number(values.connects)]

const mesh = await MeshOfNodes.start(nodes)
await ask(mesh.nodes[0] as NodeProcess, 'POST', '/import', { flags: bulk.map(({ flag }) => flag), segments: [] })
await convergence(mesh.nodes)

const readyMs: number[] = []
for (let i = 0; i < connects; i++) {
  const { url } = mesh.nodes[i % nodes] as NodeProcess
  const startedMs = performance.now()
  const client = await FlagsClient.connect({ urls: [url] })
  readyMs.push(performance.now() - startedMs)
  if (client.keys().length !== bulk.length) throw new Error(`the client of ${url} is ready without all flags`)
  await client.close()
}

/** When the client of each node reported the current write. */
const seenAtMs = new Map<NodeProcess, number>()
let writing = ''
for (const node of mesh.nodes) {
  const client = await FlagsClient.connect({ urls: [node.url] })
  client.on('change', (keys) => {
    if (keys.includes(writing)) seenAtMs.set(node, performance.now())
  })
}
// Gives the clients time to open their streams.
await delay(1_000)

const changeMs: number[] = []
for (let i = 0; i < writes; i++) {
  const writer = mesh.nodes[Math.floor(Math.random() * nodes)] as NodeProcess
  writing = `flag-${i}`
  seenAtMs.clear()
  const sentMs = performance.now()
  const response = await ask(writer, 'PATCH', `/flags/${writing}`, { description: `write ${i}` })
  if (response?.status !== 200) throw new Error(`write ${i} was answered with ${response?.status}`)
  await until(`all clients tell of write ${i}`, async () => seenAtMs.size === nodes || null)
  for (const [node, atMs] of seenAtMs) if (node !== writer) changeMs.push(atMs - sentMs)
  await delay(20)
}

const [ready, change] = [spread(readyMs), spread(changeMs)]
publish('client', { unit: 'milliseconds', flags: bulk.length, nodes, writes, goals, ready, change })
process.exit(ready.p99 < goals.readyMs && change.p99 < goals.changeP99Ms ? 0 : 1)
