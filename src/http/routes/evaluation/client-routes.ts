import type { ClientRoute } from '../../evaluation/client-route.ts'
import { confirmRoute } from './confirm.ts'
import { evaluateRoute } from './evaluate.ts'
import { evaluateByGetRoute } from './evaluate-by-get.ts'
import { featuresRoute } from './features.ts'
import { ofrepFlagRoutes } from './ofrep.ts'
import { ofrepAllFlagsRoutes } from './ofrep-all-flags.ts'

/** The core routes that Fastify, the fast path and the workers all serve. */
export const clientRoutes: readonly ClientRoute[] = [
  evaluateByGetRoute,
  evaluateRoute,
  featuresRoute,
  confirmRoute,
  ...ofrepFlagRoutes,
  ...ofrepAllFlagsRoutes,
]
