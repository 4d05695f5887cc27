import { Assignments } from './assignments.ts'
import { checksum } from './checksum.ts'
import type { Scope } from './connection/node-api.ts'
import type { Settings } from './options.ts'
import { type CacheDeps, CacheKeeper, type SavedContent } from './ruleset/cache-keeper.ts'
import { withStoredAssignments } from './with-stored-assignments.ts'

interface Storages {
  readonly assignments: Assignments | undefined
  readonly cache: CacheKeeper | undefined
  readonly withStoredAssignments: typeof withStoredAssignments
}

/**
 * Opens the application's storage, and passes whatever an earlier process saved to `use`. Clients only load this module
 * if a storage option is set.
 */
export async function openStorages(
  { cache, assignments, requestedScope, apiKey }: Settings,
  scope: Scope,
  {
    use,
    ...deps
  }: Omit<CacheDeps, 'cache' | 'owner' | 'dependsOnKey'> & {
    readonly use: (saved: SavedContent) => unknown
  },
): Promise<Storages> {
  const { namespace, environment } = requestedScope
  // The key selects whatever the options leave open.
  const owner = checksum(
    JSON.stringify([namespace ?? 'default', environment ?? 'default', namespace && environment ? null : apiKey]),
  )
  const dependsOnKey = !!apiKey && !(namespace && environment)
  const keeper = cache && new CacheKeeper({ ...deps, cache, owner, dependsOnKey })
  await keeper?.load(use)
  return {
    assignments: assignments && new Assignments(assignments, scope, deps.onFailure),
    cache: keeper,
    withStoredAssignments,
  }
}
