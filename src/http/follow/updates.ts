import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { missedFramesMax } from '../../base/limits.ts'
import { nodeTime } from '../../base/node-time.ts'
import { stampToWallMs } from '../../base/register.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { ChangedVersions } from '../../evaluation/ruleset/versions.ts'
import type { Freshness } from '../evaluation/freshness.ts'
import { listLiveNodes, listOtherNodes } from '../other-nodes.ts'
import type { MeshMember, NodeView } from '../ports.ts'
import type { RecentChanges } from '../stream/recent-changes.ts'
import type { Position } from './position.ts'
import { aheadMax, formatPosition, parsePosition } from './position.ts'

/** What a client follows: definitions, or the results for one user. */
export interface Content {
  /** A digest of the scope, the selection and the permissions. A position is valid only for its view. */
  readonly view: string
  /** Set if imported rules are rewritten. It is not part of `view`, which nodes of earlier releases must recognize. */
  readonly portable?: true | undefined
  /** Returns a digest of the current content, which is equal on all nodes. */
  version(): string
  /** Returns the changes after a root, or undefined if they are unknown. Without it, clients receive everything. */
  changesSince?(root: string): ChangedVersions | undefined
}

/** What a client lacks. Clients with the same position share this object until the next change. */
export interface Update {
  /** False if the client has the current content. */
  readonly isDue: boolean
  /** Undefined if the client needs everything. */
  readonly changes: (ChangedVersions & { readonly since: string }) | undefined
  /** The writes that the client has, and this node may lack. The client is stale, and keeps its newer flags. */
  readonly ahead: readonly string[]
  /** The position of the client afterwards. */
  readonly position: string
}

interface UpdatesDeps {
  readonly catalog: Pick<Catalog, 'activation' | 'log'>
  readonly node: Pick<NodeView, 'id' | 'lacksSeeds' | 'members'>
  readonly recent: RecentChanges
  readonly freshness: Pick<Freshness, 'awaitRoot'>
}

/** Time after a write from which the messages of its node certainly reflect it, despite slow links and clocks. */
const announcedMs = 10_000

/**
 * Decides what to send a client (docs/decisions/061). Invariant: a client is only moved back to an older state if no
 * mesh member has the newer one, such as after a backup is restored.
 */
export class Updates {
  readonly #deps: UpdatesDeps
  /** By position, which begins with its view. */
  readonly #shared = new BoundedCache<string, Update>(missedFramesMax)
  readonly #sharedPortable = new BoundedCache<string, Update>(missedFramesMax)
  #sharedRoot = ''

  constructor(deps: UpdatesDeps) {
    this.#deps = deps
  }

  /** Waits a moment if the client comes from a node whose last write is still on its way. */
  async catchUp(content: Content, position: string): Promise<void> {
    if (this.after(content, position).ahead.length > 0)
      await this.#deps.freshness.awaitRoot(parsePosition(position).root)
  }

  after(content: Content, position: string): Update {
    const root = this.#deps.recent.current()
    if (root !== this.#sharedRoot) for (const cache of [this.#shared, this.#sharedPortable]) cache.clear()
    this.#sharedRoot = root
    // Thousands of streams share the text of their position. Positions of other views all need the same update.
    const name = position.startsWith(content.view) ? position : `other than ${content.view}`
    const shared = content.portable ? this.#sharedPortable : this.#shared
    const known = shared.get(name)
    if (known) return known
    const update = this.#decide(content, parsePosition(position))
    // Results depend on the user, and the time ends the wait for a write.
    if (content.changesSince && update.ahead.length === 0) shared.set(name, update)
    return update
  }

  /** Returns the leading properties of a document with the current content. */
  buildHead(content: Content, ahead: readonly string[]): { readonly position: string; readonly ahead?: string } {
    const { catalog, recent } = this.#deps
    const state = { version: content.version(), root: recent.current(), newest: catalog.log.newestWrite() }
    return {
      position: formatPosition({ view: content.view, ...state, ahead, portable: content.portable }),
      ahead: ahead.at(-1),
    }
  }

  #decide(content: Content, from: Position): Update {
    const isOwn = from.view === content.view
    const isSame = from.version === content.version()
    const stamps = isSame || this.#deps.recent.knows(from.root) ? from.ahead : [...from.ahead, from.newest]
    const awaited = isOwn ? stamps.filter((stamp) => stamp !== '' && !this.#has(stamp) && !this.#isLost(stamp)) : []
    const ahead = [...new Set(awaited)].sort().slice(-aheadMax)
    const { position } = this.buildHead(content, ahead)
    const endsMix = from.ahead.length > 0 && ahead.length === 0
    if (!isOwn || endsMix || from.portable !== content.portable)
      return { isDue: true, changes: undefined, ahead, position }
    const changes = content.changesSince?.(from.root)
    const isDue = changes ? changes.flags.size + changes.segments.size > 0 : !isSame
    return { isDue, changes: changes && { ...changes, since: from.root }, ahead, position }
  }

  /** True if this node serves the write and those before it, which can arrive later. */
  #has(stamp: string): boolean {
    const { catalog, node, recent } = this.#deps
    if (stampToWallMs(stamp) < catalog.log.completeSinceMs()) return true
    const peers = listLiveNodes(node).filter(({ root }) => root !== '')
    const [lastHeard] = peers.sort((a, b) => (a.lastSeenMs ?? 0) - (b.lastSeenMs ?? 0))
    return catalog.log.hasWrite(stamp) && !catalog.activation() && (!lastHeard || recent.knows(lastHeard.root))
  }

  /** True if this node has everything that each member had after the write. */
  #isLost(stamp: string): boolean {
    const { catalog, node, recent } = this.#deps
    const sinceMs = nodeTime.wallMs() - stampToWallMs(stamp) - announcedMs
    const isKnown = ({ state, root, lastSeenMs }: MeshMember) =>
      state === 'alive' && lastSeenMs !== null && lastSeenMs < sinceMs && recent.knows(root)
    return !node.lacksSeeds() && !catalog.activation() && listOtherNodes(node).every(isKnown)
  }
}
