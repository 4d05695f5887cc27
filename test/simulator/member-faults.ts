import { randomInteger } from '../../src/base/random.ts'
import { type Fault, pickRunning } from './fault.ts'

/** Maximum number of simulated members that never answer. */
const ghostsMax = 2_000

/** Reports up to 2,000 members that do not exist to a node, and their end some seconds later. */
const ghostMembers: Fault = (world) => {
  const node = pickRunning(world)
  if (node === undefined) return false
  const life = node.life
  const ghosts = Array.from(
    { length: 1 + randomInteger(world.random, ghostsMax) },
    (_, i) => `10.66.${i >> 8}.${i & 255}:7946`,
  )
  const notify = (type: 'up' | 'down') => {
    for (const address of ghosts) node.running.onMember(node.now(), { type, address, id: address })
  }
  notify('up')
  // Does not use `later`, because the members must disappear even if the faults have ended.
  world.simulation.queue.after(5_000, () => {
    if (node.life === life && node.isUp) notify('down')
  })
  return true
}

/** Starts a new machine with an empty disk. */
const newMachine: Fault = ({ simulation, startedWith }) => {
  if (simulation.nodes.length >= startedWith + 3) return false
  simulation.start(simulation.addNode())
  return true
}

export const memberFaults = {
  'ghost members': ghostMembers,
  'new machine': newMachine,
} as const satisfies Record<string, Fault>
