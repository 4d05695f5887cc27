import type { Warn } from '../../catalog/warnings/change-warnings.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { RecentBatches } from '../../http/evaluation/repeated-reports.ts'
import type { Feature, NodeServices } from '../../node/feature.ts'
import type { Usage } from '../usage/model/usage.ts'
import { createComparisonData, hintOf } from './comparison-data.ts'
import { guardRollouts } from './guards.ts'
import { limitWarning } from './limit-warning.ts'
import { addGuardMetric, addMissingDataMetric } from './metrics.ts'
import { endedWarnings } from './model/release/ended-warnings.ts'
import { WaitingReleases } from './model/release/waiting-releases.ts'
import { keepOutcomes } from './outcomes.ts'
import { restartWarning } from './restart-warning.ts'
import { allGuardsRoute, eventsRoute, experimentRoute, guardsRoute } from './routes.ts'
import { trackRoute } from './track-route.ts'
import type { TrackResponse } from './track-schemas.ts'

export interface Experiments extends Feature {
  readonly releases: Pick<WaitingReleases, 'list'>
  /** Checks all rollouts once. `start` repeats this. */
  look(): Promise<void>
}

/** Compares the outcomes of variations: experiments report them, guards stop rollouts, and bandits move weights. */
export function experiments(node: NodeServices, usage: Usage): Experiments {
  const { catalog, config } = node
  const outcomes = keepOutcomes(node)
  const { tracker } = outcomes
  const releases = new WaitingReleases({ ...node, ...outcomes, ruleset: catalog.ruleset })
  const guards = guardRollouts({ ...node, outcomes, releases, nodeName: config.name })
  const comparisons = createComparisonData({ catalog, usage, outcomes: tracker })
  const batches = new RecentBatches<TrackResponse>()
  const warnings: readonly Warn<FlagDefinition>[] = [
    restartWarning(catalog.ruleset, tracker),
    limitWarning(outcomes.samples),
    (after, view, before) => (before ? endedWarnings(view.flag(before), view.flag(after), node.now().wallMs) : []),
  ]
  return {
    releases,
    look: guards.look,
    observer: tracker,
    browserRoutes: { '/track': (app, services) => trackRoute(app, services, batches) },
    routes(app, services) {
      for (const addRoute of [experimentRoute, guardsRoute, allGuardsRoute, eventsRoute])
        addRoute(app, { ...services, tracker, comparisons, releases })
    },
    warnings: (...change) => warnings.flatMap((warn) => warn(...change)),
    hints: async (isInView) => (await comparisons.missing()).filter(isInView).map(hintOf),
    metrics(registry) {
      addGuardMetric(registry, guards.known)
      addMissingDataMetric(registry, comparisons)
    },
    counters: { outcomes: outcomes.samples.counters },
    start() {
      outcomes.start()
      guards.start()
    },
    stop() {
      guards.stop()
      outcomes.stop()
    },
  }
}
