import { changesRememberedMax } from '../../base/limits.ts'
import type { Catalog, CatalogChange } from '../../catalog/ports.ts'
import { isAvailableToBrowsers } from '../../evaluation/model/available-to.ts'
import { findSegmentsInUse } from '../../evaluation/model/dependents.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { ChangedVersions, Versions } from '../../evaluation/ruleset/versions.ts'
import { type HiddenFlags, ServerFlags } from './server-flags.ts'

/** The latest ruleset changes, keyed by the root hash that each produced. */
export interface RecentChanges {
  /**
   * Returns the root after the latest ruleset change. The current root can differ, because API keys and the audit log
   * also change it.
   */
  newest(): string
  /**
   * Identifies the current answers of the node by the current root and the latest scheduled change since. Equal on all
   * nodes.
   */
  current(): string
  /** True if `root` is in force or was recently. */
  knows(root: string): boolean
  /**
   * Returns all changes in the namespace after `root`, or undefined if the node no longer remembers them. For browser
   * keys, it omits flags for servers only, and segments that no other flag uses.
   */
  since(root: string, namespace: string, forPage?: boolean): ChangedVersions | undefined
  stop(): void
}

interface ChangingCatalog extends Pick<Catalog, 'root' | 'onChange'> {
  readonly ruleset: Pick<Ruleset, 'flag' | 'flags' | 'segments'>
}

interface RememberedChange extends CatalogChange {
  readonly hidden: HiddenFlags
}

export function trackRecentChanges(catalog: ChangingCatalog): RecentChanges {
  const serverFlags = new ServerFlags(catalog.ruleset)
  let base = catalog.root()
  let changes: RememberedChange[] = []
  const stop = catalog.onChange((change) => {
    changes.push({ ...change, root: identifyChange(change), hidden: serverFlags.findHidden(change) })
    if (changes.length < 2 * changesRememberedMax) return
    base = changes[changesRememberedMax - 1]?.root ?? base
    changes = changes.slice(changesRememberedMax)
  })

  /** Returns the index of the first change after `root`, or -1 if it is unknown. */
  function indexAfter(root: string): number {
    const last = changes.findLastIndex((change) => change.root === root)
    if (last >= 0) return last + 1
    // If a root is still in force, only scheduled changes have followed.
    if (root === catalog.root()) return changes.findLastIndex((change) => !change.root.startsWith(`${root}.`)) + 1
    return root === base ? 0 : -1
  }

  function segmentsForPages(namespace: string, changed: Versions): Versions {
    if (changed.size === 0) return changed
    const { ruleset } = catalog
    const users = { flags: () => ruleset.flags(namespace).filter(isAvailableToBrowsers), segments: ruleset.segments }
    const used = findSegmentsInUse(users, namespace)
    return new Map([...changed].filter(([key]) => used.has(key)))
  }

  return {
    newest: () => changes.at(-1)?.root ?? base,
    current() {
      const root = catalog.root()
      const last = changes.at(-1)
      return last?.elapsed && last.root.startsWith(root) ? last.root : root
    },
    knows: (root) => indexAfter(root) >= 0,
    since(root, namespace, forPage = false) {
      const index = indexAfter(root)
      if (index < 0) return undefined
      const flags = new Map<string, string | null>()
      const segments = new Map<string, string | null>()
      for (let i = index; i < changes.length; i++) {
        const { namespaces, hidden } = changes[i] as RememberedChange
        const change = namespaces.get(namespace)
        const unseen = forPage ? hidden.get(namespace) : undefined
        if (unseen === null) return undefined
        for (const [key, version] of change?.flags ?? []) if (!unseen?.has(key)) flags.set(key, version)
        for (const [key, version] of change?.segments ?? []) segments.set(key, version)
      }
      return { flags, segments: forPage ? segmentsForPages(namespace, segments) : segments }
    },
    stop,
  }
}

/** Adds the time to the root of a scheduled change, which does not change the root itself. */
function identifyChange({ root, elapsed }: CatalogChange): string {
  const last = elapsed?.at(-1)
  return last ? `${root}.${last.atMs.toString(36)}` : root
}
