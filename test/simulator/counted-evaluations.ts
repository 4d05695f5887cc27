import { randomHex, randomInteger } from '../../src/base/random.ts'
import { parseCounterKey, type RunId } from '../../src/counters/counter-register.ts'
import type { Cell } from '../../src/counters/evaluations/cells.ts'
import { EvaluationCounter } from '../../src/counters/evaluations/evaluation-counter.ts'
import { parseSliceKey } from '../../src/counters/evaluations/slice.ts'
import { Flush } from '../../src/counters/flush.ts'
import { noStamp, type Stamp } from '../../src/crdt/stamp.ts'
import { scanCounts } from '../../src/features/usage/model/read-counts.ts'
import type { Collection } from '../../src/replica/ports.ts'
import { AcknowledgedWrites } from './acknowledged-writes.ts'
import type { SimNode } from './sim-node.ts'
import type { Simulation } from './simulation.ts'

/** The interval at which each node counts evaluations. */
const countEveryMs = 200
const flagsMax = 30

interface Counting {
  readonly life: number
  readonly counter: EvaluationCounter
  /** The total that a reader last saw on this node. */
  seen: number
}

/**
 * Evaluation counters on every node, which count and flush during all faults. Records what was flushed, and what a
 * crash or a lost disk may remove: counts that no other node has.
 */
export class CountedEvaluations extends AcknowledgedWrites {
  readonly #simulation: Simulation
  readonly #counting = new Map<SimNode, Counting>()
  /** The evaluations that each run has flushed. */
  readonly flushed = new Map<RunId, number>()
  /** The newest flush of each register that some node must still have. */
  readonly #owed = new Map<string, Stamp>()
  /** Runs that lost counts in a crash or with a disk. */
  readonly #excused = new Set<RunId>()
  #isStopped = false

  constructor(simulation: Simulation) {
    super(simulation)
    this.#simulation = simulation
    this.#count()
  }

