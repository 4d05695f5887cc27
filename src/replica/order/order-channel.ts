import type { Now } from '../../base/clock.ts'
import { packetBytesMax, peerWaitMs } from '../../base/limits.ts'
import { RunningClock } from '../../base/running-clock.ts'
import { splitBySize } from '../../base/split-by-size.ts'
import type { CollectionDeps } from '../collection-deps.ts'
import type { Peer } from '../gossip/peers.ts'
import { type OrderMessage, orderMessageBytes } from '../wire/wire-order.ts'

/** Interval of `onTick`. */
const tickMs = 50
/** How long to wait before a retry, on top of the round trip. */
const repeatMs = 75
/** Extra delay per pending peer, which caps retries at 100 per second. */
const repeatMsPerPeer = 10
/** Leaves room for the state that every packet contains. */
const roomBytes = packetBytesMax - 50

interface Debt {
  respondedMs: number
  requestedMs: number
}

/**
 * Carries write-ordering messages: batches them per event, retries open requests, and detects silent peers. Writes skip
 * silent peers, so a crash only delays them once.
 */
export class OrderChannel {
  /** Runs while anything waits for a peer. */
  readonly clock = new RunningClock(tickMs)
  readonly #deps: Pick<CollectionDeps, 'outbox' | 'peers'>
  readonly #unsent = new Map<Peer, OrderMessage[]>()
  /** The peers that owe a response. */
  readonly #debts = new Map<Peer, Debt>()

  constructor(deps: Pick<CollectionDeps, 'outbox' | 'peers'>) {
    this.#deps = deps
  }

  get isIdle(): boolean {
    return this.#debts.size === 0
  }

  /** True if the peer has not responded for this time. Its other packets do not show that it receives ours. */
  isSilent(peer: Peer, forMs = peerWaitMs): boolean {
    const debt = this.#debts.get(peer)
    return debt !== undefined && this.clock.since(debt.respondedMs) >= forMs
  }

  send(peer: Peer, message: OrderMessage): void {
    this.#unsent.getOrInsertComputed(peer, () => []).push(message)
  }

  /** Sends a message that needs a response. */
  request(peer: Peer, message: OrderMessage): void {
    this.#getDebt(peer)
    this.send(peer, message)
  }

  /** `owesMore` is true if the peer has further open requests. */
  onResponse(peer: Peer, owesMore: boolean): void {
    if (owesMore) this.#getDebt(peer).respondedMs = this.clock.nowMs
    else this.#debts.delete(peer)
  }

  forget(peer: Peer): void {
    this.#debts.delete(peer)
  }

  /** Repeats requests. Silent peers receive pings until they respond or leave the mesh. */
  onTick(openRequestsTo: (peer: Peer) => readonly OrderMessage[]): void {
    this.clock.tick()
    const intervalMs = repeatMs + repeatMsPerPeer * this.#debts.size
    for (const [peer, debt] of this.#debts) {
      // A peer that withholds the turn must get several chances to show that it is alive.
      const dueMs = Math.min(intervalMs + this.#deps.peers.distanceMs(peer), peerWaitMs / 4)
      if (this.clock.since(debt.requestedMs) < dueMs) continue
      debt.requestedMs = this.clock.nowMs
      this.send(peer, { kind: 'ping', number: 0 })
      for (const message of openRequestsTo(peer)) this.send(peer, message)
    }
  }

  flush(now: Now): void {
    const { outbox } = this.#deps
    for (const [{ address, takesTurns }, messages] of this.#unsent) {
      if (takesTurns)
        for (const order of splitBySize(messages, roomBytes, orderMessageBytes))
          outbox.sendPacket(now, [address], { order })
      // Any packet from the peer will tell us whether its release supports these messages.
      else outbox.sendPacket(now, [address], { answer: true })
    }
    this.#unsent.clear()
  }

  #getDebt(peer: Peer): Debt {
    const { nowMs } = this.clock
    return this.#debts.getOrInsert(peer, { respondedMs: nowMs, requestedMs: nowMs })
  }
}
