import { expect, test } from 'vitest'
import { writeFormat } from '../../src/catalog/writes/write-format.ts'
import { compression } from '../../src/node/compression.ts'
import { type FlagChange, NodeViews } from './node-views.ts'
import type { SimNode } from './sim-node.ts'
import { Simulation } from './simulation.ts'
import { put } from './workload.ts'

const [flags, valueBytes] = [1_500, 1_000]

/** Two nodes, the second of which is off. The first has 1.5 MB of flags, and as much in its log. */
function withFlags(seed: number): Simulation {
  const simulation = new Simulation({ seed, nodes: 1, hopMs: 40 })
  const first = simulation.node(0)
  for (let i = 0; i < flags; i++) {
    put(first, `flag|default|f${i}`, 'x'.repeat(valueBytes))
    put(first, `log|flag|default|f${i}|${i}`, 'y'.repeat(valueBytes))
    simulation.run(1)
  }
  simulation.run(1_000)
  simulation.addNode()
  Object.assign(simulation.network.faults, { lossRate: 0.01, bulkBytesPerMs: 32 })
  return simulation
}

/** The time for the flags at 256 kbit/s. */
const linkMs = (flags * valueBytes) / 32

test('a new node behind a slow link with delay and loss is synchronized after the time for the flags', () => {
  const simulation = withFlags(1)
  const second = simulation.nodes[1]!
  let syncedMs = 0
  simulation.onEvent((node, { type }) => {
    if (type === 'synced' && node === second && syncedMs === 0) syncedMs = simulation.queue.nowMs - startedMs
  })
  const startedMs = simulation.queue.nowMs
  simulation.start(second)
  simulation.runUntil(() => syncedMs > 0, 3 * linkMs)
  expect(syncedMs).toBeLessThan(1.3 * linkMs)
  simulation.converge(3 * linkMs)
})

test('after an interruption, a slow link carries only the rest', () => {
  const simulation = withFlags(2)
  const second = simulation.nodes[1]!
  simulation.start(second)
  simulation.run(linkMs / 2)
  simulation.partition([simulation.node(0)], [second])
  simulation.run(20_000)
  simulation.heal()
  const before = simulation.network.counters.frameBytes
  simulation.converge(4 * linkMs)
  const restBytes = simulation.network.counters.frameBytes - before
  expect(restBytes).toBeLessThan(1.7 * flags * valueBytes)
})

test('a node joins although one record needs longer than the time limit of a session', () => {
  const simulation = new Simulation({ seed: 3, nodes: 1 })
  put(simulation.node(0), 'large', 'x'.repeat(500_000))
  simulation.run(1_000)
  const second = simulation.addNode()
  simulation.network.faults.bulkBytesPerMs = 32
  simulation.start(second)
  simulation.converge(60_000)
  expect(simulation.network.counters.frameBytes).toBeLessThan(800_000)
})

const namespace = 'default'

test('changes of single flags do not wait for an import on a slow link', () => {
  const simulation = new Simulation({ seed: 4, nodes: 3, hopMs: 40, node: { format: writeFormat(compression) } })
  const { queue, random, network } = simulation
  const views = new NodeViews(random)
  simulation.onEvent((node, event) => {
    if (event.type === 'changed') views.onChanged(node, event.keys)
  })
  // Their log entries exceed a packet.
  const text = () => Array.from({ length: 400 }, () => random.uint32().toString(36)).join(' ')
  const edition = (name: string) =>
    Array.from({ length: 400 }, (_, index) => ({
      key: `f${index}`,
      type: 'string' as const,
      description: text(),
      enabled: true,
      variations: { [`off-${name}`]: 'off', [`on-${name}`]: name },
      offVariation: `off-${name}`,
      fallthrough: { variation: `on-${name}` },
    }))
  const [author, ...peers] = simulation.nodes as [SimNode, ...SimNode[]]
  views.write(author, [...edition('old'), { key: 'other', description: text(), enabled: true }])
  simulation.run(5_000)
  simulation.converge()
  network.faults.bulkBytesPerMs = 125
  views.write(author, edition('new'))
  simulation.run(3_000)
  const flagAt = (node: SimNode, key: string) => views.of(node).ruleset.flag(namespace, key)
  const tookMs = (change: FlagChange, isVisible: (node: SimNode) => boolean) => {
    const startedMs = queue.nowMs
    views.write(author, [change])
    simulation.runUntil(() => peers.every(isVisible), 60_000)
    return queue.nowMs - startedMs
  }
  const off = (key: string) => tookMs({ key, enabled: false }, (node) => !flagAt(node, key)?.enabled)
  const took = {
    ofImport: off('f7'),
    other: off('other'),
    rule: tookMs({ key: 'f8', fallthrough: { variation: 'off-new' } }, (node) =>
      JSON.stringify(flagAt(node, 'f8')?.fallthrough).includes('off-new'),
    ),
  }
  expect(peers.map((node) => flagAt(node, 'f9')?.offVariation)).toEqual(['off-old', 'off-old'])
  expect(Math.max(...Object.values(took))).toBeLessThan(1_000)
  simulation.converge(200_000)
})
