import { setTimeout as delay } from 'node:timers/promises'
import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { membersMax } from '../../base/limits.ts'
import { wallMsOf } from '../../base/register.ts'
import { restoreMarkerKey } from '../../base/register-keys.ts'
import type { Period } from '../../base/uptime.ts'
import { isShutdownRecord } from '../../counters/client-census.ts'
import { parseCounterKey } from '../../counters/counter-register.ts'
import { emptyRoot } from '../../crdt/digest.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import type { MemberView } from '../../replica/ports.ts'
import { readRestoreMarker } from '../../replica/restore-marker.ts'
import { unrecordedMsMax } from './estimate-uptime.ts'
import type { PeerReader } from './peer-reader.ts'

/** A peer opens its counters shortly after it starts. If it ignores this many scans, its release has none. */
const scansMax = 3
const retryMs = 300
/** An incarnation starts at the second in which the process did, but grows whenever the member refutes a suspicion. */
const incarnationSlackMs = 2_000
/** A stopping node writes its last counters together with its shutdown record. */
const shutdownSlackMs = 1_000

/** What the counters show of one node, not counting its running process. */
interface Trace {
  lastSignMs: number
  shutdownMs: number
}

/** By the first eight characters of the node's ID. */
type Traces = ReadonlyMap<string, Trace>

/** What a peer's cluster did before the peer started. */
export interface Past {
  /** Until when it is known to have been running, or 0. */
  readonly lastSignMs: number
  /** Its nodes crashed at some point in these periods. */
  readonly crashes: readonly Period[]
  /** True if a node has neither shut down nor returned, so it may still be running. */
  readonly lacksPeers: boolean
}

type Reader = Pick<PeerReader, 'lastRoot' | 'readRegister' | 'scanCounters'>

/** Reconstructs the history of peers on 0.5.0 and earlier from their data, because they record no uptime. */
export class OlderPeers {
  readonly #reader: Reader
  /** Includes this node, whose counters may already have reached the peer. */
  readonly #liveNodes: () => readonly MemberView[]
  /** By member and incarnation. A scan can transfer megabytes. */
  readonly #scans = new BoundedCache<string, Promise<Traces | undefined>>(membersMax)

  constructor(reader: Reader, liveNodes: () => readonly MemberView[]) {
    this.#reader = reader
    this.#liveNodes = liveNodes
  }

  /** Returns the time of the last restore that the peer knows, or 0. */
  async readRestoredWallMs({ address }: MemberView): Promise<number> {
    const record = await this.#reader.readRegister(address, restoreMarkerKey)
    return readRestoreMarker({ get: () => record })?.restoredWallMs ?? 0
  }

  /** Returns undefined if the peer is busy. */
  async readPast(member: MemberView): Promise<Past | undefined> {
    const key = `${member.id} ${member.incarnation}`
    const scan = this.#scans.get(key) ?? this.#scan(member)
    this.#scans.set(key, scan)
    const traces = await scan
    if (!traces) return void this.#scans.delete(key)
    // A peer with data but no counters keeps them in memory, so it may have been running at any time.
    if (traces.size === 0 && this.#reader.lastRoot(member.address) !== emptyRoot)
      return { lastSignMs: 0, crashes: [[0, (member.incarnation + 1) * 1_000]], lacksPeers: false }
    const unfinished = [...traces].filter(([, trace]) => trace.lastSignMs > trace.shutdownMs + shutdownSlackMs)
    return {
      lastSignMs: Math.max(0, ...traces.values().map(({ lastSignMs }) => lastSignMs)),
      crashes: unfinished.map(([, { lastSignMs }]) => [lastSignMs, lastSignMs + unrecordedMsMax]),
      lacksPeers: unfinished.some(([node]) => !this.#findLive(node)),
    }
  }

  /** Nodes write counters when they start, serve and stop, so the counters show how long a cluster was running. */
  async #scan(member: MemberView): Promise<Traces | undefined> {
    const traces = new Map<string, Trace>()
    const visit = (record: RegisterRecord) => {
      // Any node may empty a register.
      if (!record.value?.length) return
      const [node, writtenMs] = [parseCounterKey(record.key).run.slice(0, 8), wallMsOf(record.stamp)]
      const isShutdown = isShutdownRecord(record)
      // A running process speaks for itself: it may have returned after a disaster just before `member` did.
      const startedMs = (this.#findLive(node) ?? member).incarnation * 1_000 - incarnationSlackMs
      if (!isShutdown && writtenMs >= startedMs) return
      const trace = traces.getOrInsert(node, { lastSignMs: 0, shutdownMs: 0 })
      trace.lastSignMs = Math.max(trace.lastSignMs, writtenMs)
      if (isShutdown) trace.shutdownMs = Math.max(trace.shutdownMs, writtenMs)
    }
    let wasBusy = false
    for (let scans = 0; scans < scansMax; scans++) {
      const outcome = await this.#reader.scanCounters(member.address, visit)
      if (outcome === 'done') return traces
      wasBusy ||= outcome === 'busy'
      await delay(retryMs)
    }
    return wasBusy ? undefined : traces
  }

  #findLive(node: string): MemberView | undefined {
    return this.#liveNodes().find(({ id }) => id.startsWith(node))
  }
}
