import type { Logger } from 'pino'
import type { Now } from '../../base/clock.ts'
import { peerWaitMs } from '../../base/limits.ts'
import { RunningClock } from '../../base/running-clock.ts'
import { countUnreachable, listLiveNodes } from '../../http/other-nodes.ts'
import type { NodeView } from '../../http/ports.ts'
import type { Collection, ReplicaEvent } from '../../replica/ports.ts'
import { readRestoreTime } from '../../replica/restore-marker.ts'
import { DiskWatch } from './disk-watch.ts'
import { type Claim, dataRanks, type Fault, faults, findReasonToYield, type OwnStanding } from './standing.ts'
import type { Startup } from './startup.ts'

/** Interval of `tick`. */
export const readinessTickMs = 500
/** Probes per tick. Any of them can land on this node itself, so more have to fail before it resumes serving. */
const requestsWhileServing = 2
const requestsWhileYielding = 10
/** A healthy node probes this often, because the load balancer may be its only link to a restored cluster. */
const healthyProbeMs = 10_000
/** Covers two probes of a healthy node, so that restarting the load balancer raises no warning. */
const balancerSilenceMs = 22_000
/** Time between failing the health check and refusing requests, so that a balancer with checks never sees a refusal. */
const noticeMs = 1_500
/** A reconnected node resumes serving after this long, even if it could not sync. */
const catchUpMs = 10_000
/** By then, the membership protocol would suspect a peer that no node reaches. */
const brokenLinkMs = 1.5 * peerWaitMs

export interface ReadinessDeps {
  readonly startup: Pick<Startup, 'awaitsFirstWrite' | 'isStarting' | 'isUnconfirmed' | 'reason'>
  readonly node: () => Pick<NodeView, 'address' | 'id' | 'lacksSeeds' | 'members' | 'storageFailure'>
  readonly rules: Pick<Collection, 'fault' | 'get' | 'peers' | 'root' | 'silentPeers' | 'size'>
  /** Undefined without a balancer URL. The node then never yields. */
  readonly askBalancer: (() => Promise<Claim | undefined>) | undefined
  readonly isActivating: () => boolean
  readonly isClockTrusted: () => boolean
  readonly now: () => Now
  readonly logger: Pick<Logger, 'info' | 'warn'>
}

/**
 * Decides whether this node takes traffic (docs/decisions/078). Invariants:
 * 1. A fault alone never takes a node out. It yields only while a better node answers as ready at the load balancer.
 * 2. So the best node that the balancer reaches always serves, and a node with data never yields to an empty one.
 */
