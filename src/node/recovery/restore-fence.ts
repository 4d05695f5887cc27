import type { Logger } from 'pino'
import type { Config } from '../../config/config.ts'
import type { Address, Collection, MemberView, NodeId } from '../../replica/ports.ts'
import { readRestoreMarker } from '../../replica/restore-marker.ts'
import type { Histories } from './histories.ts'

export interface RestoreFenceDeps {
  readonly config: Pick<Config, 'rejoin'>
  readonly rules: Pick<Collection, 'get'>
  readonly logger: Pick<Logger, 'error'>
}

/**
 * Keeps restored data out of a cluster that was never lost. Once it has met that cluster, it admits only nodes from the
 * same restore, because even an empty one may be the original's replacement.
 */
export class RestoreFence {
  readonly #deps: RestoreFenceDeps
  readonly #histories: Pick<Histories, 'ask' | 'own'>
  readonly #originals = new Map<NodeId, Address>()

  constructor(deps: RestoreFenceDeps, histories: Pick<Histories, 'ask' | 'own'>) {
    this.#deps = deps
    this.#histories = histories
  }

  async admits(member: MemberView): Promise<boolean> {
    const marker = readRestoreMarker(this.#deps.rules)
    if (!marker?.restoredWallMs || this.#deps.config.rejoin || marker.members.includes(member.id)) return true
    const peer = await this.#histories.ask(member)
    if (!peer) return false
    const { restoredWallMs, restoreOption } = this.#histories.own()
    // Nodes that share their settings each restore the backup when they start.
    if (peer.restoredWallMs === restoredWallMs || (restoreOption && peer.restoreOption === restoreOption)) {
      // Another node has merged the two sides.
      if (this.#originals.has(member.id)) this.#originals.clear()
      return true
    }
    const wasServing = peer.periods.some(([fromMs, untilMs]) => fromMs <= restoredWallMs && restoredWallMs <= untilMs)
    // Of two restored clusters, the later one decides.
    if (marker.isClone ? !peer.isEmpty : wasServing && peer.restoredWallMs < restoredWallMs) this.#refuse(member)
    return this.#originals.size === 0
  }

  isOriginal(id: NodeId): boolean {
    return this.#originals.has(id)
  }

  hints(): readonly string[] {
    return this.#originals.size > 0 ? [explain([...new Set(this.#originals.values())].join(', '))] : []
  }

  #refuse({ id, address }: MemberView): void {
    if (!this.isOriginal(id))
      this.#deps.logger.error({ member: address, reason: explain(address) }, 'cannot merge with a peer')
    this.#originals.set(id, address)
  }
}

function explain(addresses: string): string {
  return (
    `This node's data comes from a backup, and it has found the original cluster at ${addresses}. It exchanges no data with that cluster or with new nodes. ` +
    'If this is a drill, stop this node. After a failover, restart it once the old nodes are gone, or with --rejoin to merge both sides.'
  )
}
