import type { Now } from '../../base/clock.ts'
import { peerWaitMs, turnLeaseMs, turnWaitMs } from '../../base/limits.ts'
import type { CollectionDeps } from '../collection-deps.ts'
import type { Peer } from '../gossip/peers.ts'
import type { OrderMessage } from '../wire/wire-order.ts'
import type { OrderChannel } from './order-channel.ts'

/** How long an idle node keeps the turn. After that, a peer may have given up on it and written without asking. */
const keptMs = peerWaitMs / 2
/** How long a peer gets to fetch missed writes before it is granted the turn anyway. */
const catchUpMs = 1_000
/** A peer that cannot catch up gets that time only this often, because all later writers wait behind it. */
const catchUpEveryMs = 10_000
/** How long more local writes may join a turn that a peer is waiting for. Each would otherwise cost two round trips. */
const sharedMs = 100
/** The lease after a small write that the disk could not store within a full one. Peers would wait in vain again. */
const shortLeaseMs = 250
/** The shortest pause in which a peer could have given up on this node, given how often it pings. */
const pauseMsMin = 0.75 * peerWaitMs
/** Higher request numbers are ignored, so that ours remain safe integers. */
const numberMax = 2 ** 52

/** The request of this node for the turn. */
interface OwnRequest {
  readonly number: number
  readonly sinceMs: number
  readonly asked: Set<Peer>
  readonly granted: Set<Peer>
  isHeld: boolean
  heldSinceMs: number
}

type TurnsDeps = Pick<CollectionDeps, 'self' | 'peers' | 'effects' | 'counters'>

/**
 * Lets one node at a time read and write (Ricart and Agrawala, "An Optimal Algorithm for Mutual Exclusion in Computer
 * Networks", 1981). A node asks all peers, and each responds unless it has the turn or an earlier request. Invariants:
 * 1. Two nodes that respond to each other never have the turn together, whatever else they believe about the members.
 * 2. Every write starts within `turnWaitMs`. Without the turn, it is concurrent, as during a partition.
 * 3. A write loses the turn if it keeps a peer waiting beyond its lease, or if this process pauses.
 * 4. Waiting counts running time. Holding counts real time, because the peers keep running.
 */
export class Turns {
  readonly #deps: TurnsDeps
  readonly #channel: OrderChannel
  readonly #beforeGrant: (peer: Peer) => void
  /** The time since which each local write waits or runs, by its id, the oldest first. */
  readonly #waiting = new Map<number, number>()
  readonly #running = new Map<number, number>()
  /** The requests of peers that this node has not granted yet. */
  readonly #deferred = new Map<Peer, { readonly number: number; readonly sinceMs: number }>()
  readonly #lastCatchUpMs = new Map<Peer, number>()
  #own: OwnRequest | undefined
  /** The real time of the last event. Undefined while idle, because no timer ticks then. */
  #advancedMs: number | undefined
  #highestNumber = 0
  #hasWritten = false
  #leaseMs = turnLeaseMs

  constructor(deps: TurnsDeps, channel: OrderChannel, beforeGrant: (peer: Peer) => void) {
    this.#deps = deps
    this.#channel = channel
    this.#beforeGrant = beforeGrant
  }

  /** True if no local write and no peer has or wants the turn. */
  get isIdle(): boolean {
    return this.#waiting.size === 0 && this.#running.size === 0 && this.#deferred.size === 0
  }

  request(id: number): void {
    this.#waiting.set(id, this.#channel.clock.nowMs)
  }

