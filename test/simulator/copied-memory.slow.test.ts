import { expect, test } from 'vitest'
import type { SimNode } from './sim-node.ts'
import { Simulation } from './simulation.ts'
import { bytes, put } from './workload.ts'

/** Three nodes, one of which continues twice from one copy of its memory. */
function copiedNode(seed: number): { simulation: Simulation; twins: readonly [SimNode, SimNode] } {
  const simulation = new Simulation({ seed, nodes: 3, node: { canBeCopied: true } })
  const original = simulation.node(0)
  put(original, 'earlier', 'x')
  simulation.run(2_000)
  const snapshot = original.snapshot()
  if (!snapshot) throw new Error('There is no snapshot.')
  const copy = simulation.addNode()
  simulation.resume(copy, snapshot)
  return { simulation, twins: [original, copy] }
}

test('a copied process has the registers and the clock of its original', () => {
  const { twins } = copiedNode(1)
  const [original, copy] = twins
  expect(copy.rules.root()).toBe(original.rules.root())
  expect(copy.rules.counters()).toEqual(original.rules.counters())
  expect(copy.now()).toEqual(original.now())
})

test('two copies of a process write at the same moment, and all nodes agree on the result', () => {
  const { simulation, twins } = copiedNode(2)
  const stamps = twins.map((node, i) => node.write([{ key: 'k', value: bytes(`by ${i}`) }]).stamp)
  expect(stamps[0]?.slice(0, 16)).toBe(stamps[1]?.slice(0, 16))
  expect(stamps[0]).not.toBe(stamps[1])
  simulation.run(2_000)
  simulation.converge()
  const values = simulation.running.map((node) => Buffer.from(node.rules.get('k')?.value ?? []).toString())
  expect(new Set(values).size).toBe(1)
})

test('the same write of two copies is one write', () => {
  const { simulation, twins } = copiedNode(3)
  const stamps = twins.map((node) => node.write([{ key: 'k', value: bytes('same') }]).stamp)
  expect(stamps[0]).toBe(stamps[1])
  simulation.run(2_000)
  simulation.converge()
})
