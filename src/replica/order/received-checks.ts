import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { peerWaitMs } from '../../base/limits.ts'
import type { CollectionDeps } from '../collection-deps.ts'
import type { Peer } from '../gossip/peers.ts'
import type { Check } from '../wire/wire-order.ts'
import type { OrderChannel } from './order-channel.ts'

/** Checks that wait for their change. Beyond it, the node drops the oldest, which its sender repeats. */
const waitingMax = 1_024
/** Time without progress after which a missing write counts as stuck. */
const stuckMs = 5_000
/** Until then, other nodes lack a write only because it is still on its way. */
const inFlightMs = 1_000

interface ReceivedCheck {
  readonly peer: Peer
  readonly check: Check
  /** The root of the sender, which includes the change. */
  readonly root: string
  readonly receivedMs: number
  readonly firstReceivedMs: number
  /** The peers that have since reported the same root as this node, and so lack the change too. */
  readonly alsoLacking: Set<Peer>
}

/**
 * Answers a peer's check once this node is serving its change, however the change arrived. Unanswered checks tell the
 * node which writes it is missing.
 */
export class ReceivedChecks {
  readonly #deps: Pick<CollectionDeps, 'map' | 'peers'>
  readonly #channel: OrderChannel
  readonly #isActive: (registerKey: string) => boolean
  readonly #waiting = new BoundedCache<string, ReceivedCheck>(waitingMax)
  #progressMs = 0

  constructor(
    deps: Pick<CollectionDeps, 'map' | 'peers'>,
    channel: OrderChannel,
    isActive: (registerKey: string) => boolean,
  ) {
    this.#deps = deps
    this.#channel = channel
    this.#isActive = isActive
  }

  get isIdle(): boolean {
    return this.#waiting.size === 0
  }

  add(peer: Peer, check: Check, root: string): void {
    const name = `${peer.address} ${check.number}`
    const { nowMs } = this.#channel.clock
    const { firstReceivedMs = nowMs, alsoLacking = new Set<Peer>() } = this.#waiting.get(name) ?? {}
    const received = { peer, check, root, receivedMs: nowMs, firstReceivedMs, alsoLacking }
    if (this.#respond(received)) this.#waiting.delete(name)
    else this.#waiting.set(name, received)
  }

  /** A large change is arriving or being compiled, which can take long on a healthy node. */
  onProgress(): void {
    this.#progressMs = this.#channel.clock.nowMs
  }

  onEqualRoot(peer: Peer): void {
    for (const { alsoLacking } of this.#findStalled(inFlightMs)) alsoLacking.add(peer)
  }

  /** Returns a register of each write that is worth waiting for. */
  awaitedKeys(): readonly string[] {
    const unreachable = this.#unreachableWriters()
    return this.#findStalled(0).flatMap(({ peer, check }) => (unreachable.has(peer) ? [] : check.key))
  }

  /** See `ReplicationFault`. */
  fault(): 'behind' | 'incomplete' | undefined {
    const unreachable = this.#unreachableWriters()
    if (this.#findStalled(stuckMs).some(({ peer }) => !unreachable.has(peer))) return 'behind'
    return unreachable.size > 0 ? 'incomplete' : undefined
  }

  /** Call it after every event. */
  advance(): void {
    for (const [name, received] of this.#waiting)
      if (this.#respond(received) || this.#channel.clock.since(received.receivedMs) > peerWaitMs)
        this.#waiting.delete(name)
  }

  /** If most nodes cannot fetch a write, its author is the faulty one, and must not block the others from writing. */
  #unreachableWriters(): ReadonlySet<Peer> {
    const isMajority = ({ alsoLacking }: ReceivedCheck) => 2 * (alsoLacking.size + 1) > this.#deps.peers.size + 1
    return new Set(this.#findStalled(stuckMs).flatMap((received) => (isMajority(received) ? received.peer : [])))
  }

  #findStalled(ms: number): readonly ReceivedCheck[] {
    const all = Array.from(this.#waiting, ([, received]) => received)
    return all.filter(
      ({ firstReceivedMs }) => this.#channel.clock.since(Math.max(firstReceivedMs, this.#progressMs)) >= ms,
    )
  }

  /** Returns false if the node does not serve the change yet. */
  #respond({ peer, check: { number, key, stamp }, root }: ReceivedCheck): boolean {
    // A full audit log can have removed the register again.
    const isMerged = (this.#deps.map.getStamp(key) ?? '') >= stamp || root === this.#deps.map.root()
    if (!isMerged) return false
    if (!this.#isActive(key)) {
      this.onProgress()
      return false
    }
    this.#channel.send(peer, { kind: 'served', number })
    return true
  }
}
