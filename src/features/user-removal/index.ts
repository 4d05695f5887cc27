import type { Feature } from '../../node/feature.ts'
import { removalRoute } from './routes.ts'

/** Removes a user from all flags and segments, such as after a request to delete their data. */
export const userRemoval: Feature = { routes: removalRoute }
