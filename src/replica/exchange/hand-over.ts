import type { Now } from '../../base/clock.ts'
import { FlagsError } from '../../base/errors.ts'
import { stampToWallMs } from '../../base/register.ts'
import type { Stamp } from '../../crdt/stamp.ts'
import type { CollectionDeps } from '../collection-deps.ts'
import type { PendingWrites } from '../pending-writes.ts'
import type { Address } from '../ports.ts'
import type { Packet } from '../wire/wire-fields.ts'
import type { SyncSession } from './sync-session.ts'

/** How often a departing node asks for confirmation. */
const askMs = 100
/** How often it checks whether its last writes have been merged. */
const settleMs = 5
/** Older releases do not confirm, but they save what they receive within 1.2 s. */
const savedAfterMs = 2_000

/** Values of `farewell` in packets. Requests and their confirmations have higher numbers. */
const fromEarlierRelease = 0
const noFarewell = 1
/** The field has 16 bits. A node that asks for longer repeats its last number. */
const farewellMax = 65_535

type HandOverDeps = Pick<CollectionDeps, 'effects' | 'map' | 'peers' | 'outbox'> & {
  /** Returns the wall clock at which a peer last had the same registers on disk. */
  readonly lastAgreementWallMs: () => number
  readonly pendingWrites: PendingWrites
  /** True if all local writes are merged or refused. */
  readonly isSettled: () => boolean
  readonly requestSync: (now: Now) => void
}

/**
 * Before a node leaves, a peer that stays must have all its registers on disk. Anti-entropy transfers what is missing.
 *
 * The leaving node numbers its requests. A peer that stays confirms a request when everything that it had at that time
 * is on disk. This counts if the peer had everything: it had the same root, or had completed a session that began after
 * the last local write. Two nodes that stop at the same time never rely on each other, because neither confirms.
 */
export class HandOver {
  readonly #deps: HandOverDeps
  #state: 'staying' | 'settling' | 'asking' | 'done' = 'staying'
  #limitMs = 0
  #settledMs = 0
  #farewell = noFarewell
  /** Peers that have everything, at least in memory, with the next request at that time. */
  readonly #complete = new Map<Address, { readonly request: number; readonly sinceMs: number }>()

  readonly #confirmations: Confirmations

  constructor(deps: HandOverDeps) {
    this.#deps = deps
    this.#confirmations = new Confirmations(deps)
  }

  get isLeaving(): boolean {
    return this.#state !== 'staying'
  }

  /** Throws OVERLOADED if the node is leaving. */
  checkStays(): void {
    if (!this.isLeaving) return
    const message = 'This node is stopping. Nothing was stored. Ask another node.'
    throw new FlagsError('OVERLOADED', message, { retryAfterSeconds: 1 })
  }

  /** The number of the last request. */
  get farewell(): number {
    return this.#farewell
  }

  /** Ends with the event `handed-over`, after at most `limitMs`. */
  start(now: Now, limitMs: number): void {
    if (this.isLeaving) return
    this.#state = 'settling'
    this.#limitMs = now.monotonicMs + limitMs
    this.onTimer(now)
  }

  onTimer(now: Now): void {
    const { effects, peers, isSettled, requestSync } = this.#deps
    if (this.#state === 'done') return
    if (this.#state === 'settling' && isSettled()) {
      this.#state = 'asking'
      this.#settledMs = now.monotonicMs
    }
    const isAlone = this.#state === 'asking' && peers.all().every((peer) => peer.isLeaving)
    if (isAlone || now.monotonicMs >= this.#limitMs) {
      this.#end(null)
      return
    }
    if (this.#state === 'asking') {
      this.#farewell = Math.min(farewellMax, this.#farewell + 1)
      requestSync(now)
      this.#ask(now, [...this.#complete.keys()])
    }
    effects.setTimer({ kind: 'hand-over' }, this.#state === 'asking' ? askMs : settleMs)
  }

  onSynced(now: Now, { peer, startedMs }: SyncSession): void {
    if (this.#state !== 'asking' || startedMs < this.#settledMs) return
    this.#onComplete(now, peer)
  }

  /** Call it when the disk has saved records. */
  onSaved(now: Now): void {
    this.#confirmations.flush(now)
  }

  onGone(peer: Address): void {
    this.#confirmations.onGone(peer)
  }

  /** Takes a packet of a member. */
  onPacket(now: Now, from: Address, { root, durable, leaving, farewell, answer }: Packet): void {
    if (leaving && answer && !this.isLeaving) this.#confirmations.onRequest(now, from, farewell)
    if (this.#state !== 'asking' || leaving || farewell === noFarewell) return
    const isEqual = root === this.#deps.map.root()
    const complete = this.#complete.get(from)
    const isSaved =
      farewell === fromEarlierRelease
        ? complete !== undefined && (durable || now.monotonicMs - complete.sinceMs > savedAfterMs)
        : complete !== undefined && farewell >= complete.request
    if (isSaved || (isEqual && durable)) this.#end(from)
    else if (isEqual && complete === undefined) this.#onComplete(now, from)
  }

  #onComplete(now: Now, peer: Address): void {
    this.#farewell = Math.min(farewellMax, this.#farewell + 1)
    this.#complete.set(peer, { request: this.#farewell, sinceMs: now.monotonicMs })
    this.#ask(now, [peer])
  }

  #ask(now: Now, peers: readonly Address[]): void {
    this.#deps.outbox.sendPacket(now, peers, { answer: true })
  }

  #end(to: Address | null): void {
    this.#state = 'done'
    this.#deps.effects.emit({ type: 'handed-over', to, unshared: to === null ? this.#unsharedWrites() : 0 })
  }

  /** Returns the number of writes since a peer last had the same registers on disk. */
  #unsharedWrites(): number {
    const { map, lastAgreementWallMs } = this.#deps
    const stamps = new Set<Stamp>()
    for (const { stamp } of map.heads()) if (stampToWallMs(stamp) > lastAgreementWallMs()) stamps.add(stamp)
    return stamps.size
  }
}

type ConfirmationsDeps = Pick<HandOverDeps, 'map' | 'outbox' | 'pendingWrites'>

interface Unconfirmed {
  readonly farewell: number
  readonly unsaved: ReadonlyMap<string, Stamp | undefined>
}

/** Confirms the requests of leaving peers as soon as the registers of that time are on disk. */
class Confirmations {
  readonly #deps: ConfirmationsDeps
  readonly #unconfirmed = new Map<Address, Unconfirmed>()

  constructor(deps: ConfirmationsDeps) {
    this.#deps = deps
  }

  onRequest(now: Now, from: Address, farewell: number): void {
    if (this.#unconfirmed.has(from)) return
    const { map, pendingWrites } = this.#deps
    const unsaved = new Map(Array.from(pendingWrites.unsavedKeys(), (key) => [key, map.getStamp(key)]))
    this.#unconfirmed.set(from, { farewell, unsaved })
    pendingWrites.flushSoon()
    this.flush(now)
  }

  /** Call it when the disk has saved records. */
  flush(now: Now): void {
    const { map, outbox, pendingWrites } = this.#deps
    for (const [peer, { farewell, unsaved }] of this.#unconfirmed) {
      // A newer value is on the disk of its author.
      const isPending = (key: string) => !pendingWrites.isSaved(key) && map.getStamp(key) === unsaved.get(key)
      if ([...unsaved.keys()].some(isPending)) continue
      this.#unconfirmed.delete(peer)
      outbox.sendPacket(now, [peer], { farewell })
    }
  }

  onGone(peer: Address): void {
    this.#unconfirmed.delete(peer)
  }
}
