import { randomInteger } from '../../src/base/random.ts'
import { CountedEvaluations, usageOf } from './counted-evaluations.ts'
import { type FaultName, Faults } from './faults.ts'
import { Simulation } from './simulation.ts'

export interface UsageReport {
  readonly struck: ReadonlyMap<FaultName, number>
  readonly evaluations: number
  readonly runs: number
  /** Simulated milliseconds from the end of the faults until all nodes had the same counters. */
  readonly agreedMs: number
}

/**
 * Simulates nodes that count evaluations during all faults. Afterwards all nodes must report the same totals, without
 * lost or duplicate flushes.
 */
export function runUsageChaos(seed: number, nodes: number, durationMs: number): UsageReport {
  const replay = `npm run sim -- --usage --seed ${seed} --nodes ${nodes} --minutes ${durationMs / 60_000}`
  const simulation = new Simulation({ seed, nodes, replay, node: { hasUsage: true, canBeCopied: true } })
  const counted = new CountedEvaluations(simulation)
  const faults = new Faults(simulation, counted)
  for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 1_000) {
    simulation.run(1_000)
    const node = simulation.running[randomInteger(simulation.random, simulation.running.length)]
    if (node !== undefined) counted.checkGrowth(node)
  }
  faults.stop()
  simulation.run(1_000)
  counted.stopCounting()
  const roots = () => new Set(simulation.running.map((node) => usageOf(node).root()))
  const agreedMs = simulation.runUntil(
    () => roots().size === 1,
    1_200_000,
    () => `The nodes hold counters of ${roots().size} roots.`,
  )
  counted.checkSums()
  const evaluations = [...counted.flushed.values()].reduce((sum, one) => sum + one, 0)
  return { struck: faults.struck, evaluations, runs: counted.flushed.size, agreedMs }
}
