import type { Logger } from 'pino'
import type { ApiKey } from '../catalog/access/api-keys.ts'
import type { Catalog } from '../catalog/ports.ts'
import type { KeyUses } from '../counters/key-uses.ts'

const dayMs = 86_400_000
/** How long before and after a key's expiration the node warns. */
const warnMs = 7 * dayMs
/** Shorter-lived keys are meant for one-off tasks, so their expiration is no surprise. */
const lifeMsMin = 2 * warnMs

export interface KeyWatchDeps {
  readonly catalog: { readonly keys: Pick<Catalog['keys'], 'list'> }
  readonly keyUses: Pick<KeyUses, 'lastUsedMs'>
  readonly now: () => { readonly wallMs: number }
  readonly logger: Logger
}

/** Warns about expiring API keys that are still in use, since their clients will be locked out. */
export function watchKeys({ catalog, keyUses, now, logger }: KeyWatchDeps) {
  function ending(): ApiKey[] {
    const { wallMs } = now()
    return catalog.keys.list().filter(({ id, role, createdAt, expiresAt }) => {
      const endMs = Date.parse(expiresAt ?? '')
      const isNear = Math.abs(endMs - wallMs) < warnMs && endMs - Date.parse(createdAt) >= lifeMsMin
      // An alert can be the first one.
      const isUsed = role === 'alert' || (keyUses.lastUsedMs(id, wallMs) ?? 0) > Math.min(endMs, wallMs) - dayMs
      return isNear && isUsed
    })
  }

  function warn(): void {
    for (const { id, name, expiresAt } of ending())
      logger.warn({ key: id, keyName: name, expiresAt }, 'an API key in use expires')
  }
  const timer = setInterval(warn, dayMs).unref()

  return {
    warn,
    /** Leaves out the key's name, because anyone who can read the cluster status sees this. */
    hints: (): string[] =>
      ending().map(({ expiresAt }) => {
        const action = 'replace it, see flags-mesh keys list'
        return Date.parse(expiresAt ?? '') > now().wallMs
          ? `an API key in use expires at ${expiresAt}: ${action}`
          : `clients used an API key until it expired at ${expiresAt}: ${action}`
      }),
    stop: () => clearInterval(timer),
  }
}
