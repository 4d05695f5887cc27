/** A prepared request for any node. */
export interface FloodRequest {
  readonly method: 'GET' | 'POST'
  readonly path: string
  readonly body?: string
}

export const floodRoutes = ['evaluate', 'get', 'ofrep', 'bulk'] as const
export type FloodRoute = (typeof floodRoutes)[number]

export interface Traffic {
  readonly routes: readonly FloodRoute[]
  /** Keys of existing flags. */
  readonly flags: readonly string[]
  readonly contexts: readonly object[]
  readonly namespace?: string | undefined
  readonly environment?: string | undefined
}

/** Enough different requests to defeat caches, and few enough to prepare in advance. */
const requestsMax = 10_000

const madeUp = 1_000
const countries = ['DE', 'FR', 'US', 'IN', 'BR']

/** Returns a fixed set of typical shop customers. */
export function createSampleContexts(): object[] {
  return Array.from({ length: madeUp }, (_, i) => ({
    targetingKey: `user-${i}`,
    country: countries[i % countries.length],
    plan: i % 3 === 0 ? 'pro' : 'free',
    age: 15 + (i % 50),
  }))
}

/** Combines every route with every context and a changing flag. */
export function buildRequests({ routes, flags, contexts, namespace, environment }: Traffic): FloodRequest[] {
  const scope = new URLSearchParams({ ...(namespace && { namespace }), ...(environment && { environment }) })
  const query = scope.size > 0 ? `?${scope}` : ''
  const count = Math.min(requestsMax, routes.length * contexts.length)
  return Array.from({ length: count }, (_, i) => {
    const route = routes[i % routes.length] as FloodRoute
    const context = contexts[Math.floor(i / routes.length) % contexts.length] as object
    return buildRequest(route, flags[i % flags.length] as string, context, { query, scope })
  })
}

function buildRequest(
  route: FloodRoute,
  flagKey: string,
  context: object,
  { query, scope }: { readonly query: string; readonly scope: URLSearchParams },
): FloodRequest {
  const key = encodeURIComponent(flagKey)
  const body = JSON.stringify({ context })
  if (route === 'ofrep') return { method: 'POST', path: `/ofrep/v1/evaluate/flags/${key}${query}`, body }
  if (route === 'bulk') return { method: 'POST', path: `/ofrep/v1/evaluate/flags${query}`, body }
  if (route === 'evaluate') {
    return { method: 'POST', path: `/api/v1/evaluate${query}`, body: JSON.stringify({ flagKey, context }) }
  }
  const { targetingKey, ...attributes } = context as Record<string, unknown>
  const asked = new URLSearchParams(scope)
  if (targetingKey !== undefined) asked.set('user_id', String(targetingKey))
  for (const [name, value] of Object.entries(attributes)) if (typeof value !== 'object') asked.set(name, String(value))
  return { method: 'GET', path: `/api/v1/flags/${key}/evaluate?${asked}` }
}
