import { createHash } from 'node:crypto'
import { FlagsError } from '../../src/base/errors.ts'
import { randomHex } from '../../src/base/random.ts'
import { type CatalogCore, createCatalog } from '../../src/catalog/catalog.ts'
import { compression } from '../../src/node/compression.ts'
import type { Collection } from '../../src/replica/ports.ts'
import { pauseWith } from '../support/pause-with.ts'
import type { SimNode } from './sim-node.ts'
import type { Simulation } from './simulation.ts'

export interface CatalogOptions {
  /** Returns the collection that the catalog of a node uses. */
  wrap?(node: SimNode, collection: Collection): Collection
  onLoaded?(node: SimNode, catalog: CatalogCore): void
}

/** The real catalog of each life of a node. The caller passes the events of the replica on to it. */
export class SimCatalogs {
  readonly #simulation: Simulation
  readonly #options: CatalogOptions
  readonly #catalogs = new Map<SimNode, { readonly life: number; readonly catalog: CatalogCore }>()

  constructor(simulation: Simulation, options: CatalogOptions) {
    this.#simulation = simulation
    this.#options = options
  }

  /** Returns undefined if this life of the node has no catalog yet, as during the start of its replica. */
  loaded(node: SimNode): CatalogCore | undefined {
    const held = this.#catalogs.get(node)
    return held?.life === node.life ? held.catalog : undefined
  }

  of(node: SimNode): CatalogCore {
    return this.loaded(node) ?? this.#load(node)
  }

  #load(node: SimNode): CatalogCore {
    const { random, queue } = this.#simulation
    const { life, rules } = node
    const collection = {
      get: (key) => rules.get(key),
      getLazy: (key) => rules.getLazy(key),
      records: () => rules.records(),
      heads: () => rules.heads(),
      root: () => rules.root(),
      peers: () => rules.peers(),
      requestTurn: (now, id) => void (node.life === life && rules.requestTurn(now, id)),
      extendTurn: (now, id) => node.life !== life || rules.extendTurn(now, id),
      isOutdated: (keys) => rules.isOutdated(keys),
      silentPeers: (forMs) => rules.silentPeers(forMs),
      fault: (now) => rules.fault(now),
      endTurn: (now, id) => void (node.life === life && rules.endTurn(now, id)),
      write(...request) {
        // A crash ends all work of the catalog.
        if (node.life !== life) throw new FlagsError('NOT_READY', 'The machine is off.')
        return rules.write(...request)
      },
    } as Collection
    const sha256 = (input: string | Uint8Array) => createHash('sha256').update(input).digest('hex')
    const delay = (ms: number) =>
      new Promise<void>((resolve) => queue.after(ms, () => node.life === life && node.whenRunning(resolve)))
    const catalog = createCatalog({
      collection: this.#options.wrap?.(node, collection) ?? collection,
      nodeId: node.id,
      compression,
      logLimits: { entriesMax: 100_000, bytesMax: 1e8 },
      rulesetBytesMax: 1e8,
      now: () => node.now(),
      delay,
      questions: {
        self: () => node.address,
        ask: async (to, question) => {
          const peer = this.#simulation.running.find(({ address }) => address === to)
          return peer && this.loaded(peer)?.reservations.answer(question)
        },
      },
      yieldEvery: pauseWith(() => delay(0)),
      secrets: { newId: () => randomHex(random, 8), newSecret: () => '', sha256, equal: (a, b) => a === b },
    })
    this.#catalogs.set(node, { life, catalog })
    catalog.load()
    this.#options.onLoaded?.(node, catalog)
    return catalog
  }
}

/** Each `await` of a write costs up to one step, so long steps would clog the write queue. */
const stepMs = 5

/** Runs the simulation and the catalogs, whose promises settle between its steps. */
export async function advance(simulation: Simulation, ms: number): Promise<void> {
  for (let atMs = 0; atMs < ms; atMs += stepMs) {
    simulation.run(Math.min(stepMs, ms - atMs))
    await new Promise((resolve) => setImmediate(resolve))
  }
}

/** Runs the simulation until the promise is settled. */
export async function finished<T>(simulation: Simulation, promise: Promise<T>): Promise<T> {
  let isSettled = false
  const settle = () => {
    isSettled = true
  }
  promise.then(settle, settle)
  while (!isSettled) await advance(simulation, 10)
  return promise
}
