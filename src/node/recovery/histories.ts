import { setTimeout as delay } from 'node:timers/promises'
import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import type { Now } from '../../base/clock.ts'
import { isObject } from '../../base/is-object.ts'
import { membersMax } from '../../base/limits.ts'
import { restoreMarkerKey } from '../../base/register-keys.ts'
import { isPeriod, type Period, type Uptime } from '../../base/uptime.ts'
import type { Config } from '../../config/config.ts'
import { emptyRoot } from '../../crdt/digest.ts'
import { isLive } from '../../mesh/membership/member-table.ts'
import type { Mesh } from '../../mesh/mesh.ts'
import type { Collection, MemberView, NodeId } from '../../replica/ports.ts'
import { readRestoreMarker } from '../../replica/restore-marker.ts'
import { OlderPeers } from './older-peers.ts'
import type { PeerReader } from './peer-reader.ts'
import type { UptimeFile } from './uptime-file.ts'

/** A healthy peer that ignores this many questions runs 0.5.0 or earlier. */
const questionsMax = 2
/** Finding that out takes 3 seconds, and a starting peer only waits 10 for its first sync, so reuse the result. */
const olderForMs = 10_000
/** A peer answers in order, so a marker that is this much later than its counters does not exist. */
const markerLagMs = 500
/** After a power cut, machines come back within this time of each other. */
const bootMsMax = 300_000
/** A shorter gap in a peer's counters is a restart or a lull, rather than an outage. */
const counterGapMsMax = 120_000

/** What a node tells its peers about its data. */
export interface History {
  readonly periods: readonly Period[]
  /** It has no record of any outages before this time. */
  readonly estimatedUntilMs?: number | undefined
  readonly isServing: boolean
  /** When it stopped serving, unless it is serving or never has. */
  readonly stoppedMs?: number | undefined
  readonly isEmpty: boolean
  readonly restoredWallMs: number
  /** The ID of the backup, if the node runs with `--restore`. */
  readonly restoreOption: string | null
  /** True for 0.5.0 and earlier, whose history is a guess. */
  readonly isOutdated?: boolean | undefined
  readonly root?: string | undefined
  /** It crashed at some point in each of these periods, so it may have been serving during them. */
  readonly crashes?: readonly Period[]
  /** How many live peers the node has. */
  readonly peers?: number
  /** True if a member or a seed is unreachable. It may have been serving outside of `periods`. */
  readonly lacksPeers?: boolean
}

export interface HistoriesDeps {
  readonly config: Pick<Config, 'rejoin' | 'restore'>
  readonly mesh: Pick<Mesh, 'hasSilentSeed' | 'membership' | 'questions'>
  readonly rules: Pick<Collection, 'get' | 'root'>
  readonly file: Pick<UptimeFile, 'crashes' | 'estimatedUntilMs' | 'uptime'>
  readonly now: () => Now
}

/** Exchanges histories with peers. */
export class Histories {
  readonly #deps: HistoriesDeps
  readonly #uptime: Uptime
  readonly #reader: PeerReader
  readonly #olderPeers: OlderPeers
  /** Peers that know the question, so their silence does not mean an earlier release. */
  readonly #current = new BoundedCache<NodeId, true>(membersMax)
  /** When each peer last turned out to run an earlier release, by the monotonic clock. */
  readonly #older = new BoundedCache<NodeId, number>(membersMax)

  constructor(deps: HistoriesDeps, reader: PeerReader) {
    this.#deps = deps
    this.#uptime = deps.file.uptime
    this.#reader = reader
    this.#olderPeers = new OlderPeers(reader, () => [deps.mesh.membership.self, ...this.livePeers()])
  }

  own(): History {
    const { rules, config, mesh, file, now } = this.#deps
    const hasDeadMember = mesh.membership.members().some(({ state }) => state === 'dead')
    return {
      periods: this.#uptime.list(now().wallMs),
      estimatedUntilMs: file.estimatedUntilMs,
      isServing: this.#uptime.isServing,
      stoppedMs: this.#uptime.stoppedMs,
      isEmpty: rules.root() === emptyRoot,
      restoredWallMs: readRestoreMarker(rules)?.restoredWallMs ?? 0,
      restoreOption: config.restore && (rules.get(restoreMarkerKey)?.stamp.slice(-16) ?? null),
      root: rules.root(),
      crashes: config.rejoin ? [] : file.crashes,
      peers: this.livePeers().length,
      lacksPeers: !config.rejoin && (hasDeadMember || mesh.hasSilentSeed()),
    }
  }

