import { writeFormat } from '../../src/catalog/writes/write-format.ts'
import { compression } from '../../src/node/compression.ts'
import { AcknowledgedWrites } from './acknowledged-writes.ts'
import { Faults } from './faults.ts'
import { advance } from './sim-catalogs.ts'
import type { SimNode } from './sim-node.ts'
import { Simulation } from './simulation.ts'
import { type Releases, SwitchOffs } from './switch-offs.ts'

/** Simulated milliseconds between two actions of people. */
const everyMs = 125
const settleEveryMs = 1_000
/** A former key can need one write for itself and one for its flag. */
const settlings = 3

/**
 * Simulates switch-offs during all faults. Throws if one is lost. By default, the last node has an earlier release if
 * the seed is odd.
 */
export async function runStopChaos(seed: number, nodes: number, durationMs: number, releases?: Releases) {
  const replay = `npm run sim -- --stops --seed ${seed} --nodes ${nodes} --minutes ${durationMs / 60_000}`
  // A clock that jumps back writes log entries that have already expired. Nodes only agree on those after the hourly sweep.
  const node = { format: writeFormat(compression), logMs: Number.POSITIVE_INFINITY }
  const simulation = new Simulation({ seed, nodes, replay, node })
  const isEarlier = (node: SimNode) => seed % 2 === 1 && node.address === simulation.node(nodes - 1).address
  const switchOffs = new SwitchOffs(simulation, releases ?? { isEarlier })
  await switchOffs.begin()
  const faults = new Faults(simulation, new AcknowledgedWrites(simulation))
  for (let atMs = 0; atMs < durationMs; atMs += everyMs) {
    switchOffs.act(atMs / durationMs)
    if (atMs % settleEveryMs === 0) switchOffs.settle(simulation.running)
    await advance(simulation, everyMs)
    switchOffs.checkNow()
  }
  faults.stop()
  for (let round = 0; round <= settlings; round++) {
    // Pending writes end before the comparison.
    for (let i = 0; i < 4 || switchOffs.isBusy; i++) await advance(simulation, everyMs)
    simulation.converge(120_000)
    await advance(simulation, everyMs)
    if (round < settlings) switchOffs.settle(simulation.running)
  }
  switchOffs.finish()
  return { struck: faults.struck, ...switchOffs.counters }
}
