import type { ClientRoute } from '../http/evaluation/client-route.ts'
import { launchDarklyAppRoutes } from './launchdarkly/app-routes.ts'
import { unleashAppRoutes } from './unleash/app-routes.ts'

/** The routes of features that workers answer. */
export const appRoutes: readonly ClientRoute[] = [...launchDarklyAppRoutes, ...unleashAppRoutes]