  /** Returns undefined for other questions. */
  answer(question: unknown): History | undefined {
    if (!isObject(question) || typeof question.historyFor !== 'string') return undefined
    this.#current.set(question.historyFor, true)
    return this.own()
  }

  livePeers(): readonly MemberView[] {
    return this.#deps.mesh.membership.members().filter(isLive)
  }

  /** A peer may return on an earlier release. */
  onGone(id: NodeId): void {
    this.#current.delete(id)
    this.#older.delete(id)
  }

  /** If all live peers have just started, returns the latest time at which an outage before that could have begun. */
  suspectOutage(): number | undefined {
    const startedMs = Math.min(...this.livePeers().map(estimateStart))
    return Number.isFinite(startedMs) && startedMs > this.#deps.now().wallMs - bootMsMax
      ? startedMs - counterGapMsMax
      : undefined
  }

  /** Returns undefined if the peer is unresponsive. `stoppedMs` is since when this node cannot vouch for the cluster. */
  async ask(member: MemberView, stoppedMs?: number): Promise<History | undefined> {
    const history = await this.#askOrGuess(member)
    const startedMs = estimateStart(member)
    stoppedMs ??= this.#uptime.stoppedMs
    if (!history?.isOutdated || stoppedMs === undefined) return history
    if (startedMs <= Math.max(stoppedMs, this.#deps.now().wallMs - bootMsMax)) return history
    // An older peer does not notice an outage, so it must not hide one by coming back a little earlier.
    const { lastSignMs } = (await this.#olderPeers.readPast(member)) ?? {}
    const wasDown = lastSignMs !== undefined && startedMs - Math.max(lastSignMs, stoppedMs) > counterGapMsMax
    return wasDown ? { ...history, periods: [[0, lastSignMs]], isServing: false, stoppedMs: lastSignMs } : history
  }

  /** Like `ask`, but also finds out what an older peer was doing at the time of a restore. */
  async investigate(member: MemberView): Promise<History | undefined> {
    const history = await this.#askOrGuess(member)
    if (!history?.isOutdated) return history
    const reading = this.#olderPeers.readRestoredWallMs(member)
    const past = await this.#olderPeers.readPast(member)
    if (!past) return undefined
    const { lastSignMs, ...doubts } = past
    const restoredWallMs = await Promise.race([reading, delay(markerLagMs, 0)])
    const root = this.#reader.lastRoot(member.address)
    return { ...history, ...doubts, root, restoredWallMs, periods: [[0, lastSignMs], ...history.periods] }
  }

  async #askOrGuess(member: MemberView): Promise<History | undefined> {
    const { mesh, now } = this.#deps
    const { id, address } = member
    const isOlder = () =>
      !this.#current.has(id) && now().monotonicMs - (this.#older.get(id) ?? Number.NEGATIVE_INFINITY) < olderForMs
    for (let asked = 0; asked < questionsMax && !isOlder(); asked++) {
      const answer = await mesh.questions.ask(address, { historyFor: mesh.membership.self.id })
      if (!isObject(answer) || !Array.isArray(answer.periods) || !answer.periods.every(isPeriod)) continue
      this.#current.set(id, true)
      return answer as unknown as History
    }
    if (this.#current.has(id) || this.livePeers().find((peer) => peer.id === id)?.state !== 'alive') return undefined
    if (!isOlder()) this.#older.set(id, now().monotonicMs)
    return {
      periods: [[estimateStart(member), Math.floor(now().wallMs)]],
      estimatedUntilMs: estimateStart(member),
      isServing: true,
      isEmpty: false,
      restoredWallMs: 0,
      restoreOption: null,
      isOutdated: true,
    }
  }
}

/** In every release, a member's incarnation starts at the second in which its process did. */
function estimateStart({ incarnation }: MemberView): number {
  return (incarnation + 1) * 1_000
}
