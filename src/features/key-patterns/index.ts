import type { Feature, NodeServices } from '../../node/feature.ts'
import { createKeyPatterns } from './key-patterns.ts'
import { keyPatternRoutes } from './routes.ts'

/** Requires a pattern for the keys of new flags and segments. */
export function keyPatterns({ catalog }: Pick<NodeServices, 'catalog'>): Feature {
  const patterns = createKeyPatterns(catalog)
  return { routes: (app) => keyPatternRoutes(app, patterns, catalog.ruleset) }
}
