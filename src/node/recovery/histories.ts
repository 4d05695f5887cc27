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

/** A healthy peer that ignores this many questions runs 0.5.0 or earlier. */
const questionsMax = 2

/** What a node tells its peers about its data. */
export interface History {
  readonly periods: readonly Period[]
  readonly isServing: boolean
  readonly isEmpty: boolean
  readonly restoredWallMs: number
  /** The ID of the backup, if the node runs with `--restore`. */
  readonly restoreOption: string | null
  /** True for 0.5.0 and earlier, whose history is a guess. */
  readonly isOutdated?: boolean
  readonly root?: string
  /** How many live peers the node has. */
  readonly peers?: number
  /** True if a member or a seed is unreachable. It may have been serving outside of `periods`. */
  readonly lacksPeers?: boolean
}

export interface HistoriesDeps {
  readonly config: Pick<Config, 'rejoin' | 'restore'>
  readonly mesh: Pick<Mesh, 'hasSilentSeed' | 'membership' | 'questions'>
  readonly rules: Pick<Collection, 'get' | 'root'>
  readonly now: () => Now
}

/** Exchanges histories with peers. */
export class Histories {
  readonly #deps: HistoriesDeps
  readonly #uptime: Uptime
  readonly #olderPeers: OlderPeers
  /** Peers that know the question, so their silence does not mean an earlier release. */
  readonly #current = new BoundedCache<NodeId, true>(membersMax)

  constructor(deps: HistoriesDeps, uptime: Uptime, reader: PeerReader) {
    this.#deps = deps
    this.#uptime = uptime
    this.#olderPeers = new OlderPeers(reader, () => this.livePeers())
  }

  own(): History {
    const { rules, config, mesh, now } = this.#deps
    const hasDeadMember = mesh.membership.members().some(({ state }) => state === 'dead')
    return {
      periods: this.#uptime.list(now().wallMs),
      isServing: this.#uptime.isServing,
      isEmpty: rules.root() === emptyRoot,
      restoredWallMs: readRestoreMarker(rules)?.restoredWallMs ?? 0,
      restoreOption: config.restore && (rules.get(restoreMarkerKey)?.stamp.slice(-16) ?? null),
      root: rules.root(),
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
  }

  /** Like `ask`, but takes the time to look at an older peer's data. */
  async investigate(member: MemberView): Promise<History | undefined> {
    const history = await this.ask(member)
    if (!history?.isOutdated) return history
    const restoredWallMs = await this.#olderPeers.readRestoredWallMs(member)
    if (restoredWallMs >= this.own().restoredWallMs) return { ...history, restoredWallMs }
    const lastSignMs = await this.#olderPeers.findLastSignOfLife(member)
    if (lastSignMs === undefined) return undefined
    return { ...history, restoredWallMs, periods: [[0, lastSignMs], ...history.periods] }
  }

  /** Returns undefined if the peer is unresponsive. */
  async ask({ id, address, incarnation }: MemberView): Promise<History | undefined> {
    const { mesh, now } = this.#deps
    for (let asked = 0; asked < questionsMax; asked++) {
      const answer = await mesh.questions.ask(address, { historyFor: mesh.membership.self.id })
      if (!isObject(answer) || !Array.isArray(answer.periods) || !answer.periods.every(isPeriod)) continue
      this.#current.set(id, true)
      return answer as unknown as History
    }
    if (this.#current.has(id) || this.livePeers().find((peer) => peer.id === id)?.state !== 'alive') return undefined
    // In every release, a member's incarnation starts at the second in which its process did.
    const period: Period = [(incarnation + 1) * 1_000, Math.floor(now().wallMs)]
    return {
      periods: [period],
      isServing: true,
      isEmpty: false,
      restoredWallMs: 0,
      restoreOption: null,
      isOutdated: true,
    }
  }
}
