import type { Logger } from 'pino'
import type { Progress } from '../../base/errors.ts'
import { RunningClock } from '../../base/running-clock.ts'
import type { ReplicaEvent } from '../../replica/ports.ts'

/** How long a node with no peers waits for discovery: three announcements. */
const discoveryGraceMs = 1_000
/** How long a node with data waits for a sync before it serves anyway. */
const syncTimeoutMs = 10_000
/** How long an empty node waits for silent seeds. After that, it is ready but `isUnconfirmed`. */
export const seedTimeoutMs = 60_000
/** How long all peers must look empty, because the one that has flags may answer last. */
const agreementMs = 100
/** Delay before the log has the reason for waiting. */
const explainAfterMs = 10_000
/** Interval of the checks during startup. */
const lookEveryMs = 25

export interface StartupDeps {
  /** Known members, including dead ones. */
  readonly memberCount: () => number
  /** Last roots of live peers, '' if unknown. */
  readonly peerRoots: () => readonly string[]
  readonly root: () => string
  /** True if multicast is off and there are no seeds. */
  readonly seeksNobody: boolean
  /** True while the node cannot search for peers, because the machine has no network. */
  readonly awaitsNetwork: () => boolean
  /** True while a seed has not answered. */
  readonly awaitsSeeds: () => boolean
  /** True while any seed address is unresponsive. */
  readonly hasSilentSeed: () => boolean
  /** True if the operator starts a new mesh with this node. */
  readonly newMesh: boolean
  /** True if no flags were stored at the start. */
  readonly knowsNothing: boolean
  /** True while the node has no flags. */
  readonly isEmpty: () => boolean
  /** Resolves when the node evaluates with everything that it has received. Returns undefined if it already does. */
  readonly activation: () => Promise<void> | undefined
  /** The progress of the first synchronization, or null if none is running. */
  readonly joining: () => Progress | null
  /** The URL at which peers must reach this node. */
  readonly url: () => string
  /** Known connection problems. */
  readonly hints: () => readonly string[]
  readonly logger: Pick<Logger, 'warn'>
}

/**
 * Decides when a node has finished starting.
 *
 * A node with data is ready when it has synchronized with a peer or found none within `discoveryGraceMs`. Its peers
 * cannot delay it for more than `syncTimeoutMs`.
 *
 * A node without data is ready when it has synchronized with a peer, when all its peers are empty too, or after
 * `discoveryGraceMs` without any. A silent seed may have the flags, so the node then waits for `seedTimeoutMs` or for
 * the first write. This time starts over in another network, and does not pass without a network.
 */
export class Startup {
  readonly #deps: StartupDeps
  #ready = false
  #isSynced = false
  #hasData = false
  /** True if a peer has begun to send its flags. */
  #isReached = false
  #isActivating = false
  #hasChanged = false
  /** Set while the node prepares the first flags from a peer. It may have become ready when all nodes were empty. */
  #firstActivation: Promise<void> | undefined
  #callback = () => {}
  readonly #clock = new RunningClock(lookEveryMs)
  /** Since when the node has had no live peers in the same network, or only empty ones. */
  #aloneSinceMs: number | undefined
  #agreedSinceMs: number | undefined
  #url = ''
  #isUnconfirmed = false
  #awaitsLateSeed = false

  constructor(deps: StartupDeps) {
    this.#deps = deps
  }

  isStarting(): boolean {
    return this.#isJoiningLateSeed() || !this.#ready || this.#lacksFlags() || this.#firstActivation !== undefined
  }

  /** True if the node found no flags anywhere, but a silent seed may have them. It does not know that the mesh is new. */
  isUnconfirmed(): boolean {
    if (this.#isUnconfirmed && !this.#deps.hasSilentSeed()) {
      this.#isUnconfirmed = false
      this.#awaitsLateSeed = !this.#hasData
    }
    return this.#isUnconfirmed
  }

  /** True while an unconfirmed node has nothing to serve, and no peer has either. */
  awaitsFirstWrite(): boolean {
    return !this.#hasData && !this.#lacksFlags() && this.#deps.isEmpty() && this.isUnconfirmed()
  }

