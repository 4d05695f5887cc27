import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { checkOut } from '../test/support/check-out.ts'
import type { NodeProcess } from '../test/support/cluster/launch.ts'
import { MeshOfNodes } from '../test/support/cluster/mesh-of-nodes.ts'
import { usualCompany } from '../test/support/usual-company.ts'
import { makeFlags } from './support/flags.ts'
import { medians, publish } from './support/report.ts'

/**
 * Measures what the write queue costs at one node: the write rate, alternating with the last release without a queue,
 * and how long small writes wait behind an import. `node bench/write-queue.ts [--rounds 5]`
 */

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '5' } } })
const rounds = Number(values.rounds)
const baseline = '508efdd1'
const flagCount = 199
const probeEveryMs = 100
let writeCount = 0
// Each node ends when this process does.
process.setMaxListeners(0)

const [before, now] = [await startNode({ root: checkOut(baseline) }), await startNode()]
// V8 compiles the write path during the first writes.
for (const node of [before, now]) await measureRate(node, 16, 10_000)
const rates = []
for (const callers of [1, 16]) {
  const measure = async () => ({ before: await measureRate(before, callers), now: await measureRate(now, callers) })
  rates.push({ callers, ...(await medianOf(measure)) })
}
for (const node of [before, now]) await node.end('SIGKILL')
const imports = []
for (const flags of [1_000, 10_000]) imports.push({ flags, ...(await medianOf(() => measureImport(flags))) })
publish('write-queue', { baseline, rounds, rates, imports })
process.exit()

async function medianOf(measure: () => Promise<Record<string, number>>): Promise<object> {
  const results = []
  for (let round = 0; round < rounds; round++) results.push(await measure())
  return medians(results)
}

async function startNode(release: { readonly root?: string } = {}): Promise<NodeProcess> {
  const node = (await MeshOfNodes.start(1, release)).nodes[0] as NodeProcess
  await time(node, 'POST', '/import', { flags: makeFlags(flagCount + 1) })
  return node
}

/** Resolves with the milliseconds until the response. */
async function time({ url }: NodeProcess, method: string, path: string, content: object): Promise<number> {
  const body = JSON.stringify(content)
  const startedMs = performance.now()
  const response = await fetch(url + path, { method, headers: { 'content-type': 'application/json' }, body })
  const text = await response.text()
  if (!response.ok) throw new Error(`${method} ${path} failed: ${text}`)
  return Math.round(performance.now() - startedMs)
}

function writeRollout(node: NodeProcess): Promise<number> {
  const number = writeCount++
  return time(node, 'POST', `/flags/flag-${number % flagCount}/rollout`, { percentage: (number % 10_000) / 100 })
}

async function measureRate(node: NodeProcess, callers: number, durationMs = 3_000): Promise<number> {
  const [startedMs, first] = [performance.now(), writeCount]
  async function call(): Promise<void> {
    while (performance.now() - startedMs < durationMs) await writeRollout(node)
  }
  await Promise.all(Array.from({ length: callers }, call))
  return Math.round((1_000 * (writeCount - first)) / (performance.now() - startedMs))
}

/** Sends the small writes on a fixed schedule. Waiting for each response would sample the long waits only once. */
async function measureImport(size: number): Promise<Record<string, number>> {
  const { flags, segments } = usualCompany({ flags: size })
  const node = await startNode()
  const imported = time(node, 'POST', '/import', { flags, segments })
  const [writes, switchOffs]: [Promise<number>[], Promise<number>[]] = [[], []]
  do {
    writes.push(writeRollout(node))
    switchOffs.push(time(node, 'PATCH', `/flags/flag-${flagCount}`, { enabled: false }))
  } while ((await Promise.race([imported, delay(probeEveryMs)])) === undefined)
  const [waits, offWaits] = [await Promise.all(writes), await Promise.all(switchOffs)]
  await node.end('SIGKILL')
  return {
    importMs: await imported,
    meanMs: Math.round(waits.reduce((sum, ms) => sum + ms) / waits.length),
    longestMs: Math.max(...waits),
    switchOffMs: Math.max(...offWaits),
  }
}
