import { type Random, randomFraction, randomInteger } from '../../src/base/random.ts'
import type { AcknowledgedWrites } from './acknowledged-writes.ts'
import type { SimDisk } from './disk.ts'
import type { SimNode } from './sim-node.ts'
import type { Simulation } from './simulation.ts'

/** The environment of a fault. */
export interface FaultWorld {
  readonly simulation: Simulation
  readonly acknowledgedWrites: AcknowledgedWrites
  readonly random: Random
  /** The number of nodes at the start of the run. */
  readonly startedWith: number
  /** Earlier copies of disks by their node. */
  readonly backups: Map<SimNode, SimDisk>
  /** Runs a function after a random delay between the two limits, unless the faults have ended by then. */
  later(msMin: number, msMax: number, run: () => void): void
}

/** Injects a fault. Returns false if there was no target. */
export type Fault = (world: FaultWorld) => boolean

export function between(random: Random, min: number, max: number): number {
  return min + randomFraction(random) * (max - min)
}

export function pickRunning({ simulation, random }: FaultWorld): SimNode | undefined {
  const running = simulation.running.filter((node) => !node.isPaused)
  return running[randomInteger(random, running.length)]
}
