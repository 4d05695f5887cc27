import type { Feature } from '../../node/feature.ts'
import { manifestRoute } from './routes.ts'

/** Describes the flags for generators of typed code. */
export const codegen: Feature = { routes: manifestRoute }
