import { setTimeout as delay } from 'node:timers/promises'
import { type Random, randomFraction, sample } from '../../src/base/random.ts'
import { ask } from '../../test/support/cluster/api.ts'
import type { AcknowledgedWrites } from './acknowledged-writes.ts'
import type { Cluster, Life } from './cluster.ts'

/** All nodes together. */
const writesPerSecond = 20

/** Flags that all nodes change. */
const sharedKeys = ['shared-0', 'shared-1', 'shared-2', 'shared-3', 'shared-4']

/**
 * Writers, one for each running node. Each alternates between three writes: it creates a flag, increments its beat
 * flag, and changes one part of a shared flag while another node changes another part. The acknowledged writes of the
 * first two kinds are recorded.
 */
export class Writers {
  readonly #cluster: Cluster
  readonly #acknowledgedWrites: AcknowledgedWrites
  readonly #random: Random
  readonly #busy = new Set<number>()
  #writing = false
  #stopped = false

  constructor(cluster: Cluster, acknowledgedWrites: AcknowledgedWrites, random: Random) {
    this.#cluster = cluster
    this.#acknowledgedWrites = acknowledgedWrites
    this.#random = random
  }

  /** Creates the beat flags and starts writing. */
  async start(): Promise<void> {
    for (const node of this.#cluster.nodes) {
      const life = this.#cluster.serving(node)
      if (life === null || !(await this.#createBeat(life))) throw new Error(`node ${node} takes no write`)
    }
    const [first] = this.#cluster.nodes.map((node) => this.#cluster.serving(node))
    for (const key of sharedKeys) if (first) await ask(first.process, 'POST', '/flags?ack=all', { key })
    this.#writing = true
    for (const node of this.#cluster.nodes) void this.#write(node)
  }

  /** Pauses the writes until `resume`. Resolves when no running node has a write in progress. */
  async rest(): Promise<void> {
    this.#writing = false
    while ([...this.#busy].some((node) => this.#cluster.serving(node) !== null)) await delay(5)
  }

  resume(): void {
    this.#writing = true
  }

  stop(): void {
    this.#stopped = true
  }

  async #write(node: number): Promise<void> {
    const gapMs = (1_000 / writesPerSecond) * this.#cluster.nodes.length
    for (let sequence = 1; !this.#stopped; sequence++) {
      await delay(2 * gapMs * randomFraction(this.#random))
      const life = this.#cluster.serving(node)
      if (life === null || !this.#writing) continue
      this.#busy.add(node)
      if (sequence % 3 === 0) await this.#changeShared(life)
      else if (sequence % 3 === 1) await this.#setBeat(life, sequence)
      else await this.#createKept(life, sequence)
      this.#busy.delete(node)
    }
  }

  async #createBeat({ node, process }: Life): Promise<boolean> {
    const key = `beat-${node}`
    const variations = { now: 0, off: -1 }
    const flag = {
      key,
      type: 'number',
      variations,
      enabled: true,
      offVariation: 'off',
      fallthrough: { variation: 'now' },
    }
    const response = await ask(process, 'POST', '/flags', flag)
    if (response?.status === 201) this.#acknowledgedWrites.beat(key, 0, performance.now())
    return response?.status === 201
  }

  async #setBeat({ node, process }: Life, sequence: number): Promise<void> {
    const key = `beat-${node}`
    const response = await ask(process, 'PATCH', `/flags/${key}`, { variations: { now: sequence } })
    if (response?.status === 200) this.#acknowledgedWrites.beat(key, sequence, performance.now())
  }

  async #createKept({ node, process }: Life, sequence: number): Promise<void> {
    const key = `kept-${node}-${sequence}`
    const response = await ask(process, 'POST', '/flags', { key })
    if (response?.status === 201) this.#acknowledgedWrites.keep(key)
  }

  /** Changes two parts of one flag concurrently on two nodes. No node wrote the merged flag. */
  async #changeShared(life: Life): Promise<void> {
    const [key] = sample(this.#random, sharedKeys, 1)
    const other = this.#cluster.serving((life.node + 1) % this.#cluster.nodes.length) ?? life
    const [enabled, variation] = [randomFraction(this.#random) < 0.5, randomFraction(this.#random) < 0.5 ? 'on' : 'off']
    await Promise.all([
      ask(life.process, 'PATCH', `/flags/${key}?ack=none`, { enabled }),
      ask(other.process, 'PATCH', `/flags/${key}?ack=none`, { fallthrough: { variation } }),
    ])
  }
}
