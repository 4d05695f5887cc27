import type { Now } from '../../base/clock.ts'
import { randomFraction, randomInteger } from '../../base/random.ts'
import type { CollectionDeps } from '../collection-deps.ts'
import type { Peer } from '../gossip/peers.ts'
import type { AntiEntropy, SyncOutcome } from './anti-entropy.ts'

/** How long gossip gets to close a gap after first contact. */
const firstContactJitterMs = 100
/** A hint means that there are too many changes for gossip. */
const syncHintJitterMs = 50
/** A root older than this is refreshed before a session starts. */
const freshMs = 200
/** How long to wait for a peer, on top of the round trip, before trying another. */
const responseMs = 400
/** Peers asked in parallel when a reader waits. */
const urgentProbes = 16
/** While a reader is waiting, any difference triggers a session for this long. */
const urgentMs = 1_000
/** A larger mesh skips probes of near peers while all agree. Nodes that receive a change send all of them again. */
const smallMeshPeersMax = 32
const quietProbeEvery = 4
const backoffMsMin = 1_000
const backoffMsMax = 15_000
const stuckMs = 10_000

export type SyncScheduleDeps = Omit<CollectionDeps, 'self' | 'counters'> & {
  readonly antiEntropy: AntiEntropy
}

/** Decides when to synchronize, and with which peer, from the roots that peers report. */
export class SyncSchedule {
  readonly #deps: SyncScheduleDeps
  #restUntilMs = Number.NEGATIVE_INFINITY
  #dueMs: number | null = null
  #probeTimers = 0
  #urgentUntilMs = Number.NEGATIVE_INFINITY

  constructor(deps: SyncScheduleDeps) {
    this.#deps = deps
  }

  start(): void {
    this.#deps.effects.setTimer({ kind: 'probe' }, randomInteger(this.#deps.random, this.#deps.profile.probeMs))
    this.#deps.effects.setTimer(
      { kind: 'sync-routine' },
      randomInteger(this.#deps.random, this.#deps.profile.routineMs),
    )
  }

  onProbeTimer(now: Now): void {
    this.#deps.effects.setTimer({ kind: 'probe' }, this.#deps.profile.probeMs)
    const peer = this.#deps.peers.pickMostlyNear(this.#deps.random)
    if (peer === undefined) return
    const isOptional = ++this.#probeTimers % quietProbeEvery !== 0 && this.#deps.peers.distanceMs(peer) === 0
    if (!isOptional || !this.#isLargeAndQuiet()) this.#probe(now, [peer])
  }

  /** True in a large cluster whose peers all last reported our current root. */
  #isLargeAndQuiet(): boolean {
    const { peers, map } = this.#deps
    if (peers.size <= smallMeshPeersMax) return false
    const own = map.root()
    return peers.all().every(({ root }) => root === own || root === '')
  }

  /** True if this node has long differed from all its peers, and sessions with them fail. */
  isStuck({ monotonicMs }: Now): boolean {
    const { peers, map } = this.#deps
    const stuck = peers
      .all()
      .filter(
        ({ root, differsSinceMs }) => root !== map.root() && monotonicMs - (differsSinceMs ?? monotonicMs) > stuckMs,
      )
    return stuck.length === peers.size && stuck.some(({ syncFailures }) => syncFailures > 0)
  }

