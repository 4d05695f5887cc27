import type { Now } from '../../base/clock.ts'
import type { CollectionDeps } from '../collection-deps.ts'
import type { Peer } from '../gossip/peers.ts'
import type { Address } from '../ports.ts'
import type { Check } from '../wire/wire-order.ts'
import type { OrderChannel } from './order-channel.ts'
import type { Witness } from './witnesses.ts'

/** Checks that a peer receives again at a time, the oldest first. */
const repeatedMax = 128

/** A change for which a caller waits. */
interface AwaitedChange {
  readonly name: string
  readonly sentMs: number
  readonly limitMs: number
  readonly checks: readonly Check[]
  readonly lacking: Set<Peer>
}

/** Asks all peers to respond when they serve a change, and reports the result with the event `served`. */
export class SentChecks {
  readonly #deps: Pick<CollectionDeps, 'peers' | 'effects' | 'random'>
  readonly #channel: OrderChannel
  readonly #changes = new Map<string, AwaitedChange>()
  /** The checks to which each peer has not responded, by their number. */
  readonly #open = new Map<Peer, Map<number, { readonly check: Check; readonly change: AwaitedChange }>>()
  #lastNumber: number | undefined

  constructor(deps: Pick<CollectionDeps, 'peers' | 'effects' | 'random'>, channel: OrderChannel) {
    this.#deps = deps
    this.#channel = channel
  }

  send(now: Now, name: string, witnesses: readonly Witness[], limitMs: number): void {
    const checks = witnesses.map(({ key, stamp }): Check => ({ kind: 'check', number: this.#nextNumber(), key, stamp }))
    const peers = checks.length === 0 ? [] : this.#deps.peers.all().filter(({ takesTurns }) => takesTurns !== false)
    const change = { name, sentMs: now.monotonicMs, limitMs, checks, lacking: new Set(peers) }
    this.#changes.set(name, change)
    for (const peer of peers)
      for (const check of checks) {
        this.#open.getOrInsertComputed(peer, () => new Map()).set(check.number, { check, change })
        this.#channel.request(peer, check)
      }
    this.#endIfServed(change)
  }

  /** Returns the peers that have not confirmed a change yet. */
  lacking(name: string): readonly Address[] {
    return Array.from(this.#changes.get(name)?.lacking ?? [], ({ address }) => address)
  }

  openRequestsTo(peer: Peer): readonly Check[] {
    return Array.from(this.#open.get(peer)?.values().take(repeatedMax) ?? [], ({ check }) => check)
  }

  onServed(peer: Peer, number: number): void {
    const open = this.#open.get(peer)
    const change = open?.get(number)?.change
    if (!open || !change) return
    open.delete(number)
    if (change.checks.some((check) => open.has(check.number))) return
    change.lacking.delete(peer)
    this.#endIfServed(change)
  }

  forget(peer: Peer): void {
    if (!this.#open.delete(peer)) return
    for (const change of this.#changes.values()) if (change.lacking.delete(peer)) this.#endIfServed(change)
  }

  onTick(now: Now): void {
    for (const change of this.#changes.values()) {
      if (now.monotonicMs - change.sentMs >= change.limitMs) this.#end(change)
      else this.#endIfServed(change)
    }
  }

  /** Starts at random, because peers can still respond to the checks of an earlier process. */
  #nextNumber(): number {
    this.#lastNumber = (this.#lastNumber ?? this.#deps.random.uint32()) + 1
    return this.#lastNumber
  }

  /** A large change can itself keep a peer silent, so its own limit applies. */
  #endIfServed(change: AwaitedChange): void {
    if (change.lacking.values().every((peer) => this.#channel.isSilent(peer, change.limitMs))) this.#end(change)
  }

  #end({ name, checks, lacking }: AwaitedChange): void {
    for (const peer of lacking) {
      peer.mayLackWrites = true
      for (const { number } of checks) this.#open.get(peer)?.delete(number)
    }
    this.#deps.effects.emit({ type: 'served', name, lacking: this.lacking(name) })
    this.#changes.delete(name)
  }
}
