import { expect, test } from 'vitest'
import type { SimNode } from '../simulator/sim-node.ts'
import { Simulation } from '../simulator/simulation.ts'
import { put } from '../simulator/workload.ts'
import { heavy } from '../support/heavy.ts'

const entriesMax = 20
const hourMs = 3_600_000

test('the log keeps as many entries as it may, the same on all nodes, after partitions, losses and restarts', () => {
  const simulation = new Simulation({ seed: 11, nodes: 5, node: { logEntriesMax: entriesMax } })
  Object.assign(simulation.network.faults, { lossRate: 0.2, repeatRate: 0.1, delayRate: 0.2, delayMsMax: 300 })
  simulation.run(2_000)
  put(simulation.node(0), 'default|f|definition', 'no entry')
  const [a, b, c, d, e] = simulation.nodes as [SimNode, SimNode, SimNode, SimNode, SimNode]
  simulation.partition([a, b], [c, d, e])
  simulation.run(1_000)
  // One side fills its log twice with entries that are older than those of the other side.
  log(simulation, [a, b], 'early', 2 * entriesMax)
  log(simulation, [c, d, e], 'late', entriesMax - 5)
  // The entries of the node that crashes have spread.
  simulation.run(1_000)
  simulation.crash(e)
  simulation.run(5_000)
  expect(simulation.isConverged()).toBe(false)
  expect(logOf(a)).toHaveLength(entriesMax)
  expect(logOf(c)).toHaveLength(entriesMax - 5)

  simulation.heal()
  simulation.start(e)
  simulation.converge()
  const expected = [
    ...Array.from({ length: 5 }, (_, i) => `log|early-${2 * entriesMax - 5 + i}`),
    ...Array.from({ length: entriesMax - 5 }, (_, i) => `log|late-${i}`),
  ].sort()
  for (const node of simulation.nodes) expect(logOf(node)).toEqual(expected)
  expect(simulation.network.counters.lost).toBeGreaterThan(20)
  expect(simulation.network.counters.cut).toBeGreaterThan(0)
})

test('an entry that was cut off does not come and go: nodes that agree give each other nothing', () => {
  const simulation = new Simulation({ seed: 12, nodes: 3, node: { logEntriesMax: entriesMax } })
  simulation.run(2_000)
  log(simulation, simulation.nodes, 'entry', 3 * entriesMax)
  simulation.run(40_000)
  simulation.converge()
  const received = () => simulation.nodes.map((node) => node.rules.counters().sync_records_received)
  const before = received()
  simulation.run(120_000)
  expect(received()).toEqual(before)
  for (const node of simulation.nodes) expect(logOf(node)).toHaveLength(entriesMax)
})

test(
  'what was cut off leaves the disks with the next full hour, and does not come back with a restart before it',
  heavy,
  () => {
    const simulation = new Simulation({ seed: 13, nodes: 2, node: { logEntriesMax: entriesMax } })
    const [a, b] = simulation.nodes as [SimNode, SimNode]
    simulation.run(2_000)
    log(simulation, [a, b], 'entry', 2 * entriesMax)
    simulation.run(1_000)
    expect(a.disk.durable().size).toBeGreaterThan(entriesMax)
    simulation.crash(a)
    simulation.start(a)
    simulation.converge()
    expect(logOf(a)).toHaveLength(entriesMax)
    simulation.run(hourMs)
    for (const node of [a, b]) expect([...node.disk.durable().keys()].sort()).toEqual(logOf(node))
  },
)

/** Writes entries at alternating nodes, 20 ms apart. */
function log(simulation: Simulation, nodes: readonly SimNode[], name: string, count: number): void {
  for (let i = 0; i < count; i++) {
    put(nodes[i % nodes.length] as SimNode, `log|${name}-${i}`, 'entry')
    simulation.run(20)
  }
}

function logOf(node: SimNode): string[] {
  const keys = Array.from(node.rules.records(), ({ key }) => key)
  return keys.filter((key) => key.startsWith('log|')).sort()
}
