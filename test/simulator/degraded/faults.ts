import { SimDisk } from '../disk.ts'
import { between } from '../fault.ts'
import type { SimNode } from '../sim-node.ts'
import type { Simulation } from '../simulation.ts'

/** Degrades `node`. A fault of a link also affects `other`. */
type Degradation = (simulation: Simulation, node: SimNode, other: SimNode) => void

function cut({ network }: Simulation, node: SimNode, other: SimNode): void {
  network.cut(node.address, other.address)
  network.cut(other.address, node.address)
}

function isolate(simulation: Simulation, node: SimNode): void {
  for (const other of simulation.nodes) cut(simulation, node, other)
  simulation.membership.observeNode(node)
}

export const degradations = {
  pause({ queue, random }, node) {
    node.pause()
    queue.after(between(random, 1_000, 9_000), () => node.resume())
  },
  partition: isolate,
  'slow disk'({ random }, node) {
    node.syncMs = between(random, 1_500, 7_000)
  },
  'full disk'(_simulation, node) {
    node.disk.faults.isFull = true
  },
  'no TCP'({ network }, node) {
    network.withoutBulk.add(node.address)
  },
  /** The members are not told, because SWIM reaches both ends through other nodes. */
  'broken link': cut,
  'empty and isolated'(simulation, node) {
    simulation.crash(node)
    node.disk = new SimDisk()
    isolate(simulation, node)
    simulation.start(node)
  },
  restart(simulation, node) {
    simulation.crash(node)
    simulation.queue.after(between(simulation.random, 100, 4_000), () => simulation.start(node))
  },
} as const satisfies Record<string, Degradation>

export type DegradationName = keyof typeof degradations

export function repair(simulation: Simulation): void {
  simulation.network.withoutBulk.clear()
  for (const node of simulation.nodes) {
    node.syncMs = 5
    node.disk.faults.isFull = false
  }
  simulation.heal()
}