  /** Returns null if the node is ready, otherwise the reason. */
  reason(): string | null {
    if (!this.isStarting()) return null
    const progress = this.#deps.joining()
    if (progress !== null) return `receiving flags from a peer: ${progress.received} of ${progress.expected} records`
    if (this.#isSynced) return 'preparing the received flags'
    if (this.#isReached) return 'receiving flags from a peer: the transfer is slow or was interrupted'
    const causes = [...this.#deps.hints(), ...this.hints()]
    if (causes.length === 0 && this.isUnconfirmed())
      causes.push('a seed does not answer and may have the flags: start it, or pass --new-mesh')
    return `waiting for discovery: ${causes.join('; ') || 'peers may have newer flags than the stored ones'}`
  }

  /** If our own requests succeed but no flags arrive, the peers probably cannot reach us. */
  hints(): readonly string[] {
    const { hints, peerRoots, knowsNothing, url } = this.#deps
    const isLate =
      knowsNothing &&
      !this.#isUnconfirmed &&
      !this.#ready &&
      !this.#isSynced &&
      !this.#isReached &&
      this.#clock.nowMs >= explainAfterMs
    if (!isLate || peerRoots().length === 0 || hints().length > 0) return []
    return [`no flags received from peers: allow TCP from them to ${url()}`]
  }

  onEvent(event: ReplicaEvent): void {
    // A session between two empty nodes proves nothing: others may have flags.
    if (event.type === 'synced' && !this.#deps.isEmpty()) this.#isSynced = true
    if (event.type === 'changed' && this.#deps.knowsNothing && !this.#hasChanged) {
      this.#hasChanged = true
      if (!event.local)
        this.#firstActivation = this.#deps.activation()?.then(() => {
          this.#firstActivation = undefined
        })
    }
    const isFirstWrite = (event.type === 'written' || event.type === 'restored') && this.#isUnconfirmed
    this.#hasData ||= isFirstWrite
    if (this.#isSynced || isFirstWrite) this.#becomeWhenActive()
  }

  /** Calls back once when the node is ready, possibly immediately. */
  whenReady(callback: () => void): void {
    this.#callback = callback
    const look = () => {
      this.#isReached ||= this.#deps.joining() !== null
      const isWaitOver = this.#deps.knowsNothing ? this.#isReadyWithoutData() : this.#isReadyWithData()
      if (isWaitOver || this.#isSynced) this.#becomeWhenActive()
      if (this.#ready) clearInterval(timer)
      else if (this.#clock.nowMs === explainAfterMs) this.#deps.logger.warn({ reason: this.reason() }, 'not ready')
      this.#clock.tick()
    }
    const timer = setInterval(look, lookEveryMs).unref()
    look()
  }

  #isReadyWithData(): boolean {
    const { memberCount, peerRoots, root, seeksNobody } = this.#deps
    const waitedMs = this.#clock.nowMs
    const isAlone = memberCount() === 0 && (seeksNobody || waitedMs > discoveryGraceMs)
    return peerRoots().includes(root()) || isAlone || waitedMs > syncTimeoutMs
  }

  #isReadyWithoutData(): boolean {
    if (this.#isJoiningLateSeed()) return false
    const { memberCount, peerRoots, root, url, awaitsNetwork, awaitsSeeds, hasSilentSeed, isEmpty, newMesh, logger } =
      this.#deps
    const { nowMs } = this.#clock
    const roots = peerRoots()
    const known = roots.filter((one) => one !== '')
    const agrees = known.length > 0 && known.every((one) => one === root())
    const isAlone = roots.length === 0 && !awaitsNetwork()
    if (url() !== this.#url) this.#aloneSinceMs = undefined
    this.#url = url()
    this.#agreedSinceMs = agrees ? (this.#agreedSinceMs ?? nowMs) : undefined
    this.#aloneSinceMs = isAlone ? (this.#aloneSinceMs ?? nowMs) : undefined
    const waitedMs = nowMs - (this.#agreedSinceMs ?? this.#aloneSinceMs ?? nowMs)
    if (agrees && waitedMs >= agreementMs && (newMesh || !isEmpty() || !hasSilentSeed())) return true
    if (newMesh && roots.length === 0) return true
    if (waitedMs <= discoveryGraceMs) return false
    this.#isUnconfirmed = hasSilentSeed()
    if (!awaitsSeeds() && memberCount() === 0) return true
    if (waitedMs <= seedTimeoutMs) return false
    logger.warn({ waitedMs }, 'no peer found, ready without flags')
    return true
  }

  /** A silent seed has answered, and this node does not serve its flags yet. Agreeing with empty peers proves nothing. */
  #isJoiningLateSeed(): boolean {
    if (this.isUnconfirmed() || !this.#awaitsLateSeed) return false
    const { peerRoots, root, activation, joining, hasSilentSeed } = this.#deps
    const hasAll = this.#isSynced ? joining() === null : peerRoots().every((one) => one === root())
    if (!hasAll || activation()) return true
    this.#awaitsLateSeed = false
    this.#isUnconfirmed = !this.#isSynced && hasSilentSeed()
    return false
  }

  /** On a busy machine, discovery can take longer than `discoveryGraceMs`. Then only the peers have flags. */
  #lacksFlags(): boolean {
    const { isEmpty, peerRoots, root } = this.#deps
    this.#hasData ||= !isEmpty()
    return !this.#hasData && peerRoots().some((one) => one !== '' && one !== root())
  }

  /** A large change is prepared in the background before it takes effect. Later ones do not delay the node. */
  #becomeWhenActive(): void {
    if (this.#ready || this.#isActivating) return
    this.#isActivating = true
    const preparing = this.#deps.activation()
    if (preparing) void preparing.then(() => this.#become())
    else this.#become()
  }

  #become(): void {
    this.#ready = true
    this.#callback()
  }
}
