import { FlagsError } from '../../../src/base/errors.ts'
import { sample } from '../../../src/base/random.ts'
import { Readiness, readinessTickMs } from '../../../src/node/readiness/readiness.ts'
import type { Claim } from '../../../src/node/readiness/standing.ts'
import { livePeer } from '../../support/in-memory/node-view.ts'
import type { SimNode } from '../sim-node.ts'
import type { Simulation } from '../simulation.ts'

export const hasData = (node: SimNode) => node.rules.size().values > 0

/** A load balancer that reaches every node, with the real `Readiness` of each. */
export class SimBalancer {
  readonly #simulation: Simulation
  readonly #readiness = new Map<SimNode, { readonly life: number; readonly readiness: Readiness }>()

  constructor(simulation: Simulation) {
    this.#simulation = simulation
    simulation.onEvent((node, event) => event.type === 'synced' && this.#readinessOf(node).onEvent(event))
  }

  /** Includes paused nodes, whose last health check has passed. */
  readyNodes(): readonly SimNode[] {
    return this.#simulation.running.filter((node) => this.#readinessOf(node).reason() === null)
  }

  /** Throws like the HTTP layer, which checks a write again when it leaves the queue. */
  async checkAdmission(node: SimNode): Promise<void> {
    if (node.isUp) await this.#readinessOf(node).checkPartition()
    if (!node.isUp || this.#readinessOf(node).isYielding()) throw new FlagsError('NOT_READY', 'ask another node')
  }

  #readinessOf(node: SimNode): Readiness {
    const known = this.#readiness.get(node)
    return known?.life === node.life ? known.readiness : this.#start(node)
  }

  #start(node: SimNode): Readiness {
    const { queue, nodes } = this.#simulation
    const { id, address, rules, life } = node
    const stateOf = (other: SimNode) => {
      if (!rules.peers().some((peer) => peer.id === other.id)) return 'dead'
      return other.isPaused || !other.isUp ? 'suspect' : 'alive'
    }
    const members = () =>
      nodes.map((other) => livePeer({ id: other.id, address: other.address, state: stateOf(other) }))
    const storageFailure = () => (node.disk.faults.isFull ? 'full' : null)
    const readiness = new Readiness({
      // Like a node whose seeds have been silent for a minute, an empty one is ready unless it yields.
      startup: {
        isStarting: () => false,
        reason: () => null,
        isUnconfirmed: () => false,
        awaitsFirstWrite: () => false,
      },
      node: () => ({ id, address, members, storageFailure, lacksSeeds: () => false }),
      rules,
      askBalancer: () => this.#ask(node),
      isActivating: () => false,
      isClockTrusted: () => true,
      now: () => node.now(),
      logger: { info() {}, warn() {} },
    })
    node.onSync = () => readiness.disk.onAppend(0)
    this.#readiness.set(node, { life, readiness })
    const tick = () => {
      if (node.life !== life) return
      if (!node.isPaused) void readiness.tick()
      queue.after(readinessTickMs, tick)
    }
    queue.after(0, tick)
    return readiness
  }

  #ask(asker: SimNode): Promise<Claim | undefined> {
    const { random, queue } = this.#simulation
    const [node] = sample(random, this.readyNodes(), 1)
    const standing = node && !node.isPaused ? this.#readinessOf(node).standing() : undefined
    const claim = standing && {
      ...standing,
      hasLostAsker: node !== asker && !standing.liveIds.includes(asker.id),
      isHostRewritten: false,
    }
    return new Promise((resolve) => queue.after(10, () => resolve(claim)))
  }
}
