import { setTimeout as delay } from 'node:timers/promises'
import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import type { Catalog } from '../../catalog/ports.ts'
import { listMissingNodes, listOtherNodes } from '../other-nodes.ts'
import type { NodeView } from '../ports.ts'

/** Time for which an event waits for the peers. It usually saves each client a second load. */
const holdMs = 100
/** The last registers of a change that stand for it, and of all changes. Peers fetch larger amounts as a whole. */
const registersPerChange = 64
const registersMax = 256
/** Interval in which the node looks after peers that have missed a change. */
const recoveryMs = 500
/** A peer that has failed recently may still take traffic, so clients load again in this interval. */
const reloadEveryMs = 10_000
const recentFailureMs = 60_000

interface PeerProgressDeps {
  readonly catalog: Pick<Catalog, 'onChange' | 'onRegisters' | 'servingPeers'>
  readonly node: Pick<NodeView, 'id' | 'members'>
  /** Runs after each change of the public fields. */
  readonly onProgress: () => void
}

/**
 * Tracks when peers start serving this node's changes, because a client that is notified here may reload from any of
 * them. Peers are only asked on demand. See `ReloadEvents`.
 */
export class PeerProgress {
  /** The live peers serve what this node had at this monotonic time, unless they have failed. */
  servedMs = 0
  /** Counts the moments at which events that wait can go. */
  releases = 0
  /** Counts the moments after the failure of a peer at which all clients should load again. */
  recoveries = 0
  readonly #deps: PeerProgressDeps
  readonly #stopListening: readonly (() => void)[]
  readonly #unchecked = new BoundedCache<string, true>(registersMax)
  /** The addresses of the peers that have missed changes, and the registers of these. */
  readonly #failed = new Set<string>()
  readonly #missed = new BoundedCache<string, true>(registersMax)
  #changedMs = Number.NEGATIVE_INFINITY
  #isChecking = false
  #hold: (PromiseWithResolvers<void> & { readonly timer: NodeJS.Timeout }) | undefined

  constructor(deps: PeerProgressDeps) {
    this.#deps = deps
    this.#stopListening = [
      deps.catalog.onChange(({ namespaces }) => {
        if (namespaces.size > 0) this.#changedMs = performance.now()
      }),
      deps.catalog.onRegisters((registerKeys) => {
        for (const key of registerKeys.slice(-registersPerChange)) this.#unchecked.set(key, true)
      }),
    ]
  }

  /** True if the peers serve all changes. Otherwise, it asks them. */
  checkServed(): boolean {
    if (this.servedMs < this.#changedMs && !this.#isChecking) {
      if (listOtherNodes(this.#deps.node).length === 0) this.servedMs = performance.now()
      else void this.#askPeers()
    }
    return this.servedMs >= this.#changedMs
  }

  /** Resolves when the peers have responded, or after `holdMs`. */
  nextRelease(): Promise<void> {
    this.#hold ??= { ...Promise.withResolvers<void>(), timer: setTimeout(() => this.#release(), holdMs) }
    return this.#hold.promise
  }

  stop(): void {
    for (const stop of this.#stopListening) stop()
    this.#failed.clear()
  }

  async #askPeers(): Promise<void> {
    this.#isChecking = true
    // The catalog reports the registers of a change after the change itself.
    await Promise.resolve()
    const startedMs = performance.now()
    const registerKeys = [...this.#unchecked.keys()]
    this.#unchecked.clear()
    const lacking = await this.#deps.catalog.servingPeers.awaitRegisters(registerKeys)
    const dead = listMissingNodes(this.#deps.node)
    this.#noteFailed([...lacking, ...dead.map(({ address }) => address)], registerKeys)
    this.servedMs = startedMs
    this.#isChecking = false
    this.#release()
  }

  #release(): void {
    clearTimeout(this.#hold?.timer)
    this.#hold?.resolve()
    this.#hold = undefined
    this.releases++
    this.#deps.onProgress()
  }

  #noteFailed(addresses: readonly string[], registerKeys: readonly string[]): void {
    if (addresses.length === 0) return
    const isWatching = this.#failed.size > 0
    for (const address of addresses) this.#failed.add(address)
    for (const key of registerKeys) this.#missed.set(key, true)
    if (!isWatching) void this.#watchFailed()
  }

  async #watchFailed(): Promise<void> {
    const { catalog, node, onProgress } = this.#deps
    let reloadedMs = performance.now()
    while (this.#failed.size > 0) {
      await delay(recoveryMs, undefined, { ref: false })
      const watched = [...this.#failed]
      const isAnyLive = listOtherNodes(node).some(({ address, state }) => state !== 'dead' && this.#failed.has(address))
      const lacking = isAnyLive ? await catalog.servingPeers.awaitRegisters([...this.#missed.keys()]) : []
      const behind = listOtherNodes(node).filter(({ address, state }) => state === 'dead' || lacking.includes(address))
      const recovered = watched.filter((address) => !behind.some((member) => member.address === address))
      const mayServe = behind.some(({ state, stateMs }) => state !== 'dead' || (stateMs ?? 0) < recentFailureMs)
      for (const address of recovered) this.#failed.delete(address)
      if (recovered.length === 0 && !(mayServe && performance.now() - reloadedMs >= reloadEveryMs)) continue
      reloadedMs = performance.now()
      this.recoveries++
      onProgress()
    }
    this.#missed.clear()
  }
}
