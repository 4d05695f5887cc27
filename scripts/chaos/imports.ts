import { setTimeout as delay } from 'node:timers/promises'
import { type Random, randomFraction, sample } from '../../src/base/random.ts'
import { ask } from '../../test/support/cluster/api.ts'
import type { Cluster, Life } from './cluster.ts'

/** The mean interval between imports. */
const gapMs = 2_000
/** The interval between two looks at a node. */
const lookMs = 100
/** Their records fill several frames. */
const flagCount = 300
const namespace = 'imports'

/** Sends an import that gives all its flags the value of this edition, and renames their variations. */
export function sendImport({ process }: Pick<Life, 'process'>, edition: number): Promise<unknown> {
  const flags = Array.from({ length: flagCount }, (_, i) => ({
    key: `imported-${i}`,
    type: 'number',
    variations: { [`v${edition}`]: edition, [`off${edition}`]: -1 },
    enabled: true,
    offVariation: `off${edition}`,
    fallthrough: { variation: `v${edition}` },
  }))
  return ask(process, 'POST', `/import?format=flags&namespace=${namespace}`, { flags })
}

/**
 * Imports flags again and again at random nodes, while readers at every node look for evaluations that show a part of
 * an import.
 */
export class Imports {
  readonly #cluster: Cluster
  readonly #random: Random
  readonly #onMixture: (sentence: string) => void
  #isImporting = false
  #underWay: Life | null = null
  #stopped = false
  /** Editions of faults have even numbers. */
  #edition = 1

  constructor(cluster: Cluster, random: Random, onMixture: (sentence: string) => void) {
    this.#cluster = cluster
    this.#random = random
    this.#onMixture = onMixture
  }

  start(): void {
    this.resume()
    void this.#import()
    for (const node of this.#cluster.nodes) void this.#read(node)
  }

  /** Pauses the imports until `resume`. Resolves when no running node imports. */
  async rest(): Promise<void> {
    this.#isImporting = false
    while (this.#underWay !== null && this.#cluster.serving(this.#underWay.node) === this.#underWay) await delay(5)
  }

  resume(): void {
    this.#isImporting = true
  }

  stop(): void {
    this.#stopped = true
  }

  async #import(): Promise<void> {
    while (!this.#stopped) {
      const [node = 0] = sample(this.#random, this.#cluster.nodes, 1)
      const life = this.#cluster.serving(node)
      if (life !== null && this.#isImporting) {
        this.#underWay = life
        await sendImport(life, this.#edition)
        this.#underWay = null
        this.#edition += 2
      }
      await delay(2 * gapMs * randomFraction(this.#random))
    }
  }

  async #read(node: number): Promise<void> {
    while (!this.#stopped) {
      await delay(lookMs)
      const life = this.#cluster.serving(node)
      if (life === null) continue
      const seen = await valuesAt(life).catch(() => [])
      if (seen.length > 1) this.#onMixture(`node ${node} shows parts of an import: ${seen.join(', ')}`)
    }
  }
}

/** Returns the distinct values and errors of the imported flags. */
async function valuesAt({ process }: Life): Promise<readonly unknown[]> {
  const response = await fetch(`${process.url}/ofrep/v1/evaluate/flags`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'flags-namespace': namespace },
    body: JSON.stringify({ context: { targetingKey: 'u' } }),
  })
  const { flags = [] } = (await response.json()) as {
    readonly flags?: readonly { readonly value?: unknown; readonly errorCode?: string }[]
  }
  return [...new Set(flags.map(({ value, errorCode }) => errorCode ?? value))]
}
