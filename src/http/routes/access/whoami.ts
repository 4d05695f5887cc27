import { identifying } from '../../access/access.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'

/** Adds `GET /whoami`, which returns the permissions and the namespaces of the API key. */
export function whoAmIRoute(app: App, { catalog, keyed }: Pick<RouteServices, 'catalog' | 'keyed'>): void {
  app.route({
    method: 'GET',
    url: '/whoami',
    config: {
      access: identifying,
      operation: { tag: 'Keys', summary: 'Read the rights of the API key', responses: { 200: 'whoAmI' } },
    },
    handler(request) {
      const { id, name, role, environments, expiresAt } = request.caller ?? {
        id: 'anonymous',
        name: 'anonymous',
        role: 'admin',
      }
      const namespaces = request.view.namespaces ?? catalog.ruleset.namespaces()
      return { keyed, id, name, role, namespaces, environments, expiresAt }
    },
  })
}
