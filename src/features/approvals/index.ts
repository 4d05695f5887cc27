import type { Feature, NodeServices } from '../../node/feature.ts'
import type { Grants } from '../sign-in/grants.ts'
import { type Approvals, createApprovals } from './approvals.ts'
import { watchMerges } from './merge-watch.ts'
import { proposalRoutes } from './proposal-routes.ts'
import { proposeWrites } from './proposing.ts'
import { protectionRoutes } from './protection-routes.ts'

/** Requires someone else's approval for changes to protected environments. */
export function approvalsFeature({ catalog, now, logger, nodeId }: NodeServices, grants: Grants): Feature & Approvals {
  const approvals = createApprovals(catalog, grants, now)
  watchMerges(catalog, approvals.protections, logger, nodeId)
  return {
    ...approvals,
    beforeRoutes: (app, services) => proposeWrites(app, { ...services, ...approvals }),
    routes(app, services) {
      protectionRoutes(app, { ...services, ...approvals })
      proposalRoutes(app, { ...services, ...approvals })
    },
  }
}
