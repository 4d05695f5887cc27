import { expect, test } from 'vitest'
import type { SimNode } from '../sim-node.ts'
import { Simulation } from '../simulation.ts'
import { bytes, put } from '../workload.ts'

/**
 * Found by seed 1088. After a power failure, the first peer that the other nodes met was almost empty, and its clock
 * was a year ahead. By its clock they had been away for a year, so they deleted what it did not have.
 */
test('nodes that come back to a peer whose clock is a year ahead keep what it lacks', () => {
  const simulation = new Simulation({ seed: 1_088, nodes: 4 })
  const [ahead, ...others] = simulation.nodes
  if (ahead === undefined) throw new Error('There are no nodes.')
  ahead.clock.step(365 * 86_400_000)
  simulation.run(10_000)
  simulation.partition([ahead], others)
  simulation.run(8_000)
  for (let i = 0; i < 20; i++) put(simulation.node(1 + (i % 3)), `key-${i}`, 'value')
  simulation.run(10_000)
  for (const node of simulation.nodes) simulation.crash(node)
  simulation.heal()
  simulation.start(ahead)
  const [first, ...rest] = others
  simulation.start(first as SimNode)
  simulation.run(10_000)
  expect(first?.rules.peers()).toHaveLength(1)
  expect(first?.rules.size().values).toBe(20)
  for (const node of rest) simulation.start(node)
  simulation.run(5_000)
  simulation.converge()
  for (const node of simulation.nodes) {
    expect(node.rules.size().values).toBe(20)
    expect(node.rules.get('key-7')?.value).toEqual(bytes('value'))
  }
})
