import { randomInteger } from '../../src/base/random.ts'
import { lanProfile } from '../../src/replica/gossip/gossip-profile.ts'
import { AcknowledgedWrites } from './acknowledged-writes.ts'
import { type FaultName, Faults, faultNames } from './faults.ts'
import { Simulation } from './simulation.ts'
import { usualWorkload, Workload, type WorkloadOptions } from './workload.ts'

export interface ChaosOptions {
  readonly seed: number
  readonly nodes: number
  /** Simulated time with faults. */
  readonly durationMs: number
  readonly faults?: readonly FaultName[]
  readonly workload?: WorkloadOptions
}

export interface ChaosReport {
  readonly struck: ReadonlyMap<FaultName, number>
  readonly acknowledged: number
  readonly refused: number
  readonly excused: number
  readonly conflicts: number
  /** Simulated milliseconds from the end of the faults until all roots were equal. */
  readonly convergedMs: number
}

/** Changes of other nodes wait three minutes for the disk, as with `--save-seconds 180`. */
const sparingPace = { ...lanProfile, saveMs: 180_000 }
/** Larger meshes would need too much memory for the history of each node. */
const copiedNodesMax = 20
/** The interval of the checks while faults are active. */
const checkIntervalMs = 1_000

/**
 * Simulates concurrent writes and faults from one seed. After the last fault, the mesh must converge with all
 * acknowledged writes. Throws an error with the replay command if a guarantee is violated.
 */
export function runChaos({
  seed,
  nodes,
  durationMs,
  faults = faultNames,
  workload = usualWorkload,
}: ChaosOptions): ChaosReport {
  const replay = `npm run sim -- --seed ${seed} --nodes ${nodes} --minutes ${durationMs / 60_000}`
  const profile = seed % 2 === 0 ? sparingPace : lanProfile
  const simulation = new Simulation({ seed, nodes, replay, node: { profile, canBeCopied: nodes <= copiedNodesMax } })
  const acknowledgedWrites = new AcknowledgedWrites(simulation)
  const writes = new Workload(simulation, acknowledgedWrites, workload)
  const struck = new Faults(simulation, acknowledgedWrites, faults)
  for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += checkIntervalMs) {
    simulation.run(checkIntervalMs)
    acknowledgedWrites.checkDurable()
    const { running } = simulation
    const node = running[randomInteger(simulation.random, running.length)]
    if (node !== undefined) acknowledgedWrites.checkDigest(node)
  }
  writes.stop()
  struck.stop()
  const convergedMs = simulation.converge(120_000)
  acknowledgedWrites.checkDurable()
  acknowledgedWrites.checkVisible()
  return { struck: struck.struck, ...acknowledgedWrites.counters, convergedMs }
}
