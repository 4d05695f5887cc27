import type { Feature, NodeServices } from '../../node/feature.ts'
import { createDefaultAlgorithms } from './default-algorithms.ts'
import { defaultAlgorithmRoutes } from './routes.ts'

/** Selects the hash of new percentages for each namespace, so that the SDKs of another server receive them. */
export function defaultAlgorithms({ catalog }: Pick<NodeServices, 'catalog'>): Feature {
  const settings = createDefaultAlgorithms(catalog)
  return { routes: (app) => defaultAlgorithmRoutes(app, settings, catalog.ruleset) }
}
