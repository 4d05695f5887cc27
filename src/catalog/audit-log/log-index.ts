import { stampToWallMs } from '../../base/register.ts'
import { parseLogKey } from '../../base/register-keys.ts'
import { packedBytesMax } from '../../crdt/delta.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import { writtenAtMs } from './log-entry.ts'
import { byTime, type Place, Timeline, type TimelineQuery } from './timeline.ts'

/** How far a stamp can be ahead of its node's clock. */
export const stampAheadMsMax = 3_600_000

/** The entries of one resource. */
interface About {
  /** The bytes of each register, by its key. */
  readonly registers: Map<string, number>
  /** The greatest stamp of the entries, or ''. */
  newest: string
}

/** An index of the log entries by resource and by time. */
export class LogIndex {
  /** Counted as for the limits of the log. */
  readonly size = { entries: 0, bytes: 0 }
  /** Stamps follow the order of the writes, even with clock skew. */
  newestStamp = ''
  readonly #resources = new Map<string, About>()
  /** By resource. */
  readonly #environments = new Map<string, { readonly namespace: string; readonly key: string }>()
  readonly #timeline = new Timeline()
  #newest: { readonly place: Place; readonly record: RegisterRecord } | undefined

  /** The newest entry of any resource. */
  get newest(): RegisterRecord | undefined {
    return this.#newest?.record
  }

  /** The oldest entry of any resource. */
  get oldest(): Place | undefined {
    return this.#timeline.oldest
  }

  about(resource: string): Readonly<About> {
    return this.#resources.get(resource) ?? { registers: new Map(), newest: '' }
  }

  /** Returns the environments with entries. */
  environments(): Iterable<{ readonly namespace: string; readonly key: string }> {
    return this.#environments.values()
  }

  newestFirst(query: TimelineQuery): Iterable<Place> {
    return this.#timeline.newestFirst(query)
  }

  hasStamp(stamp: string): boolean {
    const wallMs = stampToWallMs(stamp)
    const places = this.#timeline.newestFirst({ fromMs: wallMs - stampAheadMsMax, toMs: wallMs + 1 })
    for (const place of places) if (place.stamp === stamp) return true
    return false
  }

  registerKeys(): Iterable<string> {
    return this.#timeline.registerKeys()
  }

  /** Ignores known entries, because entries never change. */
  add(record: RegisterRecord): void {
    const { key: registerKey, stamp } = record
    const { resource, id, kind, namespace, key } = parseLogKey(registerKey)
    const about = this.#resources.get(resource) ?? { registers: new Map(), newest: '' }
    if (about.registers.has(registerKey)) return
    this.#resources.set(resource, about)
    if (kind === 'environment') this.#environments.set(resource, { namespace, key })
    const bytes = packedBytesMax(record)
    about.registers.set(registerKey, bytes)
    this.size.entries++
    this.size.bytes += bytes
    if (stamp > about.newest) about.newest = stamp
    if (stamp > this.newestStamp) this.newestStamp = stamp
    const place = { atMs: writtenAtMs(record), stamp, id, registerKey }
    this.#timeline.add(place)
    if (!this.#newest || byTime(this.#newest.place, place) < 0) this.#newest = { place, record }
  }

  remove(registerKey: string): void {
    const { resource } = parseLogKey(registerKey)
    const about = this.#resources.get(resource)
    const bytes = about?.registers.get(registerKey)
    if (!about || bytes === undefined) return
    about.registers.delete(registerKey)
    this.#timeline.remove(registerKey)
    this.size.entries--
    this.size.bytes -= bytes
    if (about.registers.size > 0) return
    this.#resources.delete(resource)
    this.#environments.delete(resource)
  }
}
