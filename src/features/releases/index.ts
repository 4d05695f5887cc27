import type { Feature, NodeServices } from '../../node/feature.ts'
import type { Experiments } from '../experiments/index.ts'
import { automateRollouts } from './automation.ts'
import { watchGuardedServices } from './guarded-services.ts'
import { addGuardMetric } from './metrics.ts'
import { endedWarnings } from './model/ended-warnings.ts'
import { WaitingReleases } from './model/waiting-releases.ts'
import { allGuardsRoute, eventsRoute, guardsRoute } from './routes.ts'

export interface Releases extends Feature {
  readonly waiting: Pick<WaitingReleases, 'list'>
  /** Checks all rollouts once. `start` repeats this. */
  checkRollouts(): Promise<void>
}

/** Acts on measured outcomes: releases take their steps, guards stop them, and bandits move weights. */
export function releasesFeature(node: NodeServices, { outcomes, comparisons }: Experiments): Releases {
  const { ruleset, policies } = node.catalog
  // No approval lifts a freeze.
  const isFrozen = (namespace: string, name: string) =>
    policies
      .restrictions(namespace)
      .some(({ environment, approvals }) => environment === name && approvals === undefined)
  const { listServices, refreshServices } = watchGuardedServices({ outcomes, comparisons })
  const releases = new WaitingReleases({ ...node, ...outcomes, ruleset, isFrozen, listServices })
  const { known, rates, ...automation } = automateRollouts({
    ...node,
    outcomes,
    releases,
    refreshServices,
    nodeName: node.config.name,
  })
  return {
    ...automation,
    waiting: releases,
    routes(app, services) {
      for (const addRoute of [guardsRoute, allGuardsRoute, eventsRoute])
        addRoute(app, { ...services, tracker: outcomes.tracker, comparisons, releases, rates })
    },
    warnings: (after, permissions, before) =>
      before ? endedWarnings(permissions.flag(before), permissions.flag(after), node.now().wallMs) : [],
    metrics: (registry) => addGuardMetric(registry, known),
  }
}
