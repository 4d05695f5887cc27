import type { Now } from '../../base/clock.ts'
import { rumorsMax } from '../../base/limits.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import type { CollectionDeps } from '../collection-deps.ts'
import type { Address } from '../ports.ts'
import type { Rumor } from '../wire/wire-fields.ts'
import type { Peer } from './peers.ts'
import { packRumors } from './rumor-packets.ts'

/** Delay between a push and the first repeat, which reaches peers whose datagrams were lost. */
const firstTickMs = 60
/** Rumors from peers are collected for this time, so that a node relays at most 100 pushes per second. */
const pushIntervalMs = 10
/**
 * How many unawaited local writes in a row go out immediately and to many peers. Above 100 per second, later ones
 * spread like relayed rumors, which bounds the writer's traffic.
 */
const writeBurst = 20
/** How many nearby peers get a local write directly. Up to 33 nodes, every write takes a single hop. */
const writeFanout = 30
/** Round trips to wait before resending a rumor to a distant neighbor. */
const distantRepeatTrips = 1.5
/** The largest delta that is gossiped. Larger ones are cheaper over the bulk channel. */
export const deltaRecordsMax = 64
/** Records per push or tick and peer. Others wait for the next one. */
const burstRecordsMax = 64
/** Bursts that a commit sends without a pause. More would overflow the socket buffers of the peers. */
const awaitedBurstsMax = 4

interface Queued {
  readonly rumor: Rumor
  /** Peers that have sent the rumor, so they do not need it. */
  readonly holders: Set<Address>
  /** Number of times that this node has sent the rumor, or received it again. */
  transmits: number
  /** True for a local change that has not gone out yet. */
  isUnsent: boolean
  /** When this node received or last sent the rumor. */
  activeMs: number
}

/** How a rumor arrived. */
interface Arrival {
  readonly from: Address
  readonly toAll: boolean
}

/** Records per burst. */
export const publishedAtOnceMax = 64

/**
 * Spreads changes. A push sends new rumors to both neighbors in the ring of all members, which includes every member,
 * and to some random peers, which makes it fast (Voulgaris and van Steen, "Hybrid Dissemination: Adding Determinism to
 * Probabilistic Multicasting in Large-Scale P2P Systems", 2007: RingCast). If the writer has sent a rumor to all
 * members, they only announce it to their neighbors, who fetch it if they missed it (Leitão, Pereira and Rodrigues,
 * "Epidemic Broadcast Trees", 2007: lazy push). Ticks repeat a rumor until both neighbors have shown that they have it,
 * by sending or announcing it, or with the same root. So every member has two others that notice if it missed a rumor,
 * and no repeats are needed without losses. A neighbor can be dead, so a node stops after it has sent
 * or received the rumor 4 * ceil(log10(N + 1)) times (Demers et al., "Epidemic Algorithms for Replicated Database
 * Maintenance", 1987: feedback and counter; the number is memberlist's). Anti-entropy repairs what gossip misses.
 *
 * The writer also sends a rumor to a few peers in each distant region. All other random peers are near, and the ring
 * enters each region once. So the number of long links that a rumor takes does not depend on the size of the regions.
 */
export class Gossip {
  readonly #deps: CollectionDeps
  /** By register key, the oldest first. A newer value replaces the older one. */
  readonly #queue = new Map<string, Queued>()
  /** Keys of queued rumors that were not sent yet. */
  readonly #fresh = new Set<string>()
  /** Keys of queued rumors that went to all members, and that were not announced yet. */
  readonly #known = new Set<string>()
  #pushedAtMs = Number.NEGATIVE_INFINITY
  /** Each immediate local write consumes `pushIntervalMs`. */
  #usedUntilMs = Number.NEGATIVE_INFINITY
  #pushArmed = false
  #tickDueMs: number | null = null

  constructor(deps: CollectionDeps) {
    this.#deps = deps
  }

