import type { Catalog } from '../catalog/ports.ts'
import { extractStamp } from '../evaluation/model/version-order.ts'

/** Flags whose last changes a node remembers, and changes of each. */
const flagsMax = 10_000
const changesOfEachMax = 16

interface Change {
  /** null for a deletion. */
  readonly version: string | null
  readonly atMs: number
}

/** Remembers when versions of flags became visible on this node, in monotonic time. */
export class FlagTimes {
  readonly stop: () => void
  readonly #changes = new Map<string, Change[]>()
  /** The time of the last change that is forgotten. */
  #forgottenMs = Number.NEGATIVE_INFINITY

  constructor(catalog: Pick<Catalog, 'onChange'>) {
    this.stop = catalog.onChange(({ namespaces, wasPrepared }) => {
      const atMs = performance.now()
      // Reading the versions of a large import would block the event loop.
      if (wasPrepared) this.#forget(atMs)
      else
        for (const [namespace, { flags }] of namespaces)
          for (const [key, version] of flags) this.#add(`${namespace}|${key}`, { version, atMs })
    })
  }

  /**
   * Returns a time since which this node has served the version or later ones. It is later than the actual time if the
   * node has forgotten it. The node must have the version.
   */
  servedSince(namespace: string, key: string, version: string): number {
    const changes = this.#changes.get(`${namespace}|${key}`) ?? []
    const stamp = extractStamp(version)
    const first = changes.find((one) => one.version === version || (one.version && extractStamp(one.version) > stamp))
    return (first ?? changes.at(-1))?.atMs ?? this.#forgottenMs
  }

  #add(name: string, change: Change): void {
    const changes = this.#changes.get(name) ?? []
    this.#changes.delete(name)
    this.#changes.set(name, [...changes, change].slice(-changesOfEachMax))
    if (this.#changes.size > flagsMax) this.#forget(change.atMs)
  }

  #forget(atMs: number): void {
    this.#changes.clear()
    this.#forgottenMs = atMs
  }
}
