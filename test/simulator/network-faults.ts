import { randomInteger, sample } from '../../src/base/random.ts'
import { between, type Fault, type FaultWorld, pickRunning } from './fault.ts'
import type { NetworkFaults } from './network.ts'
import type { SimNode } from './sim-node.ts'

type Link = readonly [from: SimNode, to: SimNode]

/** Increases one of the network's fault rates for some seconds. */
function storm(rate: keyof NetworkFaults, from: number, to: number): Fault {
  return ({ simulation, random, later }) => {
    const { faults } = simulation.network
    faults[rate] = between(random, from, to)
    faults.delayMsMax = 2_000
    later(1_000, 10_000, () => {
      faults[rate] = 0
    })
    return true
  }
}

function shuffled({ simulation, random }: FaultWorld): SimNode[] {
  return sample(random, simulation.nodes, simulation.nodes.length)
}

function links(from: readonly SimNode[], to: readonly SimNode[]): Link[] {
  return from.flatMap((a) => to.map((b): Link => [a, b]))
}

function cutForAWhile(world: FaultWorld, cut: readonly Link[]): boolean {
  const { network, membership } = world.simulation
  for (const [from, to] of cut) network.cut(from.address, to.address)
  membership.observe()
  world.later(1_000, 20_000, () => {
    for (const [from, to] of cut) network.mend(from.address, to.address)
    membership.observe()
  })
  return cut.length > 0
}

/** Separates the nodes into two sides. */
const partition: Fault = (world) => {
  const nodes = shuffled(world)
  const size = 1 + randomInteger(world.random, Math.max(1, nodes.length - 1))
  const [left, right] = [nodes.slice(0, size), nodes.slice(size)]
  return cutForAWhile(world, [...links(left, right), ...links(right, left)])
}

/** Cuts one direction: some nodes can send to the others, but receive nothing from them. */
const oneWayCut: Fault = (world) => {
  const nodes = shuffled(world)
  const size = 1 + randomInteger(world.random, Math.max(1, nodes.length - 1))
  return cutForAWhile(world, links(nodes.slice(0, size), nodes.slice(size)))
}

/** Cuts one node off from some others. All of them still reach the rest. */
const cutFromSome: Fault = (world) => {
  const [one, ...others] = shuffled(world)
  if (one === undefined) return false
  const some = others.slice(0, 1 + randomInteger(world.random, Math.max(1, others.length)))
  return cutForAWhile(world, [...links([one], some), ...links(some, [one])])
}

/** Makes one node use an unknown protocol version, as during an upgrade. */
const otherVersion: Fault = (world) => {
  const node = pickRunning(world)
  if (node === undefined) return false
  const { versions } = world.simulation.network
  versions.set(node.address, 2)
  world.later(1_000, 20_000, () => versions.delete(node.address))
  return true
}

export const networkFaults = {
  loss: storm('lossRate', 0.1, 0.6),
  repetition: storm('repeatRate', 0.1, 0.5),
  delay: storm('delayRate', 0.1, 0.5),
  corruption: storm('corruptRate', 0.01, 0.2),
  'broken bulk': storm('bulkBreakRate', 0.05, 0.5),
  'slow link': storm('bulkBytesPerMs', 30, 300),
  partition,
  'one-way cut': oneWayCut,
  'cut from some': cutFromSome,
  'other version': otherVersion,
} as const satisfies Record<string, Fault>
