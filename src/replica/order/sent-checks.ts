import type { CollectionDeps } from '../collection-deps.ts'
import type { Peer } from '../gossip/peers.ts'
import type { Address } from '../ports.ts'
import type { Check } from '../wire/wire-order.ts'
import type { OrderChannel } from './order-channel.ts'
import type { Witness } from './witnesses.ts'

/** How many checks are resent to a peer at once, oldest first. */
const repeatedMax = 128
/** Resources whose last write this node remembers for peers that may lack it. */
const recentMax = 128
/** After this long, push the records that a peer has not fetched. It may be unable to connect to us. */
const pushAfterMs = 1_000

/** A change for which a caller waits. */
interface AwaitedChange {
  readonly name: string
  readonly sentMs: number
  readonly limitMs: number
  readonly checks: readonly Check[]
  readonly lacking: Set<Peer>
  /** Only for local writes. */
  readonly push: ((to: Address) => void) | undefined
}

/**
 * Asks all peers to confirm that they are serving a change, and emits `served` with the result. A peer that misses the
 * deadline is skipped until it catches up, like an out-of-sync replica in Kafka.
 */
export class SentChecks {
  readonly #deps: Pick<CollectionDeps, 'peers' | 'effects' | 'random'>
  readonly #channel: OrderChannel
  readonly #changes = new Map<string, AwaitedChange>()
  /** The checks to which each peer has not responded, by their number. */
  readonly #open = new Map<Peer, Map<number, { readonly check: Check; readonly change: AwaitedChange }>>()
  /** The first deadline that each skipped peer missed. Resending that check tells the peer that it is behind. */
  readonly #missed = new Map<Peer, Check>()
  /** By resource, the oldest first. */
  readonly #recent = new Map<string, Check>()
  readonly #resourceOf: (registerKey: string) => string
  #lastNumber: number | undefined

  constructor(
    deps: Pick<CollectionDeps, 'peers' | 'effects' | 'random'>,
    channel: OrderChannel,
    identifyResource: (registerKey: string) => string,
  ) {
    this.#deps = deps
    this.#channel = channel
    this.#resourceOf = identifyResource
  }

  send(name: string, witnesses: readonly Witness[], limitMs: number, push?: AwaitedChange['push']): void {
    const checks = witnesses.map(({ key, stamp }): Check => ({ kind: 'check', number: this.#nextNumber(), key, stamp }))
    const peers = checks.length === 0 ? [] : this.#deps.peers.all().filter(({ takesTurns }) => takesTurns !== false)
    const change = { name, sentMs: this.#channel.clock.nowMs, limitMs, checks, lacking: new Set(peers), push }
    if (push) for (const check of checks) this.#remember(check)
    this.#changes.set(name, change)
    for (const peer of peers)
      for (const check of checks) {
        this.#open.getOrInsertComputed(peer, () => new Map()).set(check.number, { check, change })
        this.#channel.request(peer, check)
      }
    this.#endIfServed(change)
  }

  /** Tells a peer that is about to write which resources it must not overwrite with an outdated copy. */
  announceRecent(peer: Peer): void {
    if (!peer.mayLackWrites && !this.#missed.has(peer)) return
    for (const check of this.#recent.values()) this.#channel.send(peer, check)
  }

  /** Returns the peers that have not confirmed a change yet. */
  lacking(name: string): readonly Address[] {
    return Array.from(this.#changes.get(name)?.lacking ?? [], ({ address }) => address)
  }

  openRequestsTo(peer: Peer): readonly Check[] {
    const open = Array.from(this.#open.get(peer)?.values().take(repeatedMax) ?? [], ({ check }) => check)
    return open.concat(this.#missed.get(peer) ?? [])
  }

  onServed(peer: Peer, number: number): void {
    if (this.#missed.get(peer)?.number === number) this.#missed.delete(peer)
    const open = this.#open.get(peer)
    const change = open?.get(number)?.change
    if (!open || !change) return
    open.delete(number)
    if (change.checks.some((check) => open.has(check.number))) return
    change.lacking.delete(peer)
    this.#endIfServed(change)
  }

  forget(peer: Peer): void {
    this.#missed.delete(peer)
    if (!this.#open.delete(peer)) return
    for (const change of this.#changes.values()) if (change.lacking.delete(peer)) this.#endIfServed(change)
  }

  onTick(): void {
    for (const change of this.#changes.values()) {
      const waitedMs = this.#channel.clock.since(change.sentMs)
      if (waitedMs === pushAfterMs) for (const { address } of change.lacking) change.push?.(address)
      if (waitedMs >= change.limitMs) this.#end(change)
      else this.#endIfServed(change)
    }
  }

  #remember(check: Check): void {
    const resource = this.#resourceOf(check.key)
    this.#recent.delete(resource)
    this.#recent.set(resource, check)
    if (this.#recent.size > recentMax) this.#recent.delete(this.#recent.keys().next().value as string)
  }

  /** Starts at random, because peers can still respond to the checks of an earlier process. */
  #nextNumber(): number {
    this.#lastNumber = (this.#lastNumber ?? this.#deps.random.uint32()) + 1
    return this.#lastNumber
  }

  /** A large change can itself keep a peer silent, so its own limit applies. */
  #endIfServed(change: AwaitedChange): void {
    const isSkipped = (peer: Peer) => this.#missed.has(peer) || this.#channel.isSilent(peer, change.limitMs)
    if (change.lacking.values().every(isSkipped)) this.#end(change)
  }

  #end({ name, checks, lacking, push }: AwaitedChange): void {
    for (const peer of lacking) {
      peer.mayLackWrites = true
      const missed = checks.find(({ number }) => this.#open.get(peer)?.has(number))
      if (missed && push) this.#missed.getOrInsert(peer, missed)
      for (const { number } of checks) this.#open.get(peer)?.delete(number)
    }
    this.#deps.effects.emit({ type: 'served', name, lacking: this.lacking(name) })
    this.#changes.delete(name)
  }
}
