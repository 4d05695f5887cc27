// @module-tag heavy
import { expect, test } from 'vitest'
import { AcknowledgedWrites } from './acknowledged-writes.ts'
import { leaveAndLoseDisk } from './machine-faults.ts'
import { Simulation } from './simulation.ts'
import { put, usualWorkload, Workload } from './workload.ts'

/** Replaces all machines and their disks, `atOnce` at a time, while clients write. */
function replaceAll(seed: number, { nodes, atOnce }: { readonly nodes: number; readonly atOnce: number }) {
  const simulation = new Simulation({ seed, nodes, hopMs: 20 })
  const acknowledgedWrites = new AcknowledgedWrites(simulation)
  const workload = new Workload(simulation, acknowledgedWrites, { ...usualWorkload, writesPerSecond: 50 })
  simulation.network.faults.lossRate = 0.05
  let handedOver = 0
  for (let first = 0; first < nodes; first += atOnce) {
    simulation.run(500 + (seed % 97))
    const leaving = simulation.nodes.slice(first, first + atOnce)
    for (const node of leaving) {
      leaveAndLoseDisk(node, { simulation, acknowledgedWrites }, (hasHandedOver) => {
        if (hasHandedOver) handedOver++
      })
    }
    simulation.runUntil(() => leaving.every((node) => !node.isUp), 6_100)
    for (const node of leaving) simulation.start(node)
  }
  workload.stop()
  simulation.converge()
  acknowledgedWrites.checkVisible()
  return { handedOver, ...acknowledgedWrites.counters }
}

test.each(Array.from({ length: 12 }, (_, seed) => seed))(
  'all machines and disks are replaced without losing a write, seed %i',
  (seed) => {
    const report = replaceAll(seed, { nodes: 5, atOnce: 1 + (seed % 3) })
    expect(report).toMatchObject({ handedOver: 5, excused: 0 })
    expect(report.acknowledged).toBeGreaterThan(30)
  },
)

/** Two nodes, one of which has an import that the other lacks. Returns the event `handed-over` of the first. */
function leaveAfterImport(prepare: (simulation: Simulation) => void) {
  const simulation = new Simulation({ seed: 1, nodes: 2, hopMs: 20 })
  simulation.run(1_000)
  const [node] = simulation.nodes
  if (node === undefined) throw new Error('no node')
  prepare(simulation)
  for (let i = 0; i < 3; i++) put(node, `flag-${i}`, 'on')
  simulation.run(10)
  const ends: { readonly to: string | null; readonly unshared: number; readonly atMs: number }[] = []
  const startedMs = simulation.queue.nowMs
  simulation.onEvent((from, event) => {
    if (event.type !== 'handed-over' || from !== node) return
    ends.push({ to: event.to, unshared: event.unshared, atMs: simulation.queue.nowMs - startedMs })
  })
  node.rules.leave(node.now(), 6_000)
  expect(() => put(node, 'late', 'on')).toThrow('This node is stopping')
  simulation.run(6_100)
  expect(ends).toHaveLength(1)
  return ends[0]
}

test('a node leaves as soon as a peer has its last writes', () => {
  const end = leaveAfterImport(() => {})
  expect(end).toMatchObject({ to: '10.0.0.1:7946', unshared: 0 })
  expect(end?.atMs).toBeLessThan(500)
})

test('a node whose only peer is silent leaves at the limit and counts the writes that only it has', () => {
  const end = leaveAfterImport(({ nodes: [, peer] }) => peer?.pause())
  expect(end).toMatchObject({ to: null, unshared: 3 })
  expect(end?.atMs).toBeCloseTo(6_000, -3)
})

test('nodes that stop together do not wait for each other', () => {
  const end = leaveAfterImport(({ nodes: [, peer] }) => peer?.rules.leave(peer.now(), 6_000))
  expect(end?.to).toBeNull()
  expect(end?.atMs).toBeLessThan(500)
})