  override onCrash(node: SimNode): void {
    super.onCrash(node)
    this.#excuse(
      (other) => other !== node,
      () => true,
    )
  }

  override beforeDiskLoss(node: SimNode): void {
    super.beforeDiskLoss(node)
    this.#excuse(
      () => true,
      (other) => other !== node,
    )
  }

  /** Flushes all counts and stops counting. */
  stopCounting(): void {
    this.#isStopped = true
    for (const [node, { life, counter }] of this.#counting) {
      if (node.life === life && node.isUp) this.#flushOf(node, counter).run(node.now())
    }
  }

  /** Checks that no node has lost flushed counts or counts them twice. */
  checkSums(): void {
    for (const node of this.#simulation.running) {
      const usage = usageOf(node)
      for (const [key, stamp] of this.#owed) {
        this.#claim(
          (usage.get(key)?.stamp ?? noStamp) >= stamp,
          `${node.address} lacks ${key} of ${stamp}, which was flushed`,
        )
      }
      const sums = sumsOf(node)
      for (const [run, flushed] of this.flushed) {
        const sum = sums.get(run) ?? 0
        const holds = this.#excused.has(run) ? sum <= flushed : sum === flushed
        this.#claim(holds, `${node.address} counts ${sum} evaluations of ${run}, which flushed ${flushed}`)
      }
    }
  }

  /** Checks that the total on this node never decreases while it runs. */
  checkGrowth(node: SimNode): void {
    const counting = this.#counting.get(node)
    if (counting === undefined || counting.life !== node.life || !node.isUp) return
    const sum = [...sumsOf(node).values()].reduce((total, one) => total + one, 0)
    this.#claim(sum >= counting.seen, `${node.address} told ${counting.seen} evaluations, and then ${sum}`)
    counting.seen = sum
  }

  #count(): void {
    this.#simulation.queue.after(countEveryMs, () => {
      if (this.#isStopped) return
      for (const node of this.#simulation.running) if (!node.isPaused) this.#countAt(node)
      this.#count()
    })
  }

  #countAt(node: SimNode): void {
    const { random } = this.#simulation
    const held = this.#counting.get(node)
    const counting = held?.life === node.life ? held : this.#begin(node)
    const flag = `flag-${randomInteger(random, flagsMax)}`
    counting.counter.add({ ...cell, flag }, 1 + randomInteger(random, 5))
  }

  #begin(node: SimNode): Counting {
    const newRun = () => randomHex(this.#simulation.random, 8)
    const counting = { life: node.life, counter: new EvaluationCounter(newRun, node.now().wallMs), seen: 0 }
    this.#counting.set(node, counting)
    const flush = this.#flushOf(node, counting.counter)
    const next = (afterMs: number) =>
      this.#simulation.queue.after(afterMs, () => {
        if (node.life !== counting.life || !node.isUp || this.#isStopped) return
        next(node.isPaused ? 1_000 : flush.run(node.now()))
      })
    next(randomInteger(this.#simulation.random, 5_000))
    return counting
  }

  #flushOf(node: SimNode, counter: EvaluationCounter): Flush {
    const usage = usageOf(node)
    const collection: Pick<Collection, 'publish' | 'peers'> = {
      peers: () => usage.peers(),
      publish: (now, changes) => {
        usage.publish(now, changes)
        for (const { key } of changes) this.#owed.set(key, usage.get(key)?.stamp ?? noStamp)
        const runs = new Set(changes.map(({ key }) => parseCounterKey(key).run))
        const sums = sumsOf(node)
        for (const run of runs) this.flushed.set(run, sums.get(run) ?? 0)
      },
    }
    const flush = new Flush({ collection, bytesPerSecond: 2_048, newRun: () => randomHex(this.#simulation.random, 8) })
    flush.add(counter)
    return flush
  }

  /** Excuses the registers that none of these nodes has. */
  #excuse(isThere: (node: SimNode) => boolean, hasDisk: (node: SimNode) => boolean): void {
    const { nodes, running } = this.#simulation
    const memories = running.filter(isThere).map(usageOf)
    const disks = nodes.filter(hasDisk).map((node) => node.disk.durable())
    for (const [key, stamp] of this.#owed) {
      const kept = [...memories.map((usage) => usage.get(key)?.stamp), ...disks.map((disk) => disk.get(`usage:${key}`))]
      const newest = kept.reduce<Stamp>((most, one) => (one !== undefined && one > most ? one : most), noStamp)
      if (newest >= stamp) continue
      this.#excused.add(parseCounterKey(key).run)
      if (newest === noStamp) this.#owed.delete(key)
      else this.#owed.set(key, newest)
    }
  }

  #claim(holds: boolean, what: string): void {
    if (!holds) throw new Error(`${what}.\n${this.#simulation.replay()}`)
  }
}

const cell: Cell = { namespace: 'default', environment: 'default', flag: '', variation: 'on', reason: 'STATIC' }

export function usageOf(node: SimNode): Collection {
  return node.running.collection('usage')
}

/** Returns the evaluations by run, as a query for all time reports them. */
function sumsOf(node: SimNode): Map<RunId, number> {
  const usage = usageOf(node)
  const sums = new Map<RunId, number>()
  const [always, never] = [{ fromMs: 0, toMs: Number.POSITIVE_INFINITY }, Number.POSITIVE_INFINITY]
  const runs = new Set(Array.from(usage.records(), ({ key }) => key).flatMap((key) => parseSliceKey(key)?.run ?? []))
  for (const run of runs) {
    const records = [...usage.records()].filter(({ key }) => parseCounterKey(key).run === run)
    const selectCell = () => (count: number) => void sums.set(run, (sums.get(run) ?? 0) + count)
    const query = { ...always, hoursFromMs: never, minutesFromMs: never, nowMs: node.now().wallMs, selectCell }
    for (const _ of scanCounts({ records: () => records }, query));
  }
  return sums
}