  /** Restarts the lease of a write. Returns false if it has lost the turn. */
  extend(now: Now, id: number): boolean {
    this.#checkPause(now)
    if (!this.#running.has(id)) return false
    this.#running.set(id, now.monotonicMs)
    return true
  }

  end(id: number): void {
    this.#running.delete(id)
  }

  onWritten(tookMs: number, isSmall: boolean): void {
    this.#leaseMs = isSmall && tookMs > turnLeaseMs ? shortLeaseMs : turnLeaseMs
    this.#hasWritten = true
  }

  onAsk(now: Now, peer: Peer, number: number): void {
    if (number < numberMax) this.#highestNumber = Math.max(this.#highestNumber, number)
    this.#deferred.set(peer, { number, sinceMs: this.#deferred.get(peer)?.sinceMs ?? now.monotonicMs })
  }

  onGrant(peer: Peer, number: number): void {
    if (this.#own?.number === number) this.#own.granted.add(peer)
  }

  forget(peer: Peer): void {
    this.#lastCatchUpMs.delete(peer)
    this.#deferred.delete(peer)
  }

  openRequestsTo(peer: Peer): readonly OrderMessage[] {
    const own = this.#own
    return own && !own.isHeld && !own.granted.has(peer) ? [{ kind: 'ask', number: own.number }] : []
  }

  /** Starts writes, and passes the turn on. Call it after every event. */
  advance(now: Now): void {
    this.#checkPause(now)
    if (this.#waiting.size + this.#deferred.size > 0) this.#passOn(now)
    this.#advancedMs = this.isIdle ? undefined : now.monotonicMs
  }

  /** Peers may have written without asking while we were paused, so their grants are void. */
  #checkPause({ monotonicMs }: Now): void {
    if (monotonicMs - (this.#advancedMs ?? monotonicMs) >= pauseMsMin && this.#deps.peers.size > 0) this.#release()
  }

  #release(): void {
    this.#own = undefined
    this.#running.clear()
  }

  #passOn(now: Now): void {
    if (this.#own?.isHeld) this.#shareOrRelease(now, this.#own)
    if (!this.#own?.isHeld) {
      this.#grant(now)
      if (this.#waiting.size > 0) this.#acquire(now)
    }
    this.#startOverdue(now)
  }

  #shareOrRelease(now: Now, own: OwnRequest): void {
    const isWanted = this.#deferred.size > 0
    const isBusy = this.#running.values().some((sinceMs) => now.monotonicMs - sinceMs < this.#leaseMs)
    const isKept = this.#running.size > 0 || now.monotonicMs - own.sinceMs < keptMs
    const isShared = isWanted ? isBusy && now.monotonicMs - own.heldSinceMs < sharedMs : isKept
    if (isShared && this.#missingGrants(own).length === 0) this.#startAll(now)
    else if (!isBusy) this.#release()
  }

  #grant(now: Now): void {
    const ownNumber = this.#own?.number ?? Number.POSITIVE_INFINITY
    for (const [peer, { number, sinceMs }] of this.#deferred) {
      const isEarlier = number < ownNumber || (number === ownNumber && peer.address < this.#deps.self)
      if (!isEarlier) continue
      const lastCatchUpMs = this.#lastCatchUpMs.get(peer) ?? Number.NEGATIVE_INFINITY
      if (this.#hasWritten && peer.mayLackWrites && sinceMs - lastCatchUpMs > catchUpEveryMs) {
        if (now.monotonicMs - sinceMs < catchUpMs) continue
        this.#lastCatchUpMs.set(peer, now.monotonicMs)
      }
      this.#beforeGrant(peer)
      this.#deferred.delete(peer)
      this.#channel.send(peer, { kind: 'grant', number })
    }
  }

  #acquire(now: Now): void {
    this.#own ??= this.#newRequest(now)
    const own = this.#own
    const missing = this.#missingGrants(own)
    for (const peer of missing) {
      if (!own.asked.has(peer)) this.#channel.request(peer, { kind: 'ask', number: own.number })
      own.asked.add(peer)
    }
    if (missing.length > 0) return
    own.isHeld = true
    own.heldSinceMs = now.monotonicMs
    this.#startAll(now)
  }

  /** The number follows the clock, so that a restarted node does not overtake a request that it has granted. */
  #newRequest({ wallMs, monotonicMs }: Now): OwnRequest {
    this.#highestNumber = Math.max(this.#highestNumber + 1, Math.floor(wallMs))
    return {
      number: this.#highestNumber,
      sinceMs: monotonicMs,
      asked: new Set(),
      granted: new Set(),
      isHeld: false,
      heldSinceMs: monotonicMs,
    }
  }

  #missingGrants({ granted }: OwnRequest): readonly Peer[] {
    return this.#deps.peers
      .all()
      .filter((peer) => peer.takesTurns !== false && !granted.has(peer) && !this.#channel.isSilent(peer))
  }

  #startOverdue(now: Now): void {
    for (const [id, sinceMs] of this.#waiting) {
      if (this.#channel.clock.since(sinceMs) < turnWaitMs) return
      this.#deps.counters.add('turns_missed')
      this.#start(now, id, false)
    }
    // Without waiting writes, the request ends like a turn.
    if (this.#own) this.#own.isHeld = true
  }

  #startAll(now: Now): void {
    for (const id of this.#waiting.keys()) this.#start(now, id, true)
  }

  #start(now: Now, id: number, isGranted: boolean): void {
    this.#waiting.delete(id)
    this.#running.set(id, now.monotonicMs)
    const isUnanimous = isGranted && !this.#deps.peers.all().some((peer) => this.#channel.isSilent(peer))
    this.#deps.effects.emit({ type: 'turn', id, isGranted, isUnanimous })
  }
}
