import { setTimeout as delay } from 'node:timers/promises'
import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { membersMax } from '../../base/limits.ts'
import { wallMsOf } from '../../base/register.ts'
import { restoreMarkerKey } from '../../base/register-keys.ts'
import { isShutdownRecord } from '../../counters/client-census.ts'
import { parseCounterKey } from '../../counters/counter-register.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import type { MemberView } from '../../replica/ports.ts'
import { readRestoreMarker } from '../../replica/restore-marker.ts'
import type { PeerReader } from './peer-reader.ts'

/** A peer opens its counters shortly after it starts. If it ignores this many scans, its release has none. */
const scansMax = 3
const retryMs = 300
/** An incarnation starts at the second in which the process did, but grows whenever the member refutes a suspicion. */
const incarnationSlackMs = 2_000

/** Reconstructs the history of peers on 0.5.0 and earlier from their data, because they record no uptime. */
export class OlderPeers {
  readonly #reader: Pick<PeerReader, 'readRegister' | 'scanCounters'>
  readonly #livePeers: () => readonly MemberView[]
  /** By member and incarnation. A scan can transfer megabytes. */
  readonly #lastSigns = new BoundedCache<string, Promise<number | undefined>>(membersMax)

  constructor(reader: Pick<PeerReader, 'readRegister' | 'scanCounters'>, livePeers: () => readonly MemberView[]) {
    this.#reader = reader
    this.#livePeers = livePeers
  }

  /** Returns the time of the last restore that the peer knows, or 0. */
  async readRestoredWallMs({ address }: MemberView): Promise<number> {
    const record = await this.#reader.readRegister(address, restoreMarkerKey)
    return readRestoreMarker({ get: () => record })?.restoredWallMs ?? 0
  }

  /** Returns until when the peer's cluster was running before the peer started, or undefined if the peer is busy. */
  async findLastSignOfLife(member: MemberView): Promise<number | undefined> {
    const key = `${member.id} ${member.incarnation}`
    const scan = this.#lastSigns.get(key) ?? this.#scan(member)
    this.#lastSigns.set(key, scan)
    const lastSignMs = await scan
    if (lastSignMs === undefined) this.#lastSigns.delete(key)
    return lastSignMs
  }

  /** Nodes write counters when they start, serve and stop, so the counters show how long a cluster was running. */
  async #scan(member: MemberView): Promise<number | undefined> {
    let lastMs = 0
    const visit = (record: RegisterRecord) => {
      const writtenMs = wallMsOf(record.stamp)
      if (writtenMs > lastMs && this.#isFromEarlierProcess(record, member)) lastMs = writtenMs
    }
    let wasBusy = false
    for (let scans = 0; scans < scansMax; scans++) {
      const outcome = await this.#reader.scanCounters(member.address, visit)
      if (outcome === 'done') return lastMs
      wasBusy ||= outcome === 'busy'
      await delay(retryMs)
    }
    return wasBusy ? undefined : lastMs
  }

  /** A running process speaks for itself: it may have returned after a disaster just before `member` did. */
  #isFromEarlierProcess(record: RegisterRecord, member: MemberView): boolean {
    // Any node may empty a register.
    if (!record.value?.length) return false
    const nodePrefix = parseCounterKey(record.key).run.slice(0, 8)
    const writer = this.#livePeers().find(({ id }) => id.startsWith(nodePrefix)) ?? member
    return isShutdownRecord(record) || wallMsOf(record.stamp) < writer.incarnation * 1_000 - incarnationSlackMs
  }
}