  /**
   * Queues a delta that changed the local state. Does nothing without peers, because the first contact synchronizes.
   */
  spread(now: Now, rumors: readonly Rumor[], arrival?: Arrival): void {
    if (rumors.length === 0 || this.#deps.peers.size === 0) return
    const from = arrival?.from
    // After a long link, a neighbor that missed the rumor must not wait for an announcement and a request.
    const isKnown =
      arrival?.toAll === true &&
      this.#deps.profile.isEager &&
      this.#deps.peers.distanceMs({ address: arrival.from }) === 0
    if (!this.#enqueue(now, rumors, from, isKnown)) return
    if (!this.#deps.profile.isEager) {
      this.#armTick(now, this.#deps.profile.tickMs)
      return
    }
    const waitMs = this.#pushedAtMs + pushIntervalMs - now.monotonicMs
    const isPrompt = from === undefined && this.#isWithinBurst(now)
    // An announcement must not overtake the rumor.
    if (isKnown) this.#armPush(pushIntervalMs)
    else if (isPrompt || waitMs <= 0) this.#push(now, isPrompt ? writeFanout : 0)
    else this.#armPush(waitMs)
  }

  /**
   * Sends the local writes of one commit immediately, because their callers wait for the peers. That also limits their
   * rate.
   */
  spreadAwaited(now: Now, writes: readonly (readonly Rumor[])[]): void {
    if (writes.length === 0 || this.#deps.peers.size === 0) return
    for (const rumors of writes) this.#enqueue(now, rumors, undefined, false)
    for (let burst = 0; burst < awaitedBurstsMax && this.#fresh.size > 0; burst++) this.#push(now, writeFanout)
    if (this.#fresh.size > 0) this.#armPush(pushIntervalMs)
  }

  /** Returns false for a delta that is too large for gossip. */
  #enqueue(now: Now, rumors: readonly Rumor[], from: Address | undefined, isKnown: boolean): boolean {
    if (rumors.length > deltaRecordsMax) {
      if (!this.#deps.profile.isEager) return false
      // There are too many changes for gossip, so peers synchronize.
      const to = this.#select(this.#randomFanout(), (peer) => peer === from, from === undefined)
      this.#deps.outbox.sendPacket(now, to, { syncHint: true })
      this.#deps.counters.add('nudges_sent', to.length)
      return false
    }
    for (const rumor of rumors) {
      const { key } = rumor.record
      this.#drop(key)
      const holders = new Set(from === undefined ? [] : [from])
      this.#queue.set(key, { rumor, holders, transmits: 0, isUnsent: from === undefined, activeMs: now.monotonicMs })
      if (isKnown) this.#known.add(key)
      else this.#fresh.add(key)
      if (this.#queue.size <= rumorsMax) continue
      const [oldest] = this.#queue.keys()
      this.#drop(oldest as string)
      this.#deps.counters.add('rumors_dropped')
    }
    return true
  }

  #isWithinBurst(now: Now): boolean {
    const usedUntilMs = Math.max(this.#usedUntilMs, now.monotonicMs) + pushIntervalMs
    const mostMs = now.monotonicMs + writeBurst * pushIntervalMs
    this.#usedUntilMs = Math.min(usedUntilMs, mostMs)
    return usedUntilMs <= mostMs
  }

  /** Counts a duplicate as a transmit, since it shows that another node is spreading the rumor too. */
  hearAgain({ key, stamp }: Pick<RegisterRecord, 'key' | 'stamp'>, from: Address): void {
    const queued = this.#queue.get(key)
    if (queued === undefined || queued.rumor.record.stamp !== stamp) return
    queued.holders.add(from)
    queued.transmits++
    if (queued.transmits >= transmitsMax(this.#deps.peers.size + 1)) this.#drop(key)
  }

  onPushTimer(now: Now): void {
    this.#pushArmed = false
    this.#announce(now)
    this.#push(now)
  }

  onTickTimer(now: Now, dueMs: number): void {
    if (dueMs !== this.#tickDueMs) return
    this.#tickDueMs = null
    const neighbours = this.#deps.peers.neighbours(this.#deps.self)
    const due: string[] = []
    for (const [key, { holders, activeMs }] of this.#queue) {
      if (this.#known.has(key)) continue
      const missing = neighbours.filter((peer) => this.#lacks(peer, (address) => holders.has(address)))
      const isOverdue = (peer: Peer) =>
        now.monotonicMs - activeMs >= distantRepeatTrips * this.#deps.peers.distanceMs(peer)
      if (this.#fresh.has(key) || missing.some(isOverdue)) due.push(key)
      else if (missing.length === 0) this.#drop(key)
    }
    this.#send(now, due)
    this.#armTick(now, this.#deps.profile.tickMs)
  }

  /** Shows both neighbors that this node has the rumors, which they fetch if they missed them. */
  #announce(now: Now): void {
    const rumors = Array.from(this.#known, (key) => (this.#queue.get(key) as Queued).rumor)
    this.#known.clear()
    const neighbours = this.#deps.peers.neighbours(this.#deps.self).map(({ address }) => address)
    for (const packet of packRumors(rumors, 0)) this.#deps.outbox.sendPacket(now, neighbours, packet)
  }

  #push(now: Now, fanoutMin = 0): void {
    this.#pushedAtMs = now.monotonicMs
    this.#send(now, this.#fresh, fanoutMin)
    this.#armTick(now, firstTickMs)
  }

  /** Sends one burst to the selected peers. Requeues each rumor until it reaches `transmitsMax`. */
  #send(now: Now, keys: Iterable<string>, fanoutMin = 0): void {
    const burst = Array.from(Iterator.from(keys).take(burstRecordsMax), (key) => this.#queue.get(key) as Queued)
    if (burst.length === 0) return
    const isHolder = (peer: Address) => burst.every(({ holders }) => holders.has(peer))
    const isOwn = burst.some(({ isUnsent }) => isUnsent)
    const to = this.#select(Math.max(fanoutMin, this.#randomFanout()), isHolder, isOwn)
    const sendPackets = (queued: readonly Queued[], receivers: readonly Address[]) => {
      const rumors = queued.map(({ rumor }) => rumor)
      for (const packet of packRumors(rumors, this.#deps.profile.inlineBytesMax))
        this.#deps.outbox.sendPacket(now, receivers, { ...packet, toAll })
    }
    const toAll = to.length === this.#deps.peers.size
    const hasSome = (peer: Address) => burst.some(({ holders }) => holders.has(peer))
    sendPackets(
      burst,
      to.filter((peer) => !hasSome(peer)),
    )
    for (const holder of to.filter(hasSome)) {
      const others = burst.filter(({ holders }) => !holders.has(holder))
      sendPackets(others, [holder])
    }
    this.#deps.counters.add('rumors_sent', burst.length * to.length)
    for (const queued of burst) {
      const { key } = queued.rumor.record
      this.#drop(key)
      queued.transmits += to.length
      queued.isUnsent = false
      queued.activeMs = now.monotonicMs
      if (to.length > 0 && queued.transmits < transmitsMax(this.#deps.peers.size + 1)) this.#queue.set(key, queued)
    }
  }

  /**
   * Returns both neighbors in the ring and `count` random near peers, without those that need nothing. Adds peers in
   * each distant region for a change of this node.
   */
  #select(count: number, isHolder: (peer: Address) => boolean, isOwn: boolean): readonly Address[] {
    const { peers, random, profile } = this.#deps
    const neighbours = peers.neighbours(this.#deps.self)
    const isWanted = (peer: Peer) => this.#lacks(peer, isHolder)
    const isOther = (peer: Peer) => !neighbours.includes(peer) && isWanted(peer)
    // The distant peers come first, because their datagrams take longest.
    const distant = isOwn ? peers.pickDistant(random, profile.regionFanout, isOther) : []
    const near = peers.pickNear(random, count, isOther)
    return [...distant, ...neighbours.filter(isWanted), ...near].map(({ address }) => address)
  }

  /** Peers with the same root have every rumor. */
  #lacks({ root, address }: Peer, isHolder: (peer: Address) => boolean): boolean {
    return root !== this.#deps.map.root() && !isHolder(address)
  }

  /**
   * Random peers per push and tick: 1 in a mesh that a local write reaches in a single hop, and more with the logarithm
   * of its size. Changes without urgency take fewer peers, because each opens a connection to fetch them.
   */
  #randomFanout(): number {
    if (!this.#deps.profile.isEager) return 1
    return 1 + Math.max(0, Math.ceil(Math.log((this.#deps.peers.size + 1) / (writeFanout + 3))))
  }

  #drop(key: string): void {
    this.#queue.delete(key)
    this.#fresh.delete(key)
    this.#known.delete(key)
  }

  #armPush(afterMs: number): void {
    if (this.#pushArmed) return
    this.#pushArmed = true
    this.#deps.effects.setTimer({ kind: 'gossip-push' }, afterMs)
  }

  /** Only the earliest requested tick is active. */
  #armTick(now: Now, afterMs: number): void {
    const dueMs = now.monotonicMs + afterMs
    if (this.#queue.size === 0 || (this.#tickDueMs !== null && this.#tickDueMs <= dueMs)) return
    this.#tickDueMs = dueMs
    this.#deps.effects.setTimer({ kind: 'gossip-tick', atMs: dueMs }, afterMs)
  }
}

/** Transmits per rumor: 8 for 10 to 99 members. A larger factor tolerates more packet loss and costs bandwidth. */
function transmitsMax(members: number): number {
  return 4 * Math.ceil(Math.log10(members + 1))
}
