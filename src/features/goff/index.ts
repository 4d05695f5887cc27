import type { Feature } from '../../node/feature.ts'
import { goffRoutes } from './goff-routes.ts'
import { goffFormat } from './sdk-format.ts'

/** Serves GO Feature Flag's providers. */
export const goff: Feature = { sdkFormat: goffFormat, sdkRoutes: goffRoutes }
