import type { Feature } from '../../node/feature.ts'
import { alertRoute } from './routes.ts'

/** Lets monitoring systems turn a flag off. */
export const alerts: Feature = { routes: alertRoute }
