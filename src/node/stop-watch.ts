import { resourceKey } from '../base/register-keys.ts'
import type { CatalogCore } from '../catalog/catalog.ts'
import { forEachYielding } from '../http/transport/yield-every.ts'
import type { NodeServices } from './feature.ts'

/** Milliseconds that each node leaves to the one before it, and the first one to the rest of a write. */
const turnMs = 1_000
/** Later nodes wait no longer, because all nodes before them can be of an earlier release. */
const turnsMax = 10
/** Interval of the search in all flags, which repeats failed writes and finds the stops of deleted flags. */
const searchEveryMs = 600_000

export interface StopWatchDeps extends Pick<NodeServices, 'logger' | 'rank'> {
  readonly catalog: Pick<CatalogCore, 'onChange' | 'ruleset' | 'stopSettler'>
  readonly nodeName: string
}

/** Settles the stops of flags after merges. Usually only one node does it. Returns a function that ends this. */
export function watchStops({ catalog, logger, rank, nodeName }: StopWatchDeps): () => void {
  const { stopSettler } = catalog
  const actor = { id: 'stop', name: 'stop', from: nodeName }
  const timers = new Map<string, NodeJS.Timeout>()
  let isEnded = false

  function check(namespace: string, key: string): void {
    const id = resourceKey('flag', namespace, key)
    if (isEnded || timers.has(id) || !stopSettler.isDue(namespace, key)) return
    const settle = () => {
      timers.delete(id)
      stopSettler
        .settle(namespace, key, actor)
        .catch((error) => logger.warn({ err: error, namespace, flag: key }, 'failed to store the effect of a stop'))
    }
    timers.set(id, setTimeout(settle, turnMs * Math.min(rank() + 1, turnsMax)).unref())
  }

  const search = () => void forEachYielding(catalog.ruleset.allStops(), ({ namespace, key }) => check(namespace, key))
  const searches = setInterval(search, searchEveryMs).unref()
  search()
  const unsubscribe = catalog.onChange(({ namespaces }) => {
    for (const [namespace, { flags }] of namespaces) for (const key of flags.keys()) check(namespace, key)
  })

  return () => {
    isEnded = true
    unsubscribe()
    clearInterval(searches)
    for (const timer of timers.values()) clearTimeout(timer)
  }
}
