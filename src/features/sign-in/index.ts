import { secrets } from '../../node/crypto.ts'
import type { Feature, NodeServices } from '../../node/feature.ts'
import { type AccessRights, createAccessRights } from './access-rights.ts'
import { createAuthenticator } from './authenticator.ts'
import { createPeople } from './create-people.ts'
import { grantRoutes } from './grant-routes.ts'
import { signInRoutes } from './routes.ts'

/** Lets people sign in with OpenID Connect, and CI jobs with their tokens. */
export function signInFeature({ catalog, config, logger }: NodeServices): Feature & AccessRights {
  const rights = createAccessRights(catalog, secrets.newId)
  const people = createPeople({ rights, settings: config, logger })
  return {
    ...rights,
    authenticator: people && createAuthenticator(people),
    routes(app, services) {
      grantRoutes(app, { ...services, rights })
      signInRoutes(app, people, services)
    },
  }
}
