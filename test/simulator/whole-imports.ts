import { FlagsError } from '../../src/base/errors.ts'
import { randomFraction, randomInteger, sample } from '../../src/base/random.ts'
import type { Ruleset } from '../../src/evaluation/ruleset/ruleset.ts'
import { type FlagChange, NodeViews } from './node-views.ts'
import type { SimNode } from './sim-node.ts'
import type { Simulation } from './simulation.ts'

const namespace = 'default'
/** The numbers of flags that are imported together. The last one exceeds what gossip carries, and takes the longest. */
const sizes = [2, 8, 60]
const largeRate = 0.1
const prefixOf = (size: number) => `|import-of-${size}-`
const keysOf = (size: number) => Array.from({ length: size }, (_, index) => `import-of-${size}-${index}`)

/**
 * Imports groups of flags on all nodes, deletes them and creates them again. Each edition has its own variations.
 * Checks after every change of a node that all flags of a group have the same edition, and that evaluations succeed.
 */
export class WholeImports {
  readonly counters = { imported: 0, deleted: 0, seen: 0 }
  readonly #simulation: Simulation
  readonly #views: NodeViews
  /** The life in which a node has merged a part of a sync. A real node does not serve such parts. */
  readonly #partial = new Map<SimNode, number>()
  #isStopped = false

  constructor(simulation: Simulation) {
    this.#simulation = simulation
    this.#views = new NodeViews(simulation.random)
    simulation.onEvent((node, event) => {
      if (event.type === 'changed' && event.sync !== undefined) this.#partial.set(node, node.life)
      if (event.type === 'changed') this.#onChanged(node, event.keys)
      if (event.type === 'merged' && this.#partial.delete(node)) this.#check(node, sizes)
    })
    this.#next()
  }

  stop(): void {
    this.#isStopped = true
  }

  #next(): void {
    this.#simulation.queue.after(100 + randomInteger(this.#simulation.random, 1_000), () => {
      if (this.#isStopped) return
      const { random, running } = this.#simulation
      const [node] = sample(random, running, 1)
      const size = randomFraction(random) < largeRate ? sizes[2] : sizes[randomInteger(random, 2)]
      // Covers what a restarted node has found on its disk.
      for (const one of running) this.#check(one, sizes)
      if (node && !node.isPaused && this.#partial.get(node) !== node.life) this.#write(node, size as number)
      this.#next()
    })
  }

  /** Imports a group, or deletes it. */
  #write(node: SimNode, size: number): void {
    const { ruleset } = this.#views.of(node)
    const keys = keysOf(size)
    const isDeletion = randomInteger(this.#simulation.random, 4) === 0
    if (isDeletion && !keys.every((key) => ruleset.flag(namespace, key))) return
    try {
      if (isDeletion) this.#views.remove(node, keys)
      else this.#views.write(node, editionOf(this.counters.imported, keys))
      this.counters[isDeletion ? 'deleted' : 'imported']++
    } catch (error) {
      // The clock is wrong or the disk does not respond.
      if (!(error instanceof FlagsError)) throw error
    }
  }

  #onChanged(node: SimNode, registerKeys: readonly string[]): void {
    this.#views.onChanged(node, registerKeys)
    const changedSizes = sizes.filter((size) => registerKeys.some((key) => key.includes(prefixOf(size))))
    this.#check(node, changedSizes)
  }

  #check(node: SimNode, checkedSizes: readonly number[]): void {
    if (this.#partial.get(node) === node.life) return
    const { ruleset } = this.#views.of(node)
    for (const size of checkedSizes) {
      const editions = new Set(keysOf(size).map((key) => resultOf(ruleset, key)))
      this.counters.seen++
      if (editions.size === 1) continue
      const { nowMs } = this.#simulation.queue
      const found = [...editions].join(', ')
      const what = `${node.address} shows a part of an import of ${size} flags: ${found}`
      throw new Error(`${what}, at ${Math.round(nowMs)} ms.\n${this.#simulation.replay()}`)
    }
  }
}

function editionOf(edition: number, keys: readonly string[]): FlagChange[] {
  const variations = { [`off-${edition}`]: 'off', [`on-${edition}`]: `${edition}` }
  const choice = { offVariation: `off-${edition}`, fallthrough: { variation: `on-${edition}` } }
  return keys.map((key) => ({ key, type: 'string', variations, enabled: true, ...choice }))
}

/** Returns the value of a flag, the error of its evaluation, or `deleted`. */
function resultOf(ruleset: Ruleset, key: string): string {
  const flag = ruleset.find(namespace, 'default', key)
  if (!flag) return 'deleted'
  return flag.fault || String(flag.evaluate({}, 0).value)
}
