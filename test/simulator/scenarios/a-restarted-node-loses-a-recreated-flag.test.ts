import { expect, test } from 'vitest'
import { writeFormat } from '../../../src/catalog/writes/write-format.ts'
import { compression } from '../../../src/node/compression.ts'
import { SimDisk } from '../disk.ts'
import { type FlagChange, NodeViews } from '../node-views.ts'
import type { SimNode } from '../sim-node.ts'
import { Simulation } from '../simulation.ts'

const keys = ['a', 'b']
const edition = (name: string): FlagChange[] => keys.map((key) => ({ key, description: name }))

// A node that starts receives the log last, and merged everything else before it. A deletion names the flag that it
// removed only in its log entry, so the deletion of the old flags also removed the new ones. The simulator found it.
test('a restarted node keeps its recreated flags when it receives the deletion of the old ones', () => {
  const simulation = new Simulation({ seed: 1, nodes: 2, node: { format: writeFormat(compression) } })
  const [first, second] = simulation.nodes as [SimNode, SimNode]
  const views = new NodeViews(simulation.random)
  simulation.onEvent((node, event) => {
    if (event.type === 'changed') views.onChanged(node, event.keys)
  })
  const write = (work: () => void) => {
    work()
    simulation.run(100)
  }
  simulation.run(1_000)
  write(() => views.write(first, edition('old')))
  simulation.converge()
  simulation.partition([first], [second])
  write(() => views.remove(second, keys))
  write(() => views.write(second, edition('new')))
  // The log of the other node needs several frames.
  const text = () => Array.from({ length: 400 }, () => simulation.random.uint32().toString(36)).join(' ')
  for (let i = 0; i < 60; i++) write(() => views.write(first, [{ key: `other-${i}`, description: text() }]))
  write(() => views.write(first, edition('changed')))
  write(() => views.remove(first, keys))
  simulation.crash(second)
  simulation.start(second)
  simulation.heal()
  simulation.converge()
  for (const node of simulation.nodes)
    expect(keys.map((key) => views.of(node).ruleset.flag('default', key)?.description)).toEqual(['new', 'new'])
})

// The same, but the node has lost its disk, and has written since its start.
test('a node with a new disk keeps the flags that it has recreated since its start', () => {
  const simulation = new Simulation({ seed: 1, nodes: 2, node: { format: writeFormat(compression) } })
  const [first, second] = simulation.nodes as [SimNode, SimNode]
  const views = new NodeViews(simulation.random)
  simulation.onEvent((node, event) => {
    if (event.type === 'changed') views.onChanged(node, event.keys)
  })
  const write = (work: () => void) => {
    work()
    simulation.run(100)
  }
  simulation.run(1_000)
  write(() => views.write(first, edition('old')))
  simulation.converge()
  simulation.partition([first], [second])
  simulation.crash(second)
  second.disk = new SimDisk()
  simulation.start(second)
  simulation.run(1_000)
  write(() => views.write(second, edition('own')))
  write(() => views.remove(second, keys))
  write(() => views.write(second, edition('new')))
  const text = () => Array.from({ length: 400 }, () => simulation.random.uint32().toString(36)).join(' ')
  for (let i = 0; i < 60; i++) write(() => views.write(first, [{ key: `other-${i}`, description: text() }]))
  write(() => views.write(first, edition('changed')))
  write(() => views.remove(first, keys))
  simulation.heal()
  simulation.converge()
  for (const node of simulation.nodes)
    expect(keys.map((key) => views.of(node).ruleset.flag('default', key)?.description)).toEqual(['new', 'new'])
})
