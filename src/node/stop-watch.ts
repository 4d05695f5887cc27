import { forEachYielding, yieldEvery } from '../base/pauses/yield-every.ts'
import { resourceKey } from '../base/register-keys.ts'
import { staggerMs } from '../base/stagger-ms.ts'
import type { CatalogCore } from '../catalog/catalog.ts'
import { findRenameTarget } from '../evaluation/model/former-key.ts'
import type { NodeServices } from './feature.ts'

/** Each node gives the one before it this long to act. The first waits for the rest of the write. */
const staggerStepMs = 1_000
/** The first node's delay after a switch-off has raced a rename. The new key stays on until the stop moves there. */
const urgentDelayMs = 50
/** How often to scan all flags, to retry failed writes and clean up stops on deleted flags. */
const searchEveryMs = 600_000

export interface StopWatch {
  /** Checks all flags. Call it after they are compiled, because it reads their definitions. */
  search(): void
  stop(): void
}

export interface StopWatchDeps extends Pick<NodeServices, 'logger' | 'rank'> {
  readonly catalog: Pick<CatalogCore, 'onChange' | 'ruleset' | 'stopSettler'>
  readonly nodeName: string
}

/** Settles the stops and former keys of flags after changes. Usually only one node does it. */
export function watchStops({ catalog, logger, rank, nodeName }: StopWatchDeps): StopWatch {
  const { stopSettler } = catalog
  const actor = { id: 'stop', name: 'stop', from: nodeName }
  const timers = new Map<string, NodeJS.Timeout>()
  /** By the result of `resourceKey` for the new key. */
  const formerKeys = new Map<string, Set<string>>()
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
    const { ruleset } = catalog
    const isUrgent =
      findRenameTarget(ruleset.flag(namespace, key)) !== undefined && ruleset.stops(namespace, key).length > 0
    timers.set(
      id,
      setTimeout(
        settle,
        isUrgent ? urgentDelayMs + staggerMs(rank(), staggerStepMs) : staggerMs(rank() + 1, staggerStepMs),
      ).unref(),
    )
  }

  /** Checks a changed flag and its former keys. */
  function take(namespace: string, key: string): void {
    const to = findRenameTarget(catalog.ruleset.flag(namespace, key))
    if (to !== undefined) formerKeys.getOrInsertComputed(resourceKey('flag', namespace, to), () => new Set()).add(key)
    check(namespace, key)
    for (const former of formerKeys.get(resourceKey('flag', namespace, key)) ?? []) check(namespace, former)
  }

  function* searchAll(): Generator<undefined, void> {
    const { ruleset } = catalog
    for (const namespace of ruleset.namespaces()) {
      for (const { key } of ruleset.flags(namespace)) {
        take(namespace, key)
        yield
      }
    }
    for (const { namespace, key } of ruleset.allStops()) {
      if (!ruleset.flag(namespace, key)) take(namespace, key)
      yield
    }
  }

  const logFailure = (error: unknown) => logger.error({ err: error }, 'failed to check the stops of flags')
  const search = () => void yieldEvery(searchAll()).catch(logFailure)
  const searches = setInterval(search, searchEveryMs).unref()
  const unsubscribe = catalog.onChange(({ namespaces }) => {
    for (const [namespace, { flags }] of namespaces)
      forEachYielding(flags.keys(), (key) => take(namespace, key)).catch(logFailure)
  })

  return {
    search,
    stop() {
      isEnded = true
      unsubscribe()
      clearInterval(searches)
      for (const timer of timers.values()) clearTimeout(timer)
    },
  }
}
