import type { MemberEvent, MemberView, NodeId } from '../../replica/ports.ts'
import type { MeshLogger } from '../transport/logger.ts'

/** A node that restarts on another port appears twice until its peers notice that the old process is gone. */
const sureAfterMs = 15_000
/** Identities that were already reported. */
const reportedMax = 1_000

export interface IdentityWatchDeps {
  /** Includes this node. */
  readonly liveMembers: () => readonly MemberView[]
  readonly logger: MeshLogger
}

/**
 * Warns if two live nodes have the same id, because one started on a copy of the other's data directory while the
 * original did not answer. Their stamps do not collide, but receipts and the audit log cannot distinguish them.
 */
export class IdentityWatch {
  readonly #deps: IdentityWatchDeps
  readonly #reported = new Set<NodeId>()
  readonly #timers = new Set<NodeJS.Timeout>()

  constructor(deps: IdentityWatchDeps) {
    this.#deps = deps
  }

  onMember({ type, id }: MemberEvent): void {
    if (type !== 'up' || this.#reported.has(id) || this.#findMembersById(id).length < 2) return
    const timer = setTimeout(() => {
      this.#timers.delete(timer)
      this.#report(id)
    }, sureAfterMs)
    this.#timers.add(timer.unref())
  }

  hints(): readonly string[] {
    return [...this.#reported].flatMap((id) => {
      const addresses = this.#findMembersById(id).map(({ address }) => address)
      if (addresses.length < 2) return []
      return `the nodes at ${addresses.join(' and ')} have the same ID, so --wait can overlook one: restart one of them to give it a new ID`
    })
  }

  stop(): void {
    for (const timer of this.#timers) clearTimeout(timer)
    this.#timers.clear()
  }

  #report(id: NodeId): void {
    const bearers = this.#findMembersById(id)
    if (bearers.length < 2 || this.#reported.has(id) || this.#reported.size >= reportedMax) return
    this.#reported.add(id)
    const nodes = bearers.map(({ address, url }) => `${url} (mesh address ${address})`)
    this.#deps.logger.warn({ node: id, nodes }, 'several nodes have the same id')
  }

  #findMembersById(id: NodeId): MemberView[] {
    return this.#deps.liveMembers().filter((member) => member.id === id)
  }
}
