import type { Now } from '../../base/clock.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import type { RegisterMap } from '../../crdt/register-map.ts'
import { isIssuable, type Stamp } from '../../crdt/stamp.ts'
import type { Counters } from '../counters.ts'
import type { Outbox } from '../gossip/outbox.ts'
import type { Address } from '../ports.ts'
import type { AckTarget, Announcement, Rumor } from '../wire/wire-fields.ts'
import { frameBytesWanted, splitIntoFrames } from './record-frames.ts'

/** Time until a missing announced record is requested again. */
const timeoutMs = 1_000
/** Pending requests for announced records. Anti-entropy delivers further ones. */
const pendingMax = 1_024
/** Maximum keys and bytes per response. Anti-entropy delivers the rest. */
const keysServedMax = 256
const bytesServedMax = 16 * frameBytesWanted

interface Pull {
  readonly stamp: Stamp
  readonly ask: AckTarget | null
  readonly askedAtMs: number
}

/** Fetches records that are too large for a packet, after an announcement. */
export class RecordFetcher {
  readonly #map: RegisterMap
  /** See `IncompleteWrites`. */
  readonly #waiting: RegisterMap | undefined
  readonly #outbox: Outbox
  readonly #counters: Counters
  readonly #pending = new Map<string, Pull>()

  constructor(map: RegisterMap, outbox: Outbox, counters: Counters, waiting?: RegisterMap) {
    this.#map = map
    this.#waiting = waiting
    this.#outbox = outbox
    this.#counters = counters
  }

  onAnnouncements(now: Now, from: Address, announcements: readonly Announcement[]): void {
    const keys: string[] = []
    for (const { key, stamp, ask } of announcements) {
      if (!isIssuable(stamp) || (this.#map.getStamp(key) ?? '') >= stamp) continue
      if ((this.#waiting?.get(key)?.stamp ?? '') >= stamp) continue
      const pull = this.#pending.get(key)
      if (pull !== undefined && pull.stamp >= stamp && now.monotonicMs - pull.askedAtMs < timeoutMs) continue
      this.#pending.delete(key)
      this.#pending.set(key, { stamp, ask, askedAtMs: now.monotonicMs })
      keys.push(key)
    }
    if (keys.length === 0) return
    for (const key of this.#pending.keys()) {
      if (this.#pending.size <= pendingMax) break
      this.#pending.delete(key)
    }
    this.#outbox.sendFrame(from, { kind: 'pull', keys })
    this.#counters.add('pulls_sent')
  }

  /** True if a peer has announced a newer version of the register. */
  isPending(key: string): boolean {
    return (this.#pending.get(key)?.stamp ?? '') > (this.#map.getStamp(key) ?? '')
  }

  serve(to: Address, keys: readonly string[]): void {
    const records: RegisterRecord[] = []
    for (const key of keys.slice(0, keysServedMax)) {
      const record = this.#map.get(key)
      if (record !== undefined) records.push(record)
    }
    let bytes = 0
    for (const chunk of splitIntoFrames(records)) {
      if (bytes >= bytesServedMax) break
      bytes += chunk.bytes
      this.#outbox.sendFrame(to, { kind: 'records', records: chunk.records })
    }
    this.#counters.add('pulls_served')
  }

  /** Converts received records to rumors, with the request for acknowledgement from their announcement. */
  take(records: readonly RegisterRecord[]): Rumor[] {
    return records.map((record) => {
      const pull = this.#pending.get(record.key)
      if (pull === undefined || record.stamp < pull.stamp) return { record, ask: null }
      this.#pending.delete(record.key)
      return { record, ask: record.stamp === pull.stamp ? pull.ask : null }
    })
  }
}
