import type { Feature } from '../../node/feature.ts'
import { goffRoutes } from './goff-routes.ts'
import { goffFormat } from './sdk-format.ts'

/** Serves the providers of GO Feature Flag. */
export const goff: Feature = { sdkFormat: goffFormat, sdkRoutes: goffRoutes }
