import { Agent, request } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { checkOut } from '../test/support/check-out.ts'
import { ask, convergence } from '../test/support/cluster/api.ts'
import type { NodeProcess } from '../test/support/cluster/launch.ts'
import { MeshOfNodes } from '../test/support/cluster/mesh-of-nodes.ts'
import { RelayedMesh } from '../test/support/cluster/relayed-mesh.ts'
import { makeFlags } from './support/flags.ts'
import { percentile, publish, spread, tenth } from './support/report.ts'

/**
 * Measures what it costs that writers take turns and wait for all nodes. Each request goes to the next node. The last
 * release without turns runs alternately in the same run.
 * `node bench/turns.ts [--rounds 7] [--seconds 3] [--nodes 100] [--only throughput]`
 */

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '7' },
    seconds: { type: 'string', default: '3' },
    nodes: { type: 'string', default: '100' },
    only: { type: 'string' },
  },
})
const rounds = Number(values.rounds)
const baseline = 'a274a80b'
/** The baseline first. */
const releases = [{ root: checkOut(baseline) }, {}]
const callers = 16
const flagCount = 199
/** Milliseconds in one direction from each of three regions to each. */
const regionDelays = [
  [0, 40, 75],
  [40, 0, 75],
  [75, 75, 0],
]
const agent = new Agent({ keepAlive: true })
let writeCount = 0
// Each mesh ends its nodes when this process ends.
process.setMaxListeners(20)

type Nodes = readonly NodeProcess[]

const parts = {
  throughput: () => withMeshes((release) => MeshOfNodes.start(3, release), measureThroughput),
  near: () => withMeshes((release) => MeshOfNodes.start(3, release), measureTimes),
  apart: () => withMeshes((release) => startRelayed({ ...release, count: 3, delayMs: () => 20 }), measureTimes),
  regions: () => {
    const delayMs = (from: number, to: number) => regionDelays[from % 3]?.[to % 3] ?? 75
    return withMeshes((release) => startRelayed({ ...release, count: 6, delayMs }), measureTimes)
  },
  crash: () => withMeshes((release) => MeshOfNodes.start(3, release), measureCrash),
  // Two such meshes do not fit the machine together.
  large: async () => {
    const start = (release: object) => MeshOfNodes.start(Number(values.nodes), release)
    const times = []
    for (const release of releases) times.push(...(await withMeshes(start, measureTimes, [release])))
    return times
  },
}
const results: Record<string, unknown> = {}
for (const [name, measure] of Object.entries(parts)) {
  if ((values.only ?? name) !== name) continue
  results[name] = await measure()
  console.log(name, JSON.stringify(results[name]))
}
if (!values.only) publish('turns', { baseline, rounds, callers, nodes: Number(values.nodes), ...results })
process.exit()

async function withMeshes<Result>(
  start: (release: { readonly root?: string }) => Promise<{ readonly nodes: Nodes }>,
  measure: (meshes: readonly Nodes[]) => Promise<Result>,
  selected: readonly { readonly root?: string }[] = releases,
): Promise<Result> {
  const meshes: Nodes[] = []
  for (const release of selected) {
    const { nodes } = await start(release)
    await ask(nodes[0] as NodeProcess, 'POST', '/import', { flags: makeFlags(flagCount) })
    await convergence(nodes, undefined, 300_000)
    for (let i = 0; i < Math.max(30, nodes.length); i++) await write(nodes)
    meshes.push(nodes)
  }
  const result = await measure(meshes)
  await Promise.all(meshes.flat().map((node) => node.end('SIGKILL')))
  return result
}

async function startRelayed(options: ConstructorParameters<typeof RelayedMesh>[0]): Promise<RelayedMesh> {
  const mesh = new RelayedMesh(options)
  process.once('exit', () => mesh.close())
  await mesh.start()
  return mesh
}

/** Changes the next flag at the next node. Resolves with the milliseconds until the response. */
function write(nodes: Nodes): Promise<number> {
  const number = writeCount++
  const url = `${nodes[number % nodes.length]?.url}/flags/flag-${number % flagCount}/rollout`
  const startedMs = performance.now()
  return new Promise((resolve, reject) => {
    request(url, { method: 'POST', agent, headers: { 'content-type': 'application/json' } }, (response) => {
      if (response.statusCode !== 200) reject(new Error(`${url} returned ${response.statusCode}.`))
      response.resume().once('end', () => resolve(performance.now() - startedMs))
    })
      .on('error', reject)
      .end(JSON.stringify({ percentage: (number % 10_000) / 100 }))
  })
}

async function countWritesPerSecond(nodes: Nodes, seconds: number): Promise<number> {
  const startedMs = performance.now()
  const first = writeCount
  async function call(): Promise<void> {
    while (performance.now() - startedMs < seconds * 1_000) await write(nodes)
  }
  await Promise.all(Array.from({ length: callers }, call))
  const perSecond = (1_000 * (writeCount - first)) / (performance.now() - startedMs)
  await convergence(nodes)
  return perSecond
}

async function measureThroughput([before = [], now = []]: readonly Nodes[]) {
  // V8 compiles the code of writes during the first ones.
  for (const nodes of [before, now]) await countWritesPerSecond(nodes, 15)
  const seconds = Number(values.seconds)
  const measured: (readonly [number, number])[] = []
  for (let round = 0; round < rounds; round++)
    measured.push([await countWritesPerSecond(before, seconds), await countWritesPerSecond(now, seconds)])
  const median = (figure: (round: readonly [number, number]) => number) => percentile(measured.map(figure), 50)
  return {
    perSecond: [median(([first]) => first), median(([, second]) => second)].map(Math.round),
    ratio: Math.round(100 * median(([first, second]) => second / first)) / 100,
  }
}

/** The pauses let the baseline replicate each write before the next one. */
async function measureTimes(meshes: readonly Nodes[]) {
  const sides = meshes.map((nodes) => ({ nodes, times: [] as number[] }))
  for (let round = 0; round < rounds; round++)
    for (const { nodes, times } of sides)
      for (let i = 0; i < 15; i++) {
        await delay(20 + 3 * nodes.length)
        times.push(await write(nodes))
      }
  return sides.map(({ times }) => spread(times))
}

/** Returns the slower of the first writes at the two remaining nodes, and the slowest of the next twenty. */
async function measureCrash(meshes: readonly Nodes[]) {
  const results = []
  for (const [crashed, ...nodes] of meshes) {
    await crashed?.end('SIGKILL')
    const first = await Promise.all(nodes.map(() => write(nodes)))
    const later = []
    for (let i = 0; i < 20; i++) later.push(await write(nodes))
    results.push({ firstMs: tenth(Math.max(...first)), laterMs: tenth(Math.max(...later)) })
  }
  return results
}
