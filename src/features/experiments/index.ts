import type { Warn } from '../../catalog/warnings/change-warnings.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { RecentBatches } from '../../http/evaluation/repeated-reports.ts'
import type { Feature, NodeServices } from '../../node/feature.ts'
import type { Usage } from '../usage/model/usage.ts'
import type { ComparisonData } from './comparison-data.ts'
import { createComparisonData, describeMissingData } from './comparison-data.ts'
import { EndedExperiments } from './ended-experiments.ts'
import { limitWarning } from './limit-warning.ts'
import { addMissingDataMetric } from './metrics.ts'
import type { KeptOutcomes } from './outcomes.ts'
import { keepOutcomes } from './outcomes.ts'
import { restartWarning } from './restart-warning.ts'
import { experimentRoute } from './routes.ts'
import { trackRoute } from './track-route.ts'
import type { TrackResponse } from './track-schemas.ts'

export interface Experiments extends Feature {
  readonly outcomes: KeptOutcomes
  readonly comparisons: ComparisonData
}

/** Compares the outcomes of variations. Experiments report them, and `releases` acts on them. */
export function experiments(node: NodeServices, usage: Usage): Experiments {
  const { catalog } = node
  const outcomes = keepOutcomes(node)
  const { tracker } = outcomes
  const comparisons = createComparisonData({ catalog, usage, outcomes: tracker })
  const ended = new EndedExperiments(node, outcomes)
  const batches = new RecentBatches<TrackResponse>()
  const warnings: readonly Warn<FlagDefinition>[] = [
    restartWarning(catalog.ruleset, tracker),
    limitWarning(outcomes.samples),
  ]
  return {
    outcomes,
    comparisons,
    observer: tracker,
    browserRoutes: { '/track': (app, services) => trackRoute(app, services, batches) },
    routes: (app, services) => experimentRoute(app, { ...services, comparisons }, ended),
    warnings: (...change) => warnings.flatMap((warn) => warn(...change)),
    hints: async (isInView) => (await comparisons.missing()).filter(isInView).map(describeMissingData),
    metrics: (registry) => addMissingDataMetric(registry, comparisons),
    counters: { outcomes: outcomes.samples.counters },
    start() {
      outcomes.start()
      ended.start()
    },
    stop() {
      outcomes.stop()
      ended.stop()
    },
  }
}
