import { evaluatingOfrep, readingUnleash } from '../../http/access/access.ts'
import { noteReport } from '../../http/compat/count-reported.ts'
import { allowBrowsers, handlePreflights } from '../../http/server/allow-browsers.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import { frontendPrefixes } from './app-routes.ts'
import { unleashClientRoutes } from './client-routes.ts'
import { readEnvironmentAsField, unleashFrontendRoutes } from './frontend-routes.ts'
import { unleashReportRoutes } from './report-routes.ts'

/** Adds the API for Unleash's SDKs at its original paths, so that users migrate by changing a URL. */
export async function unleashRoutes(app: App, deps: RouteServices): Promise<void> {
  await app.register(
    async (scope: App) => {
      unleashClientRoutes(scope, deps)
      unleashReportRoutes(scope, {
        ...deps,
        access: readingUnleash,
        onReport: (reported) => noteReport(deps, 'unleash', reported),
      })
    },
    { prefix: '/api/client' },
  )
  for (const prefix of frontendPrefixes) {
    await app.register(
      async (scope: App) => {
        const origins = deps.settings.corsOrigins ?? ['*']
        await handlePreflights(scope, origins)
        allowBrowsers(scope, origins)
        scope.addHook('onRequest', readEnvironmentAsField)
        unleashFrontendRoutes(scope, deps)
        for (const reports of ['/client', '/all/client'])
          await scope.register(async (below: App) => unleashReportRoutes(below, { ...deps, access: evaluatingOfrep }), {
            prefix: reports,
          })
      },
      { prefix },
    )
  }
}
