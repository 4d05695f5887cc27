import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import { collectorRoute } from './collector-route.ts'
import { configurationRoute } from './configuration-route.ts'

/**
 * Adds the API for GO Feature Flag's in-process OpenFeature providers. It keeps the original paths, because one
 * provider ignores a path prefix.
 */
export async function goffRoutes(
  app: App,
  deps: Pick<
    RouteServices,
    | 'catalog'
    | 'documents'
    | 'events'
    | 'keyUses'
    | 'logger'
    | 'meter'
    | 'node'
    | 'outcomes'
    | 'sdkUses'
    | 'translations'
  >,
): Promise<void> {
  await app.register(
    async (scope: App) => {
      configurationRoute(scope, deps)
      collectorRoute(scope, deps)
    },
    { prefix: '/v1' },
  )
}
