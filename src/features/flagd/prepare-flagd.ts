import { isProduction } from '../../base/production.ts'
import type { Catalog } from '../../catalog/ports.ts'
import { computeLimits, memoryBytes } from '../../http/transport/memory.ts'
import type { App } from '../../http/types.ts'
import { preparation } from './flagd-export.ts'

interface PrepareDeps {
  readonly catalog: Pick<Catalog, 'onChange' | 'ruleset'>
  readonly adminKey: string | undefined
}

/** Minimum milliseconds between two translations. */
const pauseMs = 1_000
/** The pause is this many times as long as the last translation, so that a series of changes costs little. */
const pauseFactor = 4
/** Maximum prepared environments. The node translates others for the first provider that asks. */
const scopesMax = 10
/** Changed flags from which the node prepares again. It translates fewer ones within the deadline of a provider. */
const changedMin = 100
/** Providers that receive different conditions. Those for Java and Node.js use the translation for Python. */
const userAgents = ['grpc-go', 'grpc-python']

/**
 * Warms the flagd translation cache at startup and after large changes. Providers only wait 500 ms for all flags, and
 * translating 10,000 for the first time takes longer. Returns a function that stops it.
 */
export function prepareFlagd(app: Pick<App, 'inject'>, { catalog, adminKey }: PrepareDeps): () => void {
  let timer: NodeJS.Timeout | undefined
  let isStopped = false
  let lastedMs = 0
  /** Since the last translation. */
  let changed = 0

  function schedule(): void {
    if (isStopped) return
    timer ??= setTimeout(
      async () => {
        timer = undefined
        changed = 0
        const startMs = performance.now()
        const isDone = await translateAll()
        lastedMs = performance.now() - startMs
        if (!isDone) schedule()
      },
      Math.max(pauseMs, pauseFactor * lastedMs),
    ).unref()
  }

  /** Returns false if the node is not ready. Ends early after the end, because the API is closed then. */
  async function translateAll(): Promise<boolean> {
    const key = adminKey === undefined ? {} : { 'x-api-key': adminKey }
    for (const scope of listScopes(catalog.ruleset)) {
      for (const userAgent of userAgents) {
        if (isStopped) return true
        const url = `/export?${new URLSearchParams({ format: 'flagd', ...scope })}`
        const { statusCode } = await app.inject({
          url,
          headers: { 'user-agent': `${userAgent} ${preparation}`, ...key },
        })
        if (statusCode >= 500) return false
      }
    }
    return true
  }

  const unsubscribe = catalog.onChange(({ namespaces }) => {
    changed += namespaces.values().reduce((sum, { flags }) => sum + flags.size, 0)
    if (changed >= changedMin) schedule()
  })
  schedule()
  return () => {
    isStopped = true
    unsubscribe()
    clearTimeout(timer)
  }
}

/** Returns the scopes to prepare, production first. They take at most half of the cache, because they can be unused. */
function listScopes(ruleset: PrepareDeps['catalog']['ruleset']) {
  const all = ruleset.namespaces().flatMap((namespace) => {
    const own = ruleset.others(namespace).environments.keys()
    return [...new Set(['default', ...own])].map((environment) => ({ namespace, environment }))
  })
  const rankEnvironment = (environment: string) => (isProduction(environment) ? 0 : environment === 'default' ? 1 : 2)
  let flagsLeft = computeLimits(memoryBytes()).translatedFlags / 2
  return all
    .sort((a, b) => rankEnvironment(a.environment) - rankEnvironment(b.environment))
    .slice(0, scopesMax)
    .filter(({ namespace }, index) => {
      flagsLeft -= ruleset.flags(namespace).length
      return flagsLeft >= 0 || index === 0
    })
}
