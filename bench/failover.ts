import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { diskCache, FlagsClient } from '../src/sdk/node.ts'
import { ask, convergence } from '../test/support/cluster/api.ts'
import { type NodeProcess, whenReady } from '../test/support/cluster/launch.ts'
import { MeshOfNodes } from '../test/support/cluster/mesh-of-nodes.ts'
import { until } from '../test/support/cluster/until.ts'
import { publish, spread, tenth } from './support/report.ts'

/**
 * Measures 1,000 clients of 5 nodes that evaluate continuously while one node is killed, while all nodes restart one
 * after another, and after all nodes are gone. `node bench/failover.ts [--nodes 5] [--clients 1000]`
 */

const { values } = parseArgs({
  options: { nodes: { type: 'string', default: '5' }, clients: { type: 'string', default: '1000' } },
})
const [nodes, clients] = [Number(values.nodes), Number(values.clients)]

/** A client whose streams are observed. */
class Observed {
  /** The node that it follows. */
  node: string | undefined
  lostAtMs = performance.now()
  /** The duration of each period without a stream. */
  gapsMs: number[] = []

  /**
   * Wraps the global fetch. The client aborts the signal of each stream that has ended, which marks the start of a gap.
   */
  readonly fetch: typeof fetch = async (url, request) => {
    const response = await fetch(url, request)
    if (!response.ok || !String(url).includes('/stream?')) return response
    this.node = new URL(String(url)).origin
    this.gapsMs.push(performance.now() - this.lostAtMs)
    request?.signal?.addEventListener('abort', () => {
      this.node = undefined
      this.lostAtMs = performance.now()
    })
    return response
  }
}

const mesh = await MeshOfNodes.start(nodes)
const urls = mesh.nodes.map(({ url }) => url)
await ask(mesh.nodes[0] as NodeProcess, 'PUT', '/flags/f', { enabled: true })
await convergence(mesh.nodes)

const observed = Array.from({ length: clients }, () => new Observed())
const cache = diskCache(join(mesh.directory, 'ruleset.json'))
const connected = await Promise.all(
  observed.map(({ fetch }, i) => FlagsClient.connect({ urls, fetch, timeoutMs: 30_000, ...(i === 0 && { cache }) })),
)
const allFollow = () => observed.every(({ node }) => node !== undefined)
await until('all clients follow a node', async () => allFollow() || null)

let [evaluations, failedEvaluations] = [0, 0]
const evaluating = setInterval(() => {
  evaluations += clients
  for (const client of connected) if (!client.isEnabled('f', { targetingKey: 'u' })) failedEvaluations++
}, 50)

const killed = await killOne()
const restarted = await restartAll()
for (const { url, end } of mesh.nodes) if (urls.includes(url)) void end('SIGKILL')
await delay(1_000)
clearInterval(evaluating)
await Promise.all(connected.map((client) => client.close()))
const startedMs = performance.now()
const fromDisk = await FlagsClient.connect({ urls, cache })
const startFromDiskMs = tenth(performance.now() - startedMs)
if (!fromDisk.isEnabled('f')) failedEvaluations++

publish('failover', { nodes, clients, evaluations, failedEvaluations, killed, restarted, startFromDiskMs })
process.exit(failedEvaluations === 0 ? 0 : 1)

/**
 * Kills a node. Returns how long its clients had no stream, and the largest number of them on one surviving node,
 * relative to an equal share.
 */
async function killOne() {
  const [victim, ...survivors] = mesh.nodes as [NodeProcess, ...NodeProcess[]]
  const orphans = observed.filter(({ node }) => node === victim.url)
  for (const one of observed) one.gapsMs = []
  await victim.end('SIGKILL')
  await until('all clients follow a node again', async () => orphans.every(({ gapsMs }) => gapsMs.length > 0) || null)
  const arrivals = survivors.map(({ url }) => orphans.filter(({ node }) => node === url).length)
  const share = orphans.length / survivors.length
  await startAgain(victim)
  return {
    orphans: orphans.length,
    withoutStreamMs: spread(orphans.flatMap(({ gapsMs }) => gapsMs)),
    shareOfSurvivor: tenth(Math.max(...arrivals) / share),
  }
}

async function restartAll() {
  for (const one of observed) one.gapsMs = []
  for (const node of [...mesh.nodes]) {
    await node.end('SIGTERM')
    await startAgain(node)
  }
  await until('all clients follow a node again', async () => allFollow() || null)
  return { withoutStreamMs: spread(observed.flatMap(({ gapsMs }) => gapsMs)) }
}

/** Restarts the node at the same address with an empty disk. */
async function startAgain(gone: NodeProcess): Promise<void> {
  const node = await whenReady(mesh.launch(mesh.newDirectory(), ['--port', new URL(gone.url).port]))
  mesh.nodes.splice(mesh.nodes.indexOf(gone), 1, node)
  await convergence(mesh.nodes)
}
