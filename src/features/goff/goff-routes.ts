import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import { collectorRoute } from './collector-route.ts'
import { configurationRoute } from './configuration-route.ts'

/**
 * Adds the API for the OpenFeature providers of GO Feature Flag that evaluate in the application, at its original
 * paths. One provider ignores a path prefix.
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
