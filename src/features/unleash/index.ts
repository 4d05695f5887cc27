import type { Feature } from '../../node/feature.ts'
import { edgeRoutes } from './edge-routes.ts'
import { unleashFormat } from './sdk-format.ts'
import { unleashRoutes } from './unleash-routes.ts'

/** Serves Unleash's SDKs and Unleash Edge. */
export const unleash: Feature = { sdkFormat: unleashFormat, sdkRoutes: unleashRoutes, routes: edgeRoutes }
