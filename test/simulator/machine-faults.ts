import { FlagsError } from '../../src/base/errors.ts'
import { randomInteger } from '../../src/base/random.ts'
import { SimDisk } from './disk.ts'
import { between, type Fault, type FaultWorld, pickRunning } from './fault.ts'
import type { SimNode } from './sim-node.ts'

const hourMs = 3_600_000
const yearMs = 365 * 24 * hourMs

function restartLater(world: FaultWorld, node: SimNode): void {
  world.later(100, 20_000, () => {
    if (!node.isUp) world.simulation.start(node)
  })
}

function crashOne(world: FaultWorld, andThen: (node: SimNode) => boolean): boolean {
  const node = pickRunning(world)
  if (node === undefined) return false
  world.acknowledgedWrites.onCrash(node)
  world.simulation.crash(node)
  const struck = andThen(node)
  restartLater(world, node)
  return struck
}

/** Crashes all machines at the same time. */
const powerLoss: Fault = (world) => {
  for (const node of world.simulation.running) {
    world.acknowledgedWrites.onCrash(node)
    world.simulation.crash(node)
    restartLater(world, node)
  }
  return true
}

/** Simulates SIGSTOP: the machine pauses for a while and then processes all that has arrived. */
const pause: Fault = (world) => {
  const node = pickRunning(world)
  if (node === undefined) return false
  node.pause()
  world.later(500, 30_000, () => node.resume())
  return true
}

const lostDisk: Fault = (world) =>
  crashOne(world, (node) => {
    world.acknowledgedWrites.beforeDiskLoss(node)
    node.disk = new SimDisk()
    return true
  })

/** Stops a node in order, like SIGTERM, and deletes its disk. The acknowledged writes must be on other disks. */
const stopAndLoseDisk: Fault = (world) => {
  const node = pickRunning(world)
  if (node === undefined) return false
  leaveAndLoseDisk(node, world, () => restartLater(world, node))
  return true
}

/** Calls back when the node is off and has a new disk. */
export function leaveAndLoseDisk(
  node: SimNode,
  { simulation, acknowledgedWrites }: Pick<FaultWorld, 'simulation' | 'acknowledgedWrites'>,
  onOff: (hasHandedOver: boolean) => void,
): void {
  const { life } = node
  const replaceDisk = (hasHandedOver: boolean) => {
    if (node.life !== life) return
    acknowledgedWrites.onCrash(node)
    simulation.crash(node)
    acknowledgedWrites.onLeft(node, hasHandedOver)
    node.disk = new SimDisk()
    acknowledgedWrites.checkDurable()
    onOff(hasHandedOver)
  }
  simulation.onEvent((from, event) => {
    if (event.type === 'handed-over' && from === node && node.life === life)
      simulation.queue.after(0, () => replaceDisk(event.to !== null))
  })
  node.rules.leave(node.now(), 6_000)
}

/** Replaces the disk with a backup from the start of the run. */
const restoredBackup: Fault = (world) => {
  const node = pickRunning(world)
  const backup = node && world.backups.get(node)
  if (node === undefined || backup === undefined) return false
  world.acknowledgedWrites.onCrash(node)
  world.simulation.crash(node)
  world.acknowledgedWrites.beforeDiskLoss(node)
  node.disk = backup.snapshot()
  restartLater(world, node)
  return true
}

/** Starts a machine with a copy of another one's disk, including its stamps and its replica id. */
const clonedDisk: Fault = (world) =>
  crashOne(world, (node) => {
    const original = world.simulation.nodes[randomInteger(world.random, world.simulation.nodes.length)]
    if (original === undefined || original === node) return false
    world.acknowledgedWrites.beforeDiskLoss(node)
    node.disk = original.disk.snapshot()
    return true
  })

/** Returns a virtual machine to a snapshot of its memory and its disk. */
const returnToSnapshot: Fault = (world) => {
  const { simulation, acknowledgedWrites } = world
  const node = pickRunning(world)
  const snapshot = node?.snapshot()
  if (node === undefined || snapshot === undefined) return false
  const pending = acknowledgedWrites.pendingAt(node)
  world.later(500, 20_000, () => {
    acknowledgedWrites.onCrash(node)
    node.crash()
    acknowledgedWrites.beforeDiskLoss(node)
    simulation.resume(node, snapshot)
    acknowledgedWrites.onResumed(node, pending)
  })
  return true
}

/** Continues a machine twice from one snapshot. Both write at the same moment. */
const copiedMachine: Fault = (world) => {
  const { simulation, acknowledgedWrites } = world
  const node = pickRunning(world)
  const snapshot = node?.snapshot()
  if (node === undefined || snapshot === undefined || simulation.nodes.length >= world.startedWith + 3) return false
  const copy = simulation.addNode()
  simulation.resume(copy, snapshot)
  acknowledgedWrites.onResumed(copy, acknowledgedWrites.pendingAt(node))
  for (const one of [node, copy]) {
    try {
      acknowledgedWrites.write(one, [{ key: 'copied', value: new TextEncoder().encode(one.address) }])
    } catch (error) {
      // The clock is wrong or the disk does not respond.
      if (!(error instanceof FlagsError)) throw error
    }
  }
  return true
}

const diskErrors: Fault = (world) => {
  const node = pickRunning(world)
  if (node === undefined) return false
  node.disk.faults.syncErrorRate = between(world.random, 0.05, 0.5)
  world.later(1_000, 15_000, () => {
    node.disk.faults.syncErrorRate = 0
  })
  return true
}

const fullDisk: Fault = (world) => {
  const node = pickRunning(world)
  if (node === undefined) return false
  node.disk.faults.isFull = true
  world.later(1_000, 15_000, () => {
    node.disk.faults.isFull = false
  })
  return true
}

/** Changes the wall clock by up to `byMsMax` in either direction for a while. */
function clockFault(byMsMax: number): Fault {
  return (world) => {
    const node = pickRunning(world)
    if (node === undefined) return false
    node.clock.step(between(world.random, -byMsMax, byMsMax))
    world.later(1_000, 30_000, () => node.clock.correct(world.simulation.queue.nowMs))
    return true
  }
}

const drift: Fault = (world) => {
  const node = pickRunning(world)
  if (node === undefined) return false
  node.clock.drift(world.simulation.queue.nowMs, between(world.random, -0.1, 0.1))
  world.later(1_000, 30_000, () => node.clock.correct(world.simulation.queue.nowMs))
  return true
}

export const machineFaults = {
  crash: (world) => crashOne(world, () => true),
  'power loss': powerLoss,
  pause,
  'lost disk': lostDisk,
  'stop and lost disk': stopAndLoseDisk,
  'restored backup': restoredBackup,
  'cloned disk': clonedDisk,
  'return to a snapshot': returnToSnapshot,
  'copied machine': copiedMachine,
  'disk errors': diskErrors,
  'full disk': fullDisk,
  drift,
  'clock step': clockFault(2_000),
  'clock jump of an hour': clockFault(hourMs),
  'clock jump of a year': clockFault(yearMs),
} as const satisfies Record<string, Fault>
