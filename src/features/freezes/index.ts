import type { Feature, NodeServices } from '../../node/feature.ts'
import { createFreezes } from './freezes.ts'
import { freezeRoutes } from './routes.ts'

/** Blocks changes to an environment for a period of time. */
export function freezes({ catalog, now }: Pick<NodeServices, 'catalog' | 'now'>): Feature {
  const periods = createFreezes(catalog, () => now().wallMs)
  return { routes: (app) => freezeRoutes(app, periods, catalog.ruleset) }
}
