import { setTimeout as delay } from 'node:timers/promises'
import type { Logger } from 'pino'
import type { Now } from '../../base/clock.ts'
import { isObject } from '../../base/is-object.ts'
import { restoreMarkerKey } from '../../base/register-keys.ts'
import { isPeriod, type Period, type Uptime } from '../../base/uptime.ts'
import type { Config } from '../../config/config.ts'
import { emptyRoot } from '../../crdt/digest.ts'
import { isLive } from '../../mesh/membership/member-table.ts'
import type { Mesh } from '../../mesh/mesh.ts'
import type { Address, Collection } from '../../replica/ports.ts'
import { readRestoreMarker } from '../../replica/restore-marker.ts'
import type { ClusterUptime, OutageRepair } from '../feature.ts'
import type { UptimeFile } from './uptime-file.ts'

/** How often to ask a refused peer again. It may have merged with another restored node since. */
const recheckMs = 2_000
/** A live peer that ignores this many questions runs 0.5.0 or earlier. */
const questionsMax = 3

/** What a node tells its peers about its data. */
interface History {
  readonly periods: readonly Period[]
  readonly isEmpty: boolean
  readonly restoredWallMs: number
  /** The ID of the backup, if the node runs with `--restore`. */
  readonly restoreOption: string | null
}

export interface RecoveryDeps {
  readonly config: Pick<Config, 'rejoin' | 'restore'>
  readonly mesh: Pick<Mesh, 'membership' | 'questions'>
  readonly rules: Pick<Collection, 'get' | 'root'>
  readonly file: UptimeFile
  readonly now: () => Now
  readonly logger: Pick<Logger, 'error'>
}

/**
 * Works out with the peers when the whole cluster was down (docs/decisions/080). Invariants:
 * 1. Restored data does not merge with a cluster that was serving during the restore.
 * 2. A pending repair runs before the node serves, and again before a new peer gets its result.
 */
export class Recovery implements ClusterUptime {
  readonly #deps: RecoveryDeps
  readonly #repairs: OutageRepair[] = []
  /** Live members of the original cluster. */
  readonly #refused = new Set<Address>()

  constructor(deps: RecoveryDeps) {
    this.#deps = deps
  }

  get known(): Uptime {
    return this.#deps.file.uptime
  }

  save(): Promise<void> {
    return this.#deps.file.save()
  }

  addRepair(repair: OutageRepair): void {
    this.#repairs.push(repair)
  }

  async askPeers(): Promise<void> {
    const peers = this.#deps.mesh.membership.members().filter((one) => isLive(one) && !this.#refused.has(one.address))
    await Promise.all(
      peers.map(async ({ address }) => {
        const { periods } = (await this.#ask(address)) ?? this.#guessHistory(address)
        this.known.add(periods)
      }),
    )
  }

  /** Returns undefined if there is nothing to repair. */
  repair(): Promise<unknown> | undefined {
    const pending = this.#repairs.filter((repair) => repair.isPending())
    return pending.length > 0 ? Promise.all(pending.map((repair) => repair.run())) : undefined
  }

  /** Call it when the node is ready, and after each change from then on: an empty node does not count as serving. */
  onServing(): void {
    if (this.known.isServing || this.#deps.rules.root() === emptyRoot) return
    this.known.startServing(this.#deps.now().wallMs)
    void this.save()
    void this.askPeers()
  }

  mustCheckPeers(): boolean {
    return this.#deps.rules.get(restoreMarkerKey) !== undefined || this.#hasProvisionalRepair()
  }

  /** See `PeerGate`. */
  async checkPeer(address: Address, gone: AbortSignal): Promise<void> {
    gone.addEventListener('abort', () => this.#refused.delete(address))
    while (!gone.aborted && !(await this.#mayMerge(address, gone))) await delay(recheckMs, undefined, { ref: false })
    if (!gone.aborted && this.#hasProvisionalRepair()) await this.repair()
  }

  /** Returns undefined for other questions. */
  answer(question: unknown): History | undefined {
    return isObject(question) && question.history === true ? this.#ownHistory() : undefined
  }

  hints(): readonly string[] {
    return this.#refused.size > 0 ? [explainRefusal([...this.#refused].join(', '))] : []
  }

  #hasProvisionalRepair(): boolean {
    return this.#repairs.some((repair) => repair.isProvisional())
  }

  async #mayMerge(address: Address, gone: AbortSignal): Promise<boolean> {
    const { rules, config, logger } = this.#deps
    const marker = readRestoreMarker(rules)
    if (!marker?.restoredWallMs || config.rejoin) return true
    if (marker.members.includes(this.#findMember(address)?.id ?? '')) return true
    let peer: History | undefined
    for (let asked = 0; !peer && asked < questionsMax; asked++) peer = await this.#ask(address)
    // A peer that has stopped responding altogether says nothing about its version.
    if (gone.aborted || (!peer && (this.#refused.has(address) || this.#findMember(address)?.state !== 'alive')))
      return false
    peer ??= this.#guessHistory(address)
    if (isOriginal(peer, this.#ownHistory())) {
      if (!this.#refused.has(address))
        logger.error({ member: address, reason: explainRefusal(address) }, 'cannot merge with a peer')
      this.#refused.add(address)
      return false
    }
    this.#refused.delete(address)
    // An empty node would copy both clusters, and so merge them.
    return !peer.isEmpty || this.#refused.size === 0
  }

  async #ask(address: Address): Promise<History | undefined> {
    const answer = await this.#deps.mesh.questions.ask(address, { history: true })
    const isValid = isObject(answer) && Array.isArray(answer.periods) && answer.periods.every(isPeriod)
    return isValid ? (answer as unknown as History) : undefined
  }

  #ownHistory(): History {
    const { rules, config, now } = this.#deps
    return {
      periods: this.known.list(now().wallMs),
      isEmpty: rules.root() === emptyRoot,
      restoredWallMs: readRestoreMarker(rules)?.restoredWallMs ?? 0,
      restoreOption: config.restore && (rules.get(restoreMarkerKey)?.stamp.slice(-16) ?? null),
    }
  }

  /** In every release, a member's incarnation starts at the second in which its process did. */
  #guessHistory(address: Address): History {
    const { incarnation = Number.POSITIVE_INFINITY } = this.#findMember(address) ?? {}
    const period: Period = [(incarnation + 1) * 1_000, Math.floor(this.#deps.now().wallMs)]
    return { periods: [period], isEmpty: false, restoredWallMs: 0, restoreOption: null }
  }

  #findMember(address: Address) {
    return this.#deps.mesh.membership.members().find((member) => member.address === address && isLive(member))
  }
}

/** True if the peer's cluster was never lost. Of two restored clusters, the later one decides. */
function isOriginal(peer: History, { restoredWallMs, restoreOption }: History): boolean {
  // Nodes that share their settings each restore the backup when they start.
  if (peer.restoredWallMs >= restoredWallMs || (restoreOption && peer.restoreOption === restoreOption)) return false
  return peer.periods.some(([fromMs, untilMs]) => fromMs <= restoredWallMs && restoredWallMs <= untilMs)
}

function explainRefusal(addresses: string): string {
  return (
    `This node's data was restored from a backup while the cluster at ${addresses} was still running, so the two exchange no data. ` +
    'If this is a drill, stop this node. To merge the changes of both sides, restart it with --rejoin.'
  )
}
