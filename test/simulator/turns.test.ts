import { expect, test } from 'vitest'
import { peerWaitMs, turnLeaseMs, turnWaitMs } from '../../src/base/limits.ts'
import { heavy } from '../support/heavy.ts'
import type { SimNode } from './sim-node.ts'
import { Simulation } from './simulation.ts'
import { Increments, runTurnChaos } from './turn-chaos.ts'

test.each([
  { nodes: 3, seed: 1 },
  { nodes: 5, seed: 2 },
])('$nodes nodes end every write in time during faults, and lose none afterwards', heavy, ({ nodes, seed }) => {
  const { struck, written, incomplete } = runTurnChaos(seed, nodes, 60_000)
  expect([...struck.keys()]).toEqual(expect.arrayContaining(['crash', 'pause', 'loss', 'partition']))
  expect(incomplete).toBeGreaterThan(0)
  expect(written).toBeGreaterThan(incomplete)
})

test('the remaining nodes lose no write after a crash, and none during short pauses', () => {
  const simulation = new Simulation({ seed: 1, nodes: 4 })
  simulation.run(2_000)
  simulation.crash(simulation.node(3))
  for (const [index, node] of simulation.running.entries()) {
    simulation.queue.after(3_000 * (index + 1), () => node.pause())
    simulation.queue.after(3_000 * (index + 1) + 1_500, () => node.resume())
  }
  const increments = new Increments(simulation)
  increments.runExactly(15_000)
  expect(increments.counters.written).toBeGreaterThan(100)
})

function startMesh() {
  const simulation = new Simulation({ seed: 1, nodes: 3, hopMs: 20 })
  simulation.run(2_000)
  const turns = new Map<number, boolean>()
  simulation.onEvent((_node, event) => event.type === 'turn' && turns.set(event.id, event.isGranted))
  function takeTurn(node: SimNode) {
    const id = turns.size
    node.rules.requestTurn(node.now(), id)
    const waitedMs = simulation.runUntil(() => turns.has(id), 60_000)
    return {
      waitedMs,
      isGranted: turns.get(id),
      extend: () => node.rules.extendTurn(node.now(), id),
      end: () => node.rules.endTurn(node.now(), id),
    }
  }
  return { simulation, takeTurn, first: simulation.node(0), second: simulation.node(1) }
}

test('a node asks in one round trip, and keeps the turn while no other one wants it', () => {
  const { takeTurn, first } = startMesh()
  const turn = takeTurn(first)
  turn.end()
  expect(turn.waitedMs).toBeGreaterThan(0)
  expect(turn.waitedMs).toBeLessThanOrEqual(60)
  expect(takeTurn(first).waitedMs).toBe(0)
})

test('a slow write loses the turn to a waiting peer', () => {
  const { takeTurn, first, second } = startMesh()
  const slow = takeTurn(first)
  expect(takeTurn(second)).toMatchObject({ isGranted: true, waitedMs: expect.closeTo(turnLeaseMs, -2.3) })
  expect(slow.extend()).toBe(false)
})

test('a write keeps a turn that nobody wants, but not through a pause', () => {
  const { simulation, takeTurn, first } = startMesh()
  const turn = takeTurn(first)
  simulation.run(20_000)
  expect(turn.extend()).toBe(true)
  first.pause()
  simulation.run(peerWaitMs)
  first.resume()
  expect(turn.extend()).toBe(false)
})

test('a write starts without the turn if a peer never gives it up, as version 0.5.0 may', () => {
  const { simulation, takeTurn, first, second } = startMesh()
  const long = takeTurn(first)
  for (let atMs = 0; atMs < turnWaitMs; atMs += 1_000) simulation.queue.after(atMs, long.extend)
  const late = takeTurn(second)
  expect(late).toMatchObject({ isGranted: false, waitedMs: expect.closeTo(turnWaitMs, -2.3) })
  for (const turn of [long, late]) turn.end()
  expect(takeTurn(second).isGranted).toBe(true)
})

test('a peer that does not hear this node delays only one write, and counts again when it does', () => {
  const { simulation, takeTurn, first, second } = startMesh()
  simulation.network.cut(first.address, second.address)
  const waitedMs = [1, 2, 3].map(() => {
    const turn = takeTurn(first)
    turn.end()
    simulation.run(3_000)
    return turn.waitedMs
  })
  expect(waitedMs.map((ms) => Math.floor(ms / 500) * 500)).toEqual([peerWaitMs, 0, 0])
  simulation.network.mendAll()
  simulation.run(500)
  takeTurn(second)
  expect(takeTurn(first).waitedMs).toBeGreaterThanOrEqual(turnLeaseMs)
})

test('a node that has missed a write gets the turn when it has caught up', () => {
  const { simulation, takeTurn, first, second } = startMesh()
  for (const { address } of simulation.nodes) simulation.network.cut(address, second.address)
  first.rules.write(first.now(), [{ key: 'missed', value: Uint8Array.of(1) }], { servedWithinMs: peerWaitMs })
  simulation.run(3_000)
  simulation.network.mendAll()
  takeTurn(second)
  expect(second.rules.get('missed')).toBeDefined()
})
