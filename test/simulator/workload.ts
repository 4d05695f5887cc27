import { FlagsError } from '../../src/base/errors.ts'
import { type Random, randomFraction, randomInteger } from '../../src/base/random.ts'
import type { RegisterChange } from '../../src/base/register.ts'
import type { AcknowledgedWrites } from './acknowledged-writes.ts'
import type { SimNode } from './sim-node.ts'
import type { Simulation } from './simulation.ts'

const encoder = new TextEncoder()

/** Encodes the value of a register. The replica does not interpret values. */
export function bytes(text: string): Uint8Array {
  return encoder.encode(text)
}

export interface WorkloadOptions {
  /** The number of registers. A tenth of the writes go to three of them. */
  readonly keys: number
  /** Writes per simulated second on all nodes together. */
  readonly writesPerSecond: number
  /** The fraction of writes that delete. */
  readonly deleteRate: number
  /** The fraction of writes that are bursts of 100. */
  readonly burstRate: number
}

export const usualWorkload: WorkloadOptions = { keys: 60, writesPerSecond: 20, deleteRate: 0.2, burstRate: 0.002 }

/**
 * Writes at random nodes until `stop`: flags with two registers, deletions, re-creations, frequently changed keys,
 * bursts and large values.
 */
export class Workload {
  readonly counters = { written: 0, deleted: 0, refused: 0 }
  readonly #simulation: Simulation
  readonly #acknowledgedWrites: AcknowledgedWrites
  readonly #options: WorkloadOptions
  readonly #random: Random
  #isStopped = false

  constructor(
    simulation: Simulation,
    acknowledgedWrites: AcknowledgedWrites,
    options: WorkloadOptions = usualWorkload,
  ) {
    this.#simulation = simulation
    this.#acknowledgedWrites = acknowledgedWrites
    this.#options = options
    this.#random = simulation.random
    this.#next()
  }

  stop(): void {
    this.#isStopped = true
  }

  #next(): void {
    const meanMs = 1_000 / this.#options.writesPerSecond
    this.#simulation.queue.after(-Math.log(1 - randomFraction(this.#random)) * meanMs, () => {
      if (this.#isStopped) return
      const isBurst = randomFraction(this.#random) < this.#options.burstRate
      for (let i = 0; i < (isBurst ? 100 : 1); i++) this.#write()
      this.#next()
    })
  }

  #write(): void {
    const running = this.#simulation.running.filter((node) => !node.isPaused)
    const node = running[randomInteger(this.#random, running.length)]
    if (node === undefined) return
    try {
      const isDeletion = randomFraction(this.#random) < this.#options.deleteRate
      this.#acknowledgedWrites.write(node, this.#changes(isDeletion), randomFraction(this.#random) < 0.1)
      this.counters[isDeletion ? 'deleted' : 'written']++
    } catch (error) {
      // The clock is wrong or the disk does not respond. The writer gets an error, and nothing is stored.
      if (!(error instanceof FlagsError)) throw error
      this.counters.refused++
    }
  }

  #changes(isDeletion: boolean): RegisterChange[] {
    const isHot = randomFraction(this.#random) < 0.1
    const flag = randomInteger(this.#random, isHot ? 3 : this.#options.keys)
    const length = randomFraction(this.#random) < 0.02 ? 5_000 : randomInteger(this.#random, 200)
    const value = isDeletion ? null : bytes(`${this.#random.uint32()}`.padEnd(length, 'x'))
    const both = randomFraction(this.#random) < 0.5 || isDeletion
    return (both ? ['definition', 'switch'] : ['switch']).map((kind) => ({ key: `flag-${flag}|${kind}`, value }))
  }
}

/** Writes a register at a node that must accept it. */
export function put(node: SimNode, key: string, text: string | null): void {
  node.write([{ key, value: text === null ? null : bytes(text) }])
}
