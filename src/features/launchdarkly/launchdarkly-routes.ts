import { evaluatingByKeyId, readingUnleash } from '../../http/access/access.ts'
import { addClientRoutes } from '../../http/evaluation/client-route.ts'
import { allowBrowsers, handlePreflights } from '../../http/server/allow-browsers.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import { clientRoute, corsMethods, launchDarklyAppRoutes } from './app-routes.ts'
import { type ClientPaths, clientStreamRoutes, clientTransferRoutes } from './client-routes.ts'
import { eventRoutes } from './event-routes.ts'
import { makeSdksRetry } from './retry.ts'
import { serverRoutes } from './server-routes.ts'

/** SDKs in browsers send the id of their key in the path, and SDKs in apps send the key in a header. */
const pathsOfClients: readonly ClientPaths[] = [
  { stream: '/eval/:id', ping: '/ping/:id' },
  { stream: '/meval', ping: '/mping' },
]
const eventsOfClients = [
  '/events/bulk/:id',
  '/events/diagnostic/:id',
  '/mobile',
  '/mobile/events',
  '/mobile/events/bulk',
  '/mobile/events/diagnostic',
]

/** Adds the API for LaunchDarkly's SDKs below `/ld`, so that users migrate by changing the base URI. */
export async function launchDarklyRoutes(app: App, deps: RouteServices): Promise<void> {
  await app.register(
    async (scope: App) => {
      makeSdksRetry(scope, deps.node)
      serverRoutes(scope, deps)
      eventRoutes(scope, ['/bulk', '/diagnostic'], readingUnleash, deps)
      scope.addHttpMethod('REPORT', { hasBody: true })
      await scope.register(async (clients: App) => {
        const origins = deps.settings.corsOrigins ?? ['*']
        await handlePreflights(clients, origins, corsMethods)
        allowBrowsers(clients, origins)
        addClientRoutes(clients, launchDarklyAppRoutes, deps)
        for (const paths of pathsOfClients) clientStreamRoutes(clients, paths, deps)
        clientTransferRoutes(clients, deps)
        eventRoutes(clients, eventsOfClients, evaluatingByKeyId, deps)
        // SDKs in browsers ask for clicks and page views to report. The node defines none.
        clients.route({
          ...clientRoute,
          method: 'GET',
          url: '/sdk/goals/:id',
          handler: (_request, reply) => reply.send([]),
        })
      })
    },
    { prefix: '/ld' },
  )
}
