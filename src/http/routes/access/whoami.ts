import { uniteNames } from '../../../base/confinement.ts'
import { identifying } from '../../access/access.ts'
import type { Caller } from '../../access/authenticator.ts'
import { findImpliedName } from '../../access/scope.ts'
import { hasRole } from '../../access/select-grants.ts'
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
      const caller: Caller = request.caller ?? { id: 'anonymous', name: 'anonymous', role: 'admin' }
      const { id, name, role, expiresAt, grants } = caller
      const all = grants ?? [caller]
      const readable = all.filter((grant) => grant.role === role || hasRole(grant, 'read'))
      const namespaces = [caller, ...readable].flatMap((grant) => grant.namespaces ?? catalog.ruleset.namespaces())
      // Clients conclude from this where a write can take effect.
      const writable = all.filter((grant) => grant.role === role || hasRole(grant, 'write'))
      const environments = uniteNames(writable.map((grant) => grant.environments))
      const impliedNamespace = findImpliedName(caller.namespaces)
      return {
        keyed,
        id,
        name,
        role,
        impliedNamespace,
        namespaces: [...new Set(namespaces)],
        environments,
        expiresAt,
        grants,
      }
    },
  })
}
