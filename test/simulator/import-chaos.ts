import { writeFormat } from '../../src/catalog/writes/write-format.ts'
import { compression } from '../../src/node/compression.ts'
import { AcknowledgedWrites } from './acknowledged-writes.ts'
import { type FaultName, Faults } from './faults.ts'
import { Simulation } from './simulation.ts'
import { WholeImports } from './whole-imports.ts'

/** All faults except damaged records and clocks, which can make a write lose to an older one in part. */
const faultsOfImports: readonly FaultName[] = [
  'loss',
  'repetition',
  'delay',
  'broken bulk',
  'slow link',
  'partition',
  'one-way cut',
  'cut from some',
  'power loss',
  'pause',
  'lost disk',
]

export interface ImportReport {
  readonly struck: ReadonlyMap<FaultName, number>
  readonly imported: number
  readonly deleted: number
  readonly seen: number
}

/** Simulates imports during faults. Throws if a node shows a part of one. With odd seeds, the log is always full. */
export function runImportChaos(seed: number, nodes: number, durationMs: number): ImportReport {
  const replay = `npm run sim -- --imports --seed ${seed} --nodes ${nodes} --minutes ${durationMs / 60_000}`
  const logEntriesMax = seed % 2 === 0 ? 100_000 : 100
  const slowMerges = seed % 3 === 0 ? undefined : { recordsPerStep: 16, stepMs: seed % 3 === 1 ? 20 : 200 }
  const node = { logEntriesMax, slowMerges, format: writeFormat(compression) }
  const simulation = new Simulation({ seed, nodes, replay, node })
  const imports = new WholeImports(simulation)
  const faults = new Faults(simulation, new AcknowledgedWrites(simulation), faultsOfImports)
  simulation.run(durationMs)
  imports.stop()
  faults.stop()
  simulation.converge(120_000)
  return { struck: faults.struck, ...imports.counters }
}
