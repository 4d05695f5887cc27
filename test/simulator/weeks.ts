import { randomInteger, sample } from '../../src/base/random.ts'
import { AcknowledgedWrites } from './acknowledged-writes.ts'
import type { SimDisk } from './disk.ts'
import { between } from './fault.ts'
import type { SimNode } from './sim-node.ts'
import { Simulation } from './simulation.ts'
import { usualWorkload, Workload } from './workload.ts'

const dayMs = 86_400_000

export interface WeeksReport {
  readonly acknowledged: number
  /** The number of times that a disk was replaced with a backup that was at least a week old. */
  readonly restores: number
  /** The number of times that a node returned after more than a month. */
  readonly longReturns: number
  /** The number of simulated days. */
  readonly days: number
}

/**
 * Simulates months of a mesh. In each round there are some seconds of writes and partitions. Then machines are off for
 * days or months, and some return with a backup that is weeks old. No deleted register may return, and no write may be
 * lost.
 */
export function runWeeks(seed: number, nodes: number, rounds: number): WeeksReport {
  const replay = `npm run sim -- --seed ${seed} --nodes ${nodes} --weeks ${rounds}`
  const simulation = new Simulation({ seed, nodes, replay })
  const acknowledgedWrites = new AcknowledgedWrites(simulation)
  const offSinceDay = new Map<SimNode, number>()
  let days = 0
  let longReturns = 0
  const backups = new Backups(simulation, acknowledgedWrites)
  simulation.run(2_000)
  for (let round = 0; round < rounds; round++) {
    writeForAWhile(simulation, acknowledgedWrites)
    for (const node of sample(simulation.random, simulation.nodes, randomInteger(simulation.random, nodes))) {
      if (node.isUp && simulation.running.length > 1) {
        acknowledgedWrites.onCrash(node)
        simulation.crash(node)
        offSinceDay.set(node, days)
      } else if (!node.isUp) {
        simulation.start(node)
        if (days - (offSinceDay.get(node) ?? days) > 30) longReturns++
      }
    }
    backups.take(days)
    backups.restoreSome(days)
    simulation.run(10_000)
    const passing = randomInteger(simulation.random, 25)
    days += passing
    simulation.skip(passing * dayMs)
  }
  for (const node of simulation.nodes) if (!node.isUp) simulation.start(node)
  simulation.run(10_000)
  simulation.converge()
  acknowledgedWrites.checkVisible()
  return { acknowledged: acknowledgedWrites.counters.acknowledged, restores: backups.restores, longReturns, days }
}

/** Writes for some seconds. During them, a partition separates some nodes. */
function writeForAWhile(simulation: Simulation, acknowledgedWrites: AcknowledgedWrites): void {
  const workload = new Workload(simulation, acknowledgedWrites, { ...usualWorkload, keys: 30, deleteRate: 0.4 })
  simulation.run(between(simulation.random, 1_000, 4_000))
  const island = sample(
    simulation.random,
    simulation.running,
    randomInteger(simulation.random, simulation.running.length),
  )
  const others = simulation.running.filter((node) => !island.includes(node))
  simulation.partition(island, others)
  simulation.run(between(simulation.random, 1_000, 12_000))
  workload.stop()
  if (randomInteger(simulation.random, 2) === 0) simulation.heal()
  simulation.run(between(simulation.random, 0, 3_000))
  simulation.heal()
}

/** Occasional backups of disks. Sometimes one replaces its disk. */
class Backups {
  restores = 0
  readonly #simulation: Simulation
  readonly #acknowledgedWrites: AcknowledgedWrites
  readonly #taken: { readonly node: SimNode; readonly disk: SimDisk; readonly day: number }[] = []

  constructor(simulation: Simulation, acknowledgedWrites: AcknowledgedWrites) {
    this.#simulation = simulation
    this.#acknowledgedWrites = acknowledgedWrites
  }

  take(day: number): void {
    const { random, nodes } = this.#simulation
    for (const node of sample(random, nodes, 1)) this.#taken.push({ node, disk: node.disk.snapshot(), day })
  }

  /** Sometimes replaces a machine's disk with a backup that is at least a week old. */
  restoreSome(day: number): void {
    const { random } = this.#simulation
    const old = this.#taken.filter((backup) => day - backup.day >= 7)
    const [backup] = sample(random, old, 1)
    if (backup === undefined || randomInteger(random, 3) > 0) return
    const { node, disk } = backup
    if (node.isUp) {
      this.#acknowledgedWrites.onCrash(node)
      this.#simulation.crash(node)
    }
    this.#acknowledgedWrites.beforeDiskLoss(node)
    node.disk = disk.snapshot()
    this.#simulation.start(node)
    this.restores++
  }
}