export class Readiness {
  readonly #deps: ReadinessDeps
  readonly #clock = new RunningClock(readinessTickMs)
  readonly disk = new DiskWatch(this.#clock)
  readonly #listeners: (() => void)[] = []
  #yielding: { readonly fault: Fault; readonly refusesFromMs: number } | undefined
  /** The last time at which a larger group served, until this node has caught up with it. */
  #cutOffMs = Number.NEGATIVE_INFINITY
  /** The last time at which a peer's changes reached no other node. */
  #incompleteMs = Number.NEGATIVE_INFINITY
  #probedMs = Number.NEGATIVE_INFINITY
  /** The last time at which a node of this cluster answered at the load balancer. */
  #answeredMs = 0
  #hasSynced = false
  #lacksWrites = false
  #isHostRewritten = false
  #nextTick = Promise.withResolvers<void>()
  #isAsking = false
  #isDraining = false

  constructor(deps: ReadinessDeps) {
    this.#deps = deps
  }

  /** Returns null if the node is ready. */
  reason(): string | null {
    if (this.#isDraining) return 'stopping: ask another node'
    const yielding = this.#yielding ? `${faults[this.#yielding.fault].reason}: ask another node` : null
    return this.#deps.startup.reason() ?? yielding
  }

  /** See `NodeView`. */
  behind(): ReturnType<NodeView['behind']> {
    const { startup } = this.#deps
    if (startup.awaitsFirstWrite()) return 'empty'
    if (startup.isStarting()) return 'starting'
    return this.#hasGivenNotice() && this.isStale() ? 'stale' : null
  }

  /** A node whose writes would be lost refuses them without notice. */
  isYielding(): boolean {
    if (!this.#yielding) return false
    return this.isStale() || this.#yielding.fault === 'brokenLink' || this.#hasGivenNotice()
  }

  /** A write is often the first to find peers silent. It waits for the decision, instead of running out of order. */
  async checkPartition(): Promise<void> {
    const { askBalancer } = this.#deps
    if (!askBalancer || this.isYielding()) return
    while (!this.#findFault() && this.#hasBrokenLink(peerWaitMs)) await this.#nextTick.promise
    if (!['cutOff', 'brokenLink'].includes(this.#findFault() ?? '')) return
    const fault = await this.#findBetterNode(askBalancer, requestsWhileYielding)
    if (fault) this.#change(() => this.#setYielding(fault))
  }

  isCutOff(): boolean {
    return this.#yielding?.fault === 'cutOff'
  }

  isSuperseded(): boolean {
    return this.#yielding?.fault === 'superseded'
  }

  isStale(): boolean {
    return this.#lacksWrites || (this.#yielding !== undefined && faults[this.#yielding.fault].isStale)
  }

  isHostRewritten(): boolean {
    return this.#isHostRewritten
  }

  /** Warns if probes go unanswered, which would otherwise only show during a partition. */
  hints(balancerUrl: string | null): readonly string[] {
    if (balancerUrl === null || this.reason() !== null || this.#clock.since(this.#answeredMs) < balancerSilenceMs)
      return []
    return [
      `this node cannot reach its cluster at ${balancerUrl}, so it would keep serving old flags during a partition: let the nodes connect to the load balancer, or set --balancer-url`,
    ]
  }

  /** Calls `listener` when the node becomes stale, and when it starts to refuse requests. */
  onStale(listener: () => void): void {
    this.#listeners.push(listener)
  }

  standing(): OwnStanding {
    const node = this.#deps.node()
    const liveIds = listLiveNodes(node).map(({ id }) => id)
    const fault = this.#findFault()
    const silent = fault === 'cutOff' ? this.#deps.rules.silentPeers(peerWaitMs).length : 0
    // That peer counts as unsynced until this node has all its changes, and must not yield to it in the meantime.
    const leastSeverity = this.#clock.since(this.#incompleteMs) < catchUpMs ? faults.unsynced.severity : 0
    const groupSize = liveIds.length + 1 - silent
    return {
      id: node.id,
      dataRank: this.#dataRank(),
      severity: Math.max(fault ? faults[fault].severity : 0, leastSeverity),
      groupSize,
      highestId: liveIds.reduce((highest, id) => (id > highest ? id : highest), node.id),
      restoredWallMs: readRestoreTime(this.#deps.rules),
      fault,
      liveIds,
      isMinority: countUnreachable(node) + silent >= groupSize || node.lacksSeeds(),
    }
  }

  async tick(): Promise<void> {
    const { rules, now, isActivating, askBalancer } = this.#deps
    this.#change(() => {
      this.#clock.tick()
      const fault = rules.fault(now())
      this.#lacksWrites = fault === 'behind' || fault === 'incomplete'
      if (fault === 'incomplete') this.#incompleteMs = this.#clock.nowMs
    })
    this.#nextTick.resolve()
    this.#nextTick = Promise.withResolvers()
    if (!askBalancer || this.#isAsking || this.#isDraining) return
    // A returning member only becomes a peer once it has passed the `PeerGate`.
    const peers = rules.peers()
    const agrees = peers.length > 0 && peers.every(({ root }) => root === rules.root())
    if ((this.#hasSynced || agrees) && !isActivating() && !this.standing().isMinority)
      this.#cutOffMs = Number.NEGATIVE_INFINITY
    this.#isAsking = true
    const before = this.#yielding
    const fault = await this.#findBetterNode(askBalancer, before ? requestsWhileYielding : requestsWhileServing)
    this.#isAsking = false
    if (this.#yielding === before) this.#change(() => this.#setYielding(fault))
  }

  onEvent(event: ReplicaEvent): void {
    if (event.type === 'synced' && this.#yielding) this.#hasSynced = !this.standing().isMinority
  }

  /** A starting node yields until it reaches its seeds. If it starts among its peers, it has their flags. */
  onStarted(): void {
    const { isMinority, dataRank } = this.standing()
    if (isMinority || dataRank < dataRanks.established || this.isSuperseded()) return
    this.#cutOffMs = Number.NEGATIVE_INFINITY
    this.#setYielding(undefined)
  }

  /** Reports the node as not ready, so that load balancers use others. */
  drain(): void {
    this.#isDraining = true
  }

  async #findBetterNode(askBalancer: () => Promise<Claim | undefined>, length: number): Promise<Fault | undefined> {
    if (!this.#mustProbe()) return undefined
    this.#probedMs = this.#clock.nowMs
    const claims = await Promise.all(Array.from({ length }, askBalancer))
    if (claims.some((claim) => claim?.id)) this.#answeredMs = this.#clock.nowMs
    // This node may have recovered in the meantime, and another may already be relying on it.
    const own = this.standing()
    // A later restore comes first, so that an old node's answer cannot hide it.
    for (const claim of claims.sort((a, b) => (b?.restoredWallMs ?? 0) - (a?.restoredWallMs ?? 0))) {
      const reason = claim && findReasonToYield(own, claim)
      if (!claim || !reason) continue
      this.#isHostRewritten = claim.isHostRewritten
      return reason
    }
    return undefined
  }

  #mustProbe(): boolean {
    const { fault, isMinority, dataRank } = this.standing()
    if (fault || isMinority || dataRank < dataRanks.established || this.isSuperseded()) return true
    // A restored node never tells its root to a peer that it refuses.
    return (
      this.#deps.rules.peers().some(({ root }) => root === '') || this.#clock.since(this.#probedMs) >= healthyProbeMs
    )
  }

  /** Returns the most severe one. */
  #findFault(): Fault | undefined {
    const { rules, node, now, isClockTrusted } = this.#deps
    if (this.#areMostPeersSilent()) return 'cutOff'
    if (this.#clock.since(this.#cutOffMs) < catchUpMs) return 'catchingUp'
    const replicationFault = rules.fault(now())
    if (replicationFault) return replicationFault
    if (node().storageFailure() !== null) return 'failedDisk'
    if (!isClockTrusted()) return 'wrongClock'
    if (this.disk.isSlow()) return 'slowDisk'
    return this.#hasBrokenLink(brokenLinkMs) ? 'brokenLink' : undefined
  }

  /** The two ends cannot take turns, so the one with the higher address gives up its writes. */
  #hasBrokenLink(forMs: number): boolean {
    const node = this.#deps.node()
    const silent = this.#deps.rules.silentPeers(forMs).filter((address) => address < node.address)
    return (
      silent.length > 0 && node.members().some(({ address, state }) => state === 'alive' && silent.includes(address))
    )
  }

  #hasGivenNotice(): boolean {
    return this.#yielding !== undefined && this.#clock.nowMs >= this.#yielding.refusesFromMs
  }

  /** Writes notice silent peers several seconds before the membership protocol declares them dead. */
  #areMostPeersSilent(): boolean {
    const silent = this.#deps.rules.silentPeers(peerWaitMs).length
    if (silent === 0) return false
    const node = this.#deps.node()
    return countUnreachable(node) + silent > listLiveNodes(node).length + 1 - silent
  }

  #dataRank(): number {
    const { values, tombstones } = this.#deps.rules.size()
    if (values + tombstones === 0) return dataRanks.empty
    return this.#deps.startup.isUnconfirmed() ? dataRanks.unconfirmed : dataRanks.established
  }

  #setYielding(fault: Fault | undefined): void {
    const { logger, startup } = this.#deps
    const { nowMs } = this.#clock
    if (fault === 'cutOff') {
      this.#cutOffMs = nowMs
      this.#hasSynced = false
    }
    if (fault === this.#yielding?.fault) return
    const refusesFromMs = this.#yielding?.refusesFromMs ?? (startup.isStarting() ? nowMs : nowMs + noticeMs)
    this.#yielding = fault && { fault, refusesFromMs }
    if (!fault) logger.info('accepting requests of the load balancer again')
    else if (fault === 'cutOff') logger.warn('cut off from nodes that serve, rejecting requests of the load balancer')
    else logger.warn({ reason: faults[fault].reason }, 'leaving the load balancer to healthier nodes')
  }

  #change(change: () => void): void {
    const [wasStale, hadGivenNotice] = [this.isStale(), this.#hasGivenNotice()]
    change()
    if (this.isStale() && (!wasStale || this.#hasGivenNotice() !== hadGivenNotice))
      for (const listener of this.#listeners) listener()
  }
}
