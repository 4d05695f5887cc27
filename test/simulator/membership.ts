import { type Random, randomFraction, sample } from '../../src/base/random.ts'
import type { EventQueue } from './event-queue.ts'
import type { SimNetwork } from './network.ts'
import type { SimNode } from './sim-node.ts'

/** The delay until members learn of a change. SWIM detects a returning member much sooner than a dead one. */
const upDelayMs = { min: 20, max: 500 }
const downDelayMs = { min: 2_000, max: 6_000 }

/**
 * A simulation of the membership protocol. It notifies each node of the reachable members after a delay. Call `observe`
 * or `observeNode` after every change.
 */
export class SimMembership {
  readonly #queue: EventQueue
  readonly #network: SimNetwork
  readonly #random: Random
  readonly #nodes: () => readonly SimNode[]
  /** By observer's address: the address and life of each member that it considers up. */
  readonly #believed = new Map<string, Map<string, number>>()

  constructor(queue: EventQueue, network: SimNetwork, random: Random, nodes: () => readonly SimNode[]) {
    this.#queue = queue
    this.#network = network
    this.#random = random
    this.#nodes = nodes
  }

  /**
   * Introduces all nodes to each other, as in an established mesh. With `peersKnown`, each knows its neighbors in the
   * ring and this many others.
   */
  introduceAll(peersKnown = Number.POSITIVE_INFINITY): void {
    const nodes = this.#nodes()
    if (peersKnown >= nodes.length) {
      for (const observer of nodes) for (const subject of nodes) this.#learn(observer, subject)
      return
    }
    const ring = [...nodes].sort((a, b) => (a.address < b.address ? -1 : 1))
    for (const [place, observer] of ring.entries()) {
      const neighbours = [ring.at(place - 1), ring[(place + 1) % ring.length]] as SimNode[]
      for (const subject of [...neighbours, ...sample(this.#random, nodes, peersKnown)]) this.#learn(observer, subject)
    }
  }

  /** Removes all members that a node knows, as at its start. */
  forget(observer: SimNode): void {
    this.#believed.delete(observer.address)
  }

  /** Corrects the members that a copied memory contains, and notifies the others. */
  recall(observer: SimNode): void {
    const outdated = observer.rules.peers().map(({ address }) => [address, Number.NaN] as const)
    this.#believed.set(observer.address, new Map(outdated))
    this.observeNode(observer)
  }

  /** Notifies all nodes after links were cut or restored. */
  observe(): void {
    for (const node of this.#nodes()) this.#observeAll(node)
  }

  /** Notifies this node of all others, and all others of this node, after it started or stopped. */
  observeNode(node: SimNode): void {
    this.#observeAll(node)
    for (const observer of this.#nodes()) this.#observeOne(observer, node)
  }

  #observeAll(observer: SimNode): void {
    for (const subject of this.#nodes()) this.#observeOne(observer, subject)
  }

  #observeOne(observer: SimNode, subject: SimNode): void {
    if (observer === subject || !observer.isUp || this.#isCurrent(observer, subject)) return
    this.#tellLater(observer, subject)
  }

  #tellLater(observer: SimNode, subject: SimNode): void {
    const life = observer.life
    const { min, max } = this.#reaches(observer, subject) ? upDelayMs : downDelayMs
    this.#queue.after(min + randomFraction(this.#random) * (max - min), () => {
      if (observer.life === life && observer.isUp) this.#learn(observer, subject)
    })
  }

  #learn(observer: SimNode, subject: SimNode): void {
    if (observer === subject || !observer.isUp || this.#isCurrent(observer, subject)) return
    const beliefs = this.#believed.get(observer.address) ?? new Map<string, number>()
    this.#believed.set(observer.address, beliefs)
    const { address, id } = subject
    if (this.#reaches(observer, subject)) {
      beliefs.set(address, subject.life)
      observer.running.onMember(observer.now(), { type: 'up', address, id })
    } else {
      beliefs.delete(address)
      observer.running.onMember(observer.now(), { type: 'down', address, id })
    }
  }

  /** Returns true if the observer's view of the subject is correct. */
  #isCurrent(observer: SimNode, subject: SimNode): boolean {
    const believed = this.#believed.get(observer.address)?.get(subject.address)
    return believed === (this.#reaches(observer, subject) ? subject.life : undefined)
  }

  /** Returns true if both directions work. SWIM also reaches members through others, which this simulation omits. */
  #reaches(a: SimNode, b: SimNode): boolean {
    return a.isUp && b.isUp && !this.#network.isCut(a.address, b.address) && !this.#network.isCut(b.address, a.address)
  }
}
