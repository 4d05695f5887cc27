import type { FastifyReply } from 'fastify'
import type { App } from '../types.ts'

/**
 * No cache may store the response. It depends on the key or the context, and shared caches would return it to other
 * clients (RFC 9111, section 3).
 */
export const uncached = 'no-store'
/** The client can store the response, but must revalidate it with its `ETag` before each use. */
export const revalidated = 'private, no-cache'

/**
 * Disables caching for all responses unless a route overrides it. Call this before the key check and the routes, so
 * that errors have the header too.
 */
export function preventCaching(app: App): void {
  app.addHook('onRequest', (_request, reply, done) => {
    reply.header('cache-control', uncached)
    done()
  })
}

/** Appends a header name to `Vary`, which may already contain `Origin`. */
export function addVary(reply: FastifyReply, name: string): FastifyReply {
  const earlier = reply.getHeader('vary')
  return reply.header('vary', earlier ? `${earlier}, ${name}` : name)
}
