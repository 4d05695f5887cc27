import type { ClientRoute } from '../http/evaluation/client-route.ts'
import { launchDarklyAppRoutes } from './launchdarkly/app-routes.ts'
import { unleashAppRoutes } from './unleash/app-routes.ts'

/** The feature routes that workers serve. */
export const appRoutes: readonly ClientRoute[] = [...launchDarklyAppRoutes, ...unleashAppRoutes]
