import type { CatalogChange } from '../../catalog/ports.ts'
import { isAvailableToBrowsers } from '../../evaluation/model/available-to.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'

/**
 * The changed flags that browser keys could see neither before nor after, by namespace. Null if the node cannot tell.
 * Browsers then reload the whole ruleset, so that no message reveals a server-only flag.
 */
export type HiddenFlags = ReadonlyMap<string, ReadonlySet<string> | null>

/** Remembers which flags are for servers only. */
export class ServerFlags {
  readonly #ruleset: Pick<Ruleset, 'flag'>
  /** As `namespace|key`. Incomplete after a start and after large changes. */
  readonly #known = new Set<string>()

  constructor(ruleset: Pick<Ruleset, 'flag'>) {
    this.#ruleset = ruleset
  }

  findHidden({ namespaces, wasPrepared }: CatalogChange): HiddenFlags {
    return new Map(
      [...namespaces].map(([namespace, { flags }]) => [
        namespace,
        // Reading thousands of definitions here would block the event loop.
        wasPrepared ? null : this.#hiddenAmong(namespace, [...flags.keys()]),
      ]),
    )
  }

  #hiddenAmong(namespace: string, keys: readonly string[]): ReadonlySet<string> | null {
    const hidden = new Set<string>()
    let isClear = true
    for (const key of keys) {
      const name = `${namespace}|${key}`
      const wasKnown = this.#known.delete(name)
      const flag = this.#ruleset.flag(namespace, key)
      const isForServers = flag !== undefined && !isAvailableToBrowsers(flag)
      if (isForServers) this.#known.add(name)
      if (wasKnown ? isForServers || !flag : isForServers && flag?.createdAt === flag?.updatedAt) hidden.add(key)
      else if (isForServers) isClear = false
    }
    return isClear ? hidden : null
  }
}
