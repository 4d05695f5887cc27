import type { Logger } from 'pino'
import { countUnreachable, liveNodes } from '../../http/other-nodes.ts'
import type { NodeView } from '../../http/ports.ts'
import type { ReplicaEvent } from '../../replica/ports.ts'

const checkEveryMs = 500
/** Requests per check. The balancer can pass each to this node, so more must fail before the node serves again. */
const requestsWhileServing = 2
const requestsWhileCutOff = 10
/** Time after which a node that has its peers back serves, although they do not synchronize. */
const catchUpMs = 10_000

export interface CutOffWatchDeps {
  /** The live nodes including this one, if at least as many are out of its reach. Otherwise undefined. */
  readonly minoritySize: () => number | undefined
  /** Resolves with the number of nodes that serve without this one. See `askBalancer`. */
  readonly askBalancer: () => Promise<number>
  /** True if all live peers have the flags of this node. */
  readonly agreesWithPeers: () => boolean
  /** True while the node prepares a large change. */
  readonly isActivating: () => boolean
  readonly logger: Pick<Logger, 'info' | 'warn'>
}

/**
 * Notices that this node is cut off while others serve. A node cannot tell a partition from the death of its peers, but
 * the load balancer can. A node gives way only to a larger group, so the largest group and the last node always serve.
 */
export class CutOffWatch {
  readonly #deps: CutOffWatchDeps
  readonly #listeners: (() => void)[] = []
  #isCutOff = false
  /** The last time at which a larger group served. */
  #outnumberedMs = 0
  #hasSynced = false
  #timer: NodeJS.Timeout | undefined
  #isStopped = false

  constructor(deps: CutOffWatchDeps) {
    this.#deps = deps
  }

  get isCutOff(): boolean {
    return this.#isCutOff
  }

  onCutOff(listener: () => void): void {
    this.#listeners.push(listener)
  }

  async start(): Promise<void> {
    const isCutOff = await this.#check()
    if (this.#isStopped) return
    this.#timer = setTimeout(() => this.start(), checkEveryMs).unref()
    this.#set(isCutOff)
  }

  stop(): void {
    this.#isStopped = true
    clearTimeout(this.#timer)
  }

  onEvent(event: ReplicaEvent): void {
    if (event.type === 'synced' && this.#isCutOff) this.#hasSynced = this.#deps.minoritySize() === undefined
  }

  /** A starting node is cut off until it reaches its seeds. If it becomes ready among its peers, it has their flags. */
  onReady(): void {
    if (this.#deps.minoritySize() === undefined) this.#set(false)
  }

  #set(isCutOff: boolean): void {
    if (isCutOff === this.#isCutOff) return
    this.#isCutOff = isCutOff
    if (isCutOff) {
      this.#deps.logger.warn('cut off from nodes that serve, rejecting requests of the load balancer')
      for (const listener of this.#listeners) listener()
    } else this.#deps.logger.info('accepting requests of the load balancer again')
  }

  async #check(): Promise<boolean> {
    const { minoritySize, agreesWithPeers, isActivating } = this.#deps
    const size = minoritySize()
    if (size !== undefined && (await this.#findLargerGroup(size)) && minoritySize() !== undefined) {
      this.#outnumberedMs = performance.now()
      this.#hasSynced = false
      return true
    }
    if (!this.#isCutOff || minoritySize() !== undefined) return false
    const hasCaughtUp = (this.#hasSynced || agreesWithPeers()) && !isActivating()
    return !hasCaughtUp && performance.now() - this.#outnumberedMs < catchUpMs
  }

  async #findLargerGroup(size: number): Promise<boolean> {
    const length = this.#isCutOff ? requestsWhileCutOff : requestsWhileServing
    const sizes = await Promise.all(Array.from({ length }, this.#deps.askBalancer))
    return Math.max(...sizes) > size
  }
}

/** See `CutOffWatchDeps`. A node that has never reached its seeds does not know the size of its mesh. */
export function minoritySizeOf(node: Pick<NodeView, 'id' | 'members' | 'lacksSeeds'>): number | undefined {
  const size = 1 + liveNodes(node).length
  return countUnreachable(node) >= size || node.lacksSeeds() ? size : undefined
}
