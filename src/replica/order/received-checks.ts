import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import type { Now } from '../../base/clock.ts'
import { peerWaitMs } from '../../base/limits.ts'
import type { RegisterMap } from '../../crdt/register-map.ts'
import type { Peer } from '../gossip/peers.ts'
import type { Check } from '../wire/wire-order.ts'
import type { OrderChannel } from './order-channel.ts'

/** Checks that wait for their change. Beyond it, the node drops the oldest, which its sender repeats. */
const waitingMax = 1_024

interface ReceivedCheck {
  readonly peer: Peer
  readonly check: Check
  /** The root of the sender, which includes the change. */
  readonly root: string
  readonly receivedMs: number
}

/** Responds to the checks of peers when this node serves their changes, in whichever way these arrive. */
export class ReceivedChecks {
  readonly #map: RegisterMap
  readonly #channel: OrderChannel
  readonly #isActive: (registerKey: string) => boolean
  readonly #waiting = new BoundedCache<string, ReceivedCheck>(waitingMax)

  constructor(map: RegisterMap, channel: OrderChannel, isActive: (registerKey: string) => boolean) {
    this.#map = map
    this.#channel = channel
    this.#isActive = isActive
  }

  get isIdle(): boolean {
    return this.#waiting.size === 0
  }

  add(now: Now, peer: Peer, check: Check, root: string): void {
    const received = { peer, check, root, receivedMs: now.monotonicMs }
    if (!this.#respond(received)) this.#waiting.set(`${peer.address} ${check.number}`, received)
  }

  /** Call it after every event. */
  advance(now: Now): void {
    for (const [name, received] of this.#waiting)
      if (this.#respond(received) || now.monotonicMs - received.receivedMs > peerWaitMs) this.#waiting.delete(name)
  }

  /** Returns false if the node does not serve the change yet. */
  #respond({ peer, check: { number, key, stamp }, root }: ReceivedCheck): boolean {
    // A full audit log can have removed the register again.
    const isMerged = (this.#map.stampOf(key) ?? '') >= stamp || root === this.#map.root()
    if (!isMerged || !this.#isActive(key)) return false
    this.#channel.send(peer, { kind: 'served', number })
    return true
  }
}
