import type { AppRoute } from '../http/compat/app-routes.ts'
import { launchDarklyAppRoutes } from './launchdarkly/app-routes.ts'
import { unleashAppRoutes } from './unleash/app-routes.ts'

/** The routes of features that workers answer. */
export const appRoutes: readonly AppRoute[] = [...launchDarklyAppRoutes, ...unleashAppRoutes]
