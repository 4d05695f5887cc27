import type { Scope } from '../connection/node-api.ts'
import type { Settings } from '../options.ts'
import type { SavedContent } from './cache-keeper.ts'

/**
 * Returns the ruleset that an earlier process saved. Throws if it was saved with different options. Like `CacheKeeper`,
 * this module has no imports.
 */
export function readCached(saved: SavedContent, { namespace, environment, only }: Settings): SavedContent {
  const { served, only: held, ...ruleset } = saved
  if (ruleset.namespace !== namespace || ruleset.environment !== environment)
    throw new Error(`it contains the environment ${ruleset.environment} of the namespace ${ruleset.namespace}`)
  if (JSON.stringify(held) !== JSON.stringify(only)) throw new Error('it contains another selection of flags')
  return { ...ruleset, ...(served as Partial<Scope>) }
}
