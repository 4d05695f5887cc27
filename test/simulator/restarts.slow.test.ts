// @module-tag heavy
import { expect, test } from 'vitest'
import { FlagsError } from '../../src/base/errors.ts'
import { randomInteger } from '../../src/base/random.ts'
import { between } from './fault.ts'
import { SimClock } from './sim-clock.ts'
import type { SimNode } from './sim-node.ts'
import { Simulation } from './simulation.ts'
import { put } from './workload.ts'

const hourMs = 3_600_000
/** Clocks a day behind are still after the start of 2026. */
const sinceEpochMs = 60 * 24 * hourMs
/** Interval in which nodes check their clocks and save changes of peers, and the tolerated difference of clocks. */
const inexactMs = 2_000

/** A mesh whose nodes restart with wrong clocks. */
class Restarts {
  readonly simulation: Simulation

  constructor(seed: number, nodes: number) {
    this.simulation = new Simulation({ seed, nodes })
    for (const node of this.simulation.nodes) this.restart(node, 0)
  }

  /** Returns the correct time. */
  get wallMs(): number {
    return SimClock.epochWallMs + sinceEpochMs + this.simulation.queue.nowMs
  }

  /** Cuts the power of a node, and starts it with a clock that is ahead by `aheadMs`. */
  restart(node: SimNode, aheadMs: number): void {
    if (node.isUp) this.simulation.crash(node)
    node.clock.correct(this.simulation.queue.nowMs)
    node.clock.step(sinceEpochMs + aheadMs)
    this.simulation.start(node)
  }

  /** Changes a flag at a random node, and waits until all nodes have stored the change. */
  write(): void {
    const { random, running, queue } = this.simulation
    try {
      put(running[randomInteger(random, running.length)] as SimNode, 'flag', String(queue.nowMs))
    } catch (error) {
      // A node rejects writes while its clock is wrong.
      if (!(error instanceof FlagsError)) throw error
    }
    this.simulation.run(between(random, 1_000, 60_000))
  }
}

const seeds = Array.from({ length: 12 }, (_, seed) => ({ seed, nodes: 1 + (seed % 4) }))

test.each(seeds)('$nodes nodes that restart behind continue from their last change, seed $seed', ({ seed, nodes }) => {
  const restarts = new Restarts(seed, nodes)
  const { random, nodes: all, running } = restarts.simulation
  for (let round = 0; round < 20; round++) {
    restarts.write()
    const livedMs = new Map(running.map((node) => [node, node.disk.load().notes.wallMs]))
    for (const node of all) {
      if (randomInteger(random, 2) === 0) continue
      restarts.restart(node, -between(random, 0, 23 * hourMs))
      expect(node.now().wallMs).toBeGreaterThanOrEqual((livedMs.get(node) ?? 0) - inexactMs)
      restarts.simulation.run(between(random, 0, 5_000))
    }
    for (const node of all) expect(node.now().wallMs).toBeLessThan(restarts.wallMs + inexactMs)
  }
})

test.each(seeds)('a clock that is ahead misleads no other node that restarts, seed $seed', ({ seed, nodes }) => {
  const restarts = new Restarts(seed, nodes + 1)
  const { random, nodes: all } = restarts.simulation
  const [wrong, ...others] = all as [SimNode, ...SimNode[]]
  for (let round = 0; round < 20; round++) {
    if (round % 5 === 0) restarts.restart(wrong, between(random, hourMs, 23 * hourMs))
    restarts.write()
    for (const node of others) if (randomInteger(random, 2) === 0) restarts.restart(node, 0)
    for (const node of others) expect(Math.abs(node.now().wallMs - restarts.wallMs)).toBeLessThan(inexactMs)
  }
})
