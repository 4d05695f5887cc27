import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { connectSdk, modes } from '../scripts/unleash/sdk.ts'
import { ask, convergence } from '../test/support/cluster/api.ts'
import type { NodeProcess } from '../test/support/cluster/launch.ts'
import { MeshOfNodes } from '../test/support/cluster/mesh-of-nodes.ts'
import { until } from '../test/support/cluster/until.ts'
import { connections, ServerUnderLoad } from './support/http-load.ts'
import { keep, machine, percentile, spread } from './support/report.ts'
import { makeFeatures } from './support/unleash-features.ts'
import { generator, load } from './support/wrk.ts'

/**
 * Measures Unleash's server SDKs with 1,000 features. Polling: an SDK asks whether its features have changed. The node
 * alternates with a bare Fastify route that reports no change, in one process. SDKs wait for each response, so the goal
 * does not apply to pipelined requests, which pass `node:http` and wait for their turn. Streaming: the time from
 * sending a write to one of 5 nodes until the SDKs of the others evaluate with it.
 * `node bench/unleash.ts [--rounds 15] [--seconds 1] [--nodes 5] [--writes 200]`
 */
const goals = { ratio: 0.9, changeP99Ms: 100 }

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '15' },
    seconds: { type: 'string', default: '1' },
    nodes: { type: 'string', default: '5' },
    writes: { type: 'string', default: '200' },
  },
})
const [rounds, seconds, nodes, writes] = [values.rounds, values.seconds, values.nodes, values.writes].map(Number) as [
  number,
  number,
  number,
  number,
]

const polling = await measurePolling()
const change = spread(await measureStreaming())
console.log(
  `a change reaches SDKs at other nodes: p50 ${change.p50} ms, p99 ${change.p99} ms (goal ${goals.changeP99Ms}), ${machine()}`,
)
keep('unleash', { features: 1_000, goals, ...polling, change, nodes, writes })
process.exit(polling.ratio >= goals.ratio && change.p99 < goals.changeP99Ms ? 0 : 1)

async function measurePolling() {
  const server = await ServerUnderLoad.start<{ features: string; bare: string; etag: string }>('unleash-server.ts')
  const headers = {
    authorization: 'none',
    'unleash-client-spec': '5.2.0',
    'if-none-match': server.ready.etag,
    'unleash-instanceid': 'b',
  }
  const ways = {
    single(url: string) {
      const { origin, pathname } = new URL(url)
      return load(origin, { method: 'GET', headers, requests: [{ path: pathname }] }, connections, seconds)
    },
    pipelined: (url: string) => server.measure(url, seconds, headers),
  }
  /** Returns the median of the ratios of the rounds. */
  async function ratioOf(way: keyof typeof ways): Promise<number> {
    const ratios: number[] = []
    for (let round = 0; round <= rounds; round++) {
      const [bare, features] = [await ways[way](server.ready.bare), await ways[way](server.ready.features)]
      // The first round compiles the code.
      if (round > 0) ratios.push(features.requestsPerSecond / bare.requestsPerSecond)
    }
    return percentile(ratios, 50)
  }
  const [ratio, pipelinedRatio] = [await ratioOf('single'), await ratioOf('pipelined')]
  server.stop()
  console.log(`polls compared with a bare route, median of ${rounds} rounds of ${seconds} s in turn:`)
  console.log(`${ratio.toFixed(2)} (goal ${goals.ratio}), pipelined ${pipelinedRatio.toFixed(2)}`)
  return { ratio, pipelinedRatio, generator }
}

async function measureStreaming(): Promise<number[]> {
  const mesh = await MeshOfNodes.start(nodes)
  await ask(mesh.nodes[0] as NodeProcess, 'POST', '/import?format=unleash', { features: makeFeatures(1_000) })
  await convergence(mesh.nodes)
  const [, streaming] = modes.find(([name]) => name === 'streaming') as (typeof modes)[2]
  const sdks = await Promise.all(mesh.nodes.map((node) => connectSdk(node.url, { mode: streaming })))
  /** When the SDK of each node evaluated with the current write. */
  const seenAtMs = new Map<number, number>()
  let flag = ''
  for (const [at, sdk] of sdks.entries())
    sdk.on('changed', () => {
      const isOff = !sdk.isEnabled(flag, { userId: 'u', properties: { country: 'DE' } })
      if (isOff && !seenAtMs.has(at)) seenAtMs.set(at, performance.now())
    })
  const changeMs: number[] = []
  for (let i = 0; i < writes; i++) {
    const writer = Math.floor(Math.random() * nodes)
    flag = `flag-${i}`
    seenAtMs.clear()
    const sentMs = performance.now()
    const response = await ask(mesh.nodes[writer] as NodeProcess, 'PATCH', `/flags/${flag}`, { enabled: false })
    if (response?.status !== 200) throw new Error(`write ${i} was answered with ${response?.status}`)
    await until(`all SDKs answer by write ${i}`, async () => seenAtMs.size === nodes || null)
    for (const [at, atMs] of seenAtMs) if (at !== writer) changeMs.push(atMs - sentMs)
    await delay(20)
  }
  return changeMs
}