  onRoutineTimer(now: Now): void {
    this.#deps.effects.setTimer(
      { kind: 'sync-routine' },
      this.#deps.profile.routineMs * (0.75 + randomFraction(this.#deps.random) / 2),
    )
    const peer = this.#deps.peers.pickMostlyNear(this.#deps.random)
    const { antiEntropy } = this.#deps
    if (peer === undefined || antiEntropy.isBusy || antiEntropy.isServing(peer.address)) return
    antiEntropy.open(now, peer.address)
  }

  onUp(now: Now, peer: Peer): void {
    if (randomInteger(this.#deps.random, this.#deps.peers.size) < this.#deps.profile.greetedMax)
      this.#probe(now, [peer])
  }

  /** A packet or frame contained the peer's root. */
  onRoot(now: Now, peer: Peer, root: string, syncHint: boolean): void {
    const isFirst = peer.root === ''
    peer.root = root
    peer.lastHeardMs = now.monotonicMs
    if (peer.awaitsAnswer) {
      peer.awaitsAnswer = false
      peer.syncNotBeforeMs = now.monotonicMs
    }
    if (root === this.#deps.map.root()) {
      peer.differsSinceMs = null
      return
    }
    if (peer.differsSinceMs === null) {
      peer.differsSinceMs = now.monotonicMs
      peer.syncDueMs = now.monotonicMs + this.#timeoutMs(isFirst) + this.#deps.peers.distanceMs(peer)
    }
    if (syncHint) this.#hasten(peer, now.monotonicMs + randomFraction(this.#deps.random) * syncHintJitterMs)
    if (now.monotonicMs < this.#urgentUntilMs) this.#hasten(peer, now.monotonicMs)
    this.#arm(now, whenMs(peer))
  }

  /** The peer's write is waiting for this node, so cut any backoff short. */
  onAwaited(now: Now, peer: Peer): void {
    peer.syncNotBeforeMs = Math.min(peer.syncNotBeforeMs, now.monotonicMs + responseMs)
  }

  /** A reader needs a newer version: asks peers with a different root first. */
  requestSync(now: Now): void {
    this.#urgentUntilMs = now.monotonicMs + urgentMs
    this.#restUntilMs = Number.NEGATIVE_INFINITY
    for (const peer of this.#differing()) this.#hasten(peer, now.monotonicMs)
    this.#probe(now, this.#deps.peers.pick(this.#deps.random, urgentProbes))
    this.#arm(now, now.monotonicMs)
  }

  onDueTimer(now: Now, dueMs: number): void {
    if (dueMs !== this.#dueMs) return
    this.#dueMs = null
    if (this.#deps.antiEntropy.isBusy) return
    if (now.monotonicMs < this.#restUntilMs) {
      this.#armNext(now)
      return
    }
    const due = this.#differing().filter((peer) => whenMs(peer) <= now.monotonicMs)
    const near = due.filter((peer) => this.#deps.peers.distanceMs(peer) === 0)
    const preferred = near.length > 0 ? near : due
    const peer = preferred[randomInteger(this.#deps.random, preferred.length)]
    if (peer !== undefined && now.monotonicMs - peer.lastHeardMs <= freshMs) {
      this.#deps.antiEntropy.open(now, peer.address)
      return
    }
    if (peer !== undefined) {
      peer.awaitsAnswer = true
      peer.syncNotBeforeMs = now.monotonicMs + responseMs + this.#deps.peers.distanceMs(peer)
      this.#probe(now, [peer])
    }
    this.#armNext(now)
  }

  /** A session with this peer has ended. `applied` is the number of new records. */
  onEnd(now: Now, peer: Peer, outcome: SyncOutcome, applied: number): void {
    const differs = peer.root !== this.#deps.map.root()
    if (outcome === 'done') this.#restUntilMs = now.monotonicMs + this.#deps.profile.restMs
    if (outcome === 'busy') peer.syncNotBeforeMs = now.monotonicMs + 100 + randomInteger(this.#deps.random, 300)
    else if (outcome === 'silent' || outcome === 'too-old' || (outcome === 'done' && differs && applied === 0))
      this.#backOff(now, peer)
    else if (outcome === 'done') peer.syncFailures = 0
    if (outcome === 'done' && differs) {
      peer.differsSinceMs = now.monotonicMs
      peer.syncDueMs = now.monotonicMs + randomFraction(this.#deps.random) * firstContactJitterMs
    }
    this.#armNext(now)
  }

  /** Exponential backoff from 1 s to 15 s, with up to 50% jitter. */
  #backOff(now: Now, peer: Peer): void {
    const fullMs = Math.min(backoffMsMax, backoffMsMin * 2 ** peer.syncFailures)
    peer.syncFailures++
    peer.syncNotBeforeMs = now.monotonicMs + fullMs * (0.5 + randomFraction(this.#deps.random) / 2)
  }

  #timeoutMs(isFirst: boolean): number {
    return isFirst
      ? randomFraction(this.#deps.random) * firstContactJitterMs
      : this.#deps.profile.patienceMs * (1 + randomFraction(this.#deps.random))
  }

  #hasten(peer: Peer, dueMs: number): void {
    peer.syncDueMs = Math.min(peer.syncDueMs, dueMs)
  }

  #probe(now: Now, peers: readonly Peer[]): void {
    const to = peers.map((peer) => peer.address)
    this.#deps.outbox.sendPacket(now, to, { answer: true })
  }

  #differing(): Peer[] {
    const root = this.#deps.map.root()
    return this.#deps.peers
      .all()
      .filter((peer) => peer.differsSinceMs !== null && peer.root !== root && !peer.isLeaving)
      .filter((peer) => !this.#deps.antiEntropy.isServing(peer.address))
  }

  #armNext(now: Now): void {
    let nextMs = Number.POSITIVE_INFINITY
    for (const peer of this.#differing()) nextMs = Math.min(nextMs, whenMs(peer))
    if (nextMs < Number.POSITIVE_INFINITY) this.#arm(now, nextMs)
  }

  /** Only the earliest requested timer is active. */
  #arm(now: Now, atMs: number): void {
    const dueMs = Math.max(atMs, now.monotonicMs, this.#restUntilMs)
    if (this.#dueMs !== null && this.#dueMs <= dueMs) return
    this.#dueMs = dueMs
    // At least one millisecond, so that a timer that fires slightly early does not cause a busy loop.
    this.#deps.effects.setTimer({ kind: 'sync-due', atMs: dueMs }, Math.max(1, Math.ceil(dueMs - now.monotonicMs)))
  }
}

function whenMs(peer: Peer): number {
  return Math.max(peer.syncDueMs, peer.syncNotBeforeMs)
}
