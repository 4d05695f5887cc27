import { AcknowledgedWrites } from './acknowledged-writes.ts'
import { ApprovedChanges } from './approved-changes.ts'
import { type FaultName, Faults } from './faults.ts'
import { advance } from './sim-catalogs.ts'
import { Simulation } from './simulation.ts'

/** Simulated milliseconds between two actions of people. */
const everyMs = 50

export interface ApprovalReport {
  readonly struck: ReadonlyMap<FaultName, number>
  readonly free: number
  readonly proposed: number
  readonly applied: number
  /** Writes at nodes that did not know the protection yet. */
  readonly unprotected: number
  readonly checked: number
}

/** Simulates changes of a protected environment during all faults. Throws if one is in force without its approvals. */
export async function runApprovalChaos(seed: number, nodes: number, durationMs: number): Promise<ApprovalReport> {
  const replay = `npm run sim -- --approvals --seed ${seed} --nodes ${nodes} --minutes ${durationMs / 60_000}`
  const simulation = new Simulation({ seed, nodes, replay })
  const changes = new ApprovedChanges(simulation, 1 + (seed % 2))
  await changes.begin()
  const faults = new Faults(simulation, new AcknowledgedWrites(simulation))
  for (let atMs = 0; atMs < durationMs; atMs += everyMs) {
    changes.act()
    await advance(simulation, everyMs)
  }
  faults.stop()
  // Pending writes end before the comparison.
  for (let i = 0; i < 20; i++) await advance(simulation, everyMs)
  simulation.converge(120_000)
  await advance(simulation, 5_000)
  changes.finish()
  return { struck: faults.struck, ...changes.counters }
}
