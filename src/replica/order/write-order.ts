import type { Now } from '../../base/clock.ts'
import type { CollectionDeps } from '../collection-deps.ts'
import type { Peer } from '../gossip/peers.ts'
import type { Address } from '../ports.ts'
import type { Packet } from '../wire/wire-fields.ts'
import type { OrderMessage } from '../wire/wire-order.ts'
import { OrderChannel } from './order-channel.ts'
import { ReceivedChecks } from './received-checks.ts'
import { SentChecks } from './sent-checks.ts'
import { Turns } from './turns.ts'

/**
 * Makes connected nodes behave like one server (decision 73). A write takes the turn, and keeps it until all peers
 * confirm that they are serving it. None of this is stored, and convergence does not depend on it.
 */
export class WriteOrder {
  readonly turns: Turns
  readonly sentChecks: SentChecks
  readonly receivedChecks: ReceivedChecks
  readonly #deps: CollectionDeps
  readonly #channel: OrderChannel
  #isTicking = false

  constructor(
    deps: CollectionDeps,
    isActive: (registerKey: string) => boolean,
    identifyResource: (registerKey: string) => string,
  ) {
    this.#deps = deps
    this.#channel = new OrderChannel(deps)
    this.turns = new Turns(deps, this.#channel, (peer) => this.sentChecks.announceRecent(peer))
    this.sentChecks = new SentChecks(deps, this.#channel, identifyResource)
    this.receivedChecks = new ReceivedChecks(deps, this.#channel, isActive)
  }

  onPacket(now: Now, peer: Peer, { order, root }: Packet): void {
    const isFirst = peer.takesTurns === undefined
    peer.takesTurns = order !== undefined
    if (root === this.#deps.map.root()) {
      peer.mayLackWrites = false
      this.receivedChecks.onEqualRoot(peer)
    }
    if (!order) {
      this.forget(peer)
      return
    }
    if (isFirst) for (const request of this.#openRequestsTo(peer)) this.#channel.send(peer, request)
    for (const message of order) this.#onMessage(now, peer, message, root)
    if (order.some(isResponse)) this.#channel.onResponse(peer, this.#openRequestsTo(peer).length > 0)
  }

  silentPeers(forMs: number): readonly Address[] {
    return this.#deps.peers.all().flatMap((peer) => (this.#channel.isSilent(peer, forMs) ? peer.address : []))
  }

  forget(peer: Peer): void {
    this.#channel.forget(peer)
    this.turns.forget(peer)
    this.sentChecks.forget(peer)
  }

  onTimer(): void {
    this.#isTicking = false
    this.#channel.onTick((peer) => this.#openRequestsTo(peer))
    this.sentChecks.onTick()
  }

  /** Acts on the new state, and sends the messages. Call it at the end of every event. */
  flush(now: Now): void {
    this.receivedChecks.advance()
    this.turns.advance(now)
    this.#channel.flush(now)
    if (this.#isTicking || (this.#channel.isIdle && this.turns.isIdle && this.receivedChecks.isIdle)) return
    this.#isTicking = true
    this.#deps.effects.setTimer({ kind: 'order' }, this.#channel.clock.tickMs)
  }

  #onMessage(now: Now, peer: Peer, message: OrderMessage, root: string): void {
    const { number } = message
    if (message.kind === 'check') this.receivedChecks.add(peer, message, root)
    else if (message.kind === 'served') this.sentChecks.onServed(peer, number)
    else if (message.kind === 'ask') this.turns.onAsk(now, peer, number)
    else if (message.kind === 'grant') this.turns.onGrant(peer, number)
    else if (message.kind === 'ping') this.#channel.send(peer, { kind: 'pong', number })
  }

  #openRequestsTo(peer: Peer): readonly OrderMessage[] {
    return [...this.turns.openRequestsTo(peer), ...this.sentChecks.openRequestsTo(peer)]
  }
}

function isResponse({ kind }: OrderMessage): boolean {
  return kind === 'served' || kind === 'grant' || kind === 'pong'
}
