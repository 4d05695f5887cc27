import type { Feature } from '../../node/feature.ts'
import { mcpRoute } from './routes.ts'

/** Offers tools to AI agents. */
export const mcp: Feature = { routes: mcpRoute }
