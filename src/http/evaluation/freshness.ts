import type { FastifyReply, FastifyRequest } from 'fastify'
import { FlagsError } from '../../base/errors.ts'
import type { Permissions } from '../../catalog/audit-log/permissions.ts'
import type { Catalog } from '../../catalog/ports.ts'
import { hasVersion } from '../../catalog/visibility/known-version.ts'
import { isAvailableToBrowsers } from '../../evaluation/model/available-to.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { resolveScope } from '../access/scope.ts'
import type { Query } from '../query.ts'
import type { RecentChanges } from '../stream/recent-changes.ts'
import type { App } from '../types.ts'

/** How long to wait for peers to deliver a newer version. */
const catchUpMs = 100
/** Maximum flags in one `Flags-Min-Version`. */
const minVersionsMax = 100

export interface FreshnessDeps {
  readonly catalog: Catalog
  readonly recent: RecentChanges
  /** Requests missing records from the peers soon. */
  readonly requestSync: () => void
}

/** Waits for versions that a client has already seen on another node. */
export interface Freshness {
  /** Resolves to true once `root` is or was in force here, or to false after the time limit. */
  awaitRoot(root: string): Promise<boolean>
  /**
   * Resolves to true once this node has every version, or to false on timeout. `versions` is keyed by flag or segment.
   * Anything that the key cannot see is treated as never arriving.
   */
  awaitVersions(namespace: string, versions: ReadonlyMap<string, string>, permissions: Permissions): Promise<boolean>
}

export function createFreshness({ catalog, recent, requestSync }: FreshnessDeps): Freshness {
  function until(holds: () => boolean): Promise<boolean> {
    if (holds()) return Promise.resolve(true)
    return new Promise((resolve) => {
      const settle = (result: boolean) => {
        clearTimeout(timer)
        stop()
        resolve(result)
      }
      const timer = setTimeout(() => settle(holds()), catchUpMs)
      const stop = catalog.onChange(() => {
        if (holds()) settle(true)
      })
      requestSync()
    })
  }

  return {
    awaitRoot: (root) => until(() => recent.knows(root)),
    awaitVersions: (namespace, versions, permissions) =>
      until(() => {
        for (const [key, version] of versions)
          if (
            !isVisible(permissions, catalog.flags.get(namespace, key)) ||
            !hasVersion(catalog, namespace, key, version)
          )
            return false
        return true
      }),
  }
}

/** To a browser key, server-only flags must look as if they did not exist. */
function isVisible(permissions: Permissions, flag: Flag | undefined): boolean {
  return permissions.userIds || (flag !== undefined && isAvailableToBrowsers(flag))
}

/**
 * Supports `Flags-Min-Version: KEY=VERSION, …` on reads, evaluations and writes, so that clients see their own writes
 * on every node. If the version does not arrive in time, the response has the header `Flags-Stale: true`.
 */
export function honorMinVersion(app: App, freshness: Freshness): void {
  app.addHook('onRoute', (route) => {
    const role = route.config?.access?.role
    if (role !== 'read' && role !== 'evaluate' && role !== 'write') return
    route.preHandler = [route.preHandler ?? []].flat()
    route.preHandler.push((request, reply, done) => {
      if (request.headers['flags-min-version'] === undefined) done()
      else freshen(freshness, request, reply).then(() => done(), done)
    })
  })
}

/**
 * Adds `Flags-Stale: true` to evaluations while the node may be isolated. They are correct for the ruleset that it has.
 */
export function markStaleResponses(app: App, isStale: () => boolean): void {
  app.addHook('onRoute', (route) => {
    if (route.config?.access?.role !== 'evaluate') return
    route.preHandler = [route.preHandler ?? []].flat()
    route.preHandler.push((_request, reply, done) => {
      if (isStale()) reply.header('flags-stale', 'true')
      done()
    })
  })
}

/** Waits for the versions in `Flags-Min-Version`. Throws MALFORMED. */
async function freshen(freshness: Freshness, request: FastifyRequest, reply: FastifyReply): Promise<void> {
  const versions = minVersions(String(request.headers['flags-min-version']))
  const { permissions, headers } = request
  const readsHeaders = request.routeOptions.config.access?.namespace === 'header'
  const { namespace } = resolveScope(request.query as Query, { headers: readsHeaders ? headers : undefined })
  // The guard does not check the namespace of routes that use none. The response would reveal which flags exist there.
  if (permissions.namespaces && !permissions.namespaces.includes(namespace)) return
  const fresh = await freshness.awaitVersions(namespace, versions, permissions)
  if (!fresh) reply.header('flags-stale', 'true')
}

function minVersions(header: string): ReadonlyMap<string, string> {
  const versions = new Map<string, string>()
  for (const pair of header.split(',')) {
    const [, key, version] = /^\s*([^=\s]+)=([0-9a-f]+)\s*$/.exec(pair) ?? []
    if (key === undefined || version === undefined || versions.size === minVersionsMax) {
      const message = `Flags-Min-Version takes up to ${minVersionsMax} pairs KEY=VERSION, with commas between them.`
      throw new FlagsError('MALFORMED', message)
    }
    versions.set(key, version)
  }
  return versions
}
