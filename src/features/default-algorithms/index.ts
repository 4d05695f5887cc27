import type { Feature, NodeServices } from '../../node/feature.ts'
import { createDefaultAlgorithms } from './default-algorithms.ts'
import { defaultAlgorithmRoutes } from './routes.ts'

/** Sets each namespace's hash algorithm for new percentages, so that a vendor's SDKs can evaluate them. */
export function defaultAlgorithms({ catalog }: Pick<NodeServices, 'catalog'>): Feature {
  const settings = createDefaultAlgorithms(catalog)
  return { routes: (app) => defaultAlgorithmRoutes(app, settings, catalog.ruleset) }
}
