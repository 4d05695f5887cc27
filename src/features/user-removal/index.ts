import type { Feature } from '../../node/feature.ts'
import type { ListProposals } from './routes.ts'
import { removalRoute } from './routes.ts'

/** Removes a user from all flags and segments, such as after a request to delete their data. */
export function userRemoval(listProposals: ListProposals): Feature {
  return { routes: (app, services) => removalRoute(app, services, listProposals) }
}
