import type { Now } from '../../base/clock.ts'
import type { RegisterMap } from '../../crdt/register-map.ts'
import type { Counters } from '../counters.ts'
import type { Address, MeshEffects } from '../ports.ts'
import { encodeFrame, encodePacket } from '../wire/wire.ts'
import type { Ack, Announcement, Frame, Packet, Rumor } from '../wire/wire-fields.ts'
import type { OrderMessage } from '../wire/wire-order.ts'

export interface Content {
  readonly aheadMs?: number
  readonly answer?: boolean
  readonly syncHint?: boolean
  readonly toAll?: boolean
  readonly farewell?: number
  readonly rumors?: readonly Rumor[]
  readonly announcements?: readonly Announcement[]
  readonly acks?: readonly Ack[]
  readonly order?: readonly OrderMessage[]
}

/** The state of this node that every packet contains. */
export interface LocalState {
  readonly isDurable: () => boolean
  readonly others: () => number
  /** See `HandOver`. */
  readonly handOver: () => { readonly isLeaving: boolean; readonly farewell: number }
}

/** Small enough for a slow link: with 256 kbit/s, such a frame takes half a second. */
const urgentBytesMax = 16 * 1024

/** Returns the system clock as a non-negative number. Peers compare it with theirs. */
export function wireWallMs({ systemMs, wallMs }: Now): number {
  return Math.max(0, Math.floor(systemMs ?? wallMs))
}

/** Adds the sender's state to each message, encodes it once for all receivers, and counts it. */
export class Outbox {
  readonly #effects: MeshEffects
  readonly #map: RegisterMap
  readonly #counters: Counters
  readonly #localState: LocalState
  readonly #collection: number

  constructor(
    {
      effects,
      map,
      counters,
    }: { readonly effects: MeshEffects; readonly map: RegisterMap; readonly counters: Counters },
    /** The index of the collection. */
    collection: number,
    localState: LocalState,
  ) {
    this.#effects = effects
    this.#map = map
    this.#counters = counters
    this.#collection = collection
    this.#localState = localState
  }

  sendPacket(now: Now, to: readonly Address[], content: Content): void {
    if (to.length === 0) return
    const { isLeaving, farewell } = this.#localState.handOver()
    const packet: Packet = {
      root: this.#map.root(),
      wallMs: wireWallMs(now),
      aheadMs: content.aheadMs ?? 0,
      durable: this.#localState.isDurable(),
      answer: content.answer ?? false,
      syncHint: content.syncHint ?? false,
      toAll: content.toAll ?? false,
      others: this.#localState.others(),
      leaving: isLeaving,
      farewell: content.farewell ?? farewell,
      rumors: content.rumors ?? [],
      announcements: content.announcements ?? [],
      acks: content.acks ?? [],
      order: content.order ?? [],
    }
    const bytes = encodePacket(packet, this.#collection)
    for (const address of to) this.#effects.sendPacket(address, bytes)
    this.#counters.add('packets_sent', to.length)
    this.#counters.add('packet_bytes_sent', to.length * bytes.length)
  }

  sendFrame(to: Address, frame: Frame): void {
    const bytes = encodeFrame(frame, this.#collection)
    // The frames of a session depend on their order.
    const isUrgent = frame.kind !== 'sync' && bytes.length <= urgentBytesMax
    this.#effects.sendBulk(to, bytes, isUrgent)
    this.#counters.add('frames_sent')
    this.#counters.add('frame_bytes_sent', bytes.length)
  }
}
