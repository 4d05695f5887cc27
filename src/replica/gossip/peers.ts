import { type Random, randomInteger, sample } from '../../base/random.ts'
import type { Address, NodeId, PeerView, Regions } from '../ports.ts'

/** Random attempts per selected peer in a large mesh. */
const drawsPerPick = 8

/** One in this many selections of `pickMostlyNear` is a distant peer. */
const distantEvery = 4

/** A live peer that has the collection. */
export interface Peer {
  readonly address: Address
  readonly id: NodeId
  root: string
  lastHeardMs: number
  /** When the roots began to differ, or null. */
  differsSinceMs: number | null
  /** Time at which the difference justifies a session. */
  syncDueMs: number
  /** No session before this time, because the peer was busy, silent or had nothing new. */
  syncNotBeforeMs: number
  syncFailures: number
  /** True if the peer was asked for its current root. */
  awaitsAnswer: boolean
  /** True if the peer is about to leave. */
  isLeaving: boolean
  /** False for a release without turns. Undefined until the first packet. */
  takesTurns: boolean | undefined
  /** True if the peer is new or has missed a write of this node, until the two agree or have synchronized. */
  mayLackWrites: boolean
}

/** True for version 0.4.0 and earlier. */
export function isOfEarlierRelease(peer: Peer | undefined): boolean {
  return peer?.takesTurns === false
}

/** The live peers of a collection. Finds them by address, and selects random ones in constant time. */
export class PeerTable {
  readonly #byAddress = new Map<Address, Peer>()
  readonly #order: Peer[] = []
  readonly #places = new Map<Address, number>()
  /** All addresses, ordered by region and address. Every node sees the same ring, which enters each region once. */
  readonly #ring: Address[] = []
  #regions: Regions = { own: '', distant: new Map() }

  get size(): number {
    return this.#order.length
  }

  get(address: Address): Peer | undefined {
    return this.#byAddress.get(address)
  }

  all(): readonly Peer[] {
    return this.#order
  }

  add(address: Address, id: NodeId): Peer {
    this.remove(address)
    const peer: Peer = {
      address,
      id,
      root: '',
      lastHeardMs: Number.NEGATIVE_INFINITY,
      differsSinceMs: null,
      syncDueMs: 0,
      syncNotBeforeMs: 0,
      syncFailures: 0,
      awaitsAnswer: false,
      isLeaving: false,
      takesTurns: undefined,
      mayLackWrites: true,
    }
    this.#byAddress.set(address, peer)
    this.#places.set(address, this.#order.length)
    this.#order.push(peer)
    this.#ring.splice(this.#placeInRing(address), 0, address)
    return peer
  }

  remove(address: Address): void {
    const place = this.#places.get(address)
    if (place === undefined) return
    this.#byAddress.delete(address)
    this.#places.delete(address)
    this.#ring.splice(this.#placeInRing(address), 1)
    const last = this.#order.pop() as Peer
    if (last.address === address) return
    this.#order[place] = last
    this.#places.set(last.address, place)
  }

  setRegions(regions: Regions): void {
    this.#regions = regions
    this.#ring.sort((a, b) => (this.#precedes(a, b) ? -1 : 1))
  }

  /** Returns the round trip to a peer in another region, and 0 for a near one. */
  distanceMs({ address }: Pick<Peer, 'address'>): number {
    return this.#regions.distant.get(address)?.roundTripMs ?? 0
  }

  /** Selects up to `count` peers in each other region. */
  pickDistant(random: Random, count: number, isWanted: (peer: Peer) => boolean = () => true): Peer[] {
    const { distant } = this.#regions
    const peers = [...distant.keys()].flatMap((address) => this.get(address) ?? []).filter(isWanted)
    const regions = Map.groupBy(peers, ({ address }) => distant.get(address)?.region)
    return [...regions.values()].flatMap((members) => sample(random, members, count))
  }

  /** Selects up to `count` peers of this region. See `pick`. */
  pickNear(random: Random, count: number, isWanted: (peer: Peer) => boolean = () => true): Peer[] {
    if (this.#regions.distant.size === 0) return this.pick(random, count, isWanted)
    return sample(
      random,
      this.#order.filter((peer) => this.distanceMs(peer) === 0 && isWanted(peer)),
      count,
    )
  }

  /** Selects a near peer, and regularly a distant one. Returns undefined without peers. */
  pickMostlyNear(random: Random): Peer | undefined {
    const wantsNear = this.#regions.distant.size === 0 || randomInteger(random, distantEvery) > 0
    const [peer] = wantsNear ? this.pickNear(random, 1) : this.pick(random, 1, (one) => this.distanceMs(one) > 0)
    return peer ?? this.pick(random, 1)[0]
  }

  /**
   * Selects up to `count` different peers uniformly. In a large mesh with few matching peers, it can find fewer than
   * exist, because the number of attempts is limited.
   */
  pick(random: Random, count: number, isWanted: (peer: Peer) => boolean = () => true): Peer[] {
    if (this.size <= drawsPerPick * count) return sample(random, this.#order.filter(isWanted), count)
    const chosen = new Set<Peer>()
    for (let draws = 0; chosen.size < count && draws < drawsPerPick * count; draws++) {
      const peer = this.#order[randomInteger(random, this.size)] as Peer
      if (isWanted(peer)) chosen.add(peer)
    }
    return [...chosen]
  }

  /** Returns the two neighbors of this address in the ring, or fewer if there are not as many peers. */
  neighbours(address: Address): Peer[] {
    if (this.size === 0) return []
    const place = this.#placeInRing(address)
    const neighbours = new Set([this.#ring[place % this.size], this.#ring.at(place - 1)])
    return Array.from(neighbours, (name) => this.#byAddress.get(name as Address) as Peer)
  }

  /** Returns the position of this address in the ring. */
  #placeInRing(address: Address): number {
    let low = 0
    let high = this.#ring.length
    while (low < high) {
      const middle = (low + high) >> 1
      if (this.#precedes(this.#ring[middle] as Address, address)) low = middle + 1
      else high = middle
    }
    return low
  }

  #precedes(one: Address, other: Address): boolean {
    const { own, distant } = this.#regions
    const region = distant.get(one)?.region ?? own
    const otherRegion = distant.get(other)?.region ?? own
    return region === otherRegion ? one < other : region < otherRegion
  }

  views(ownRoot: string): Omit<PeerView, 'clockOffsetMs'>[] {
    return this.#order.map((peer) => ({
      address: peer.address,
      id: peer.id,
      root: peer.root,
      lastHeardMonotonicMs: peer.lastHeardMs,
      differsSinceMonotonicMs: peer.root === ownRoot ? null : peer.differsSinceMs,
    }))
  }
}
