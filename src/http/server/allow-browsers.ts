import type { IncomingHttpHeaders } from 'node:http'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { App } from '../types.ts'
import { uncached } from './cache-control.ts'

const exposed = [
  'Date',
  'ETag',
  'Retry-After',
  'Flags-Version',
  'Flags-Stale',
  'Flags-Peers',
  'Flags-Warning',
  'RateLimit-Limit',
  'RateLimit-Remaining',
  'RateLimit-Reset',
].join(', ')

/** Headers for a page that another node of the mesh has served. */
const toPageOfMesh = {
  'access-control-expose-headers':
    'ETag, Retry-After, Flags-Replicated, Flags-On-Disk, Flags-Unreachable, Flags-Warning, Flags-Write, Flags-Latest, Flags-Time',
  'access-control-allow-methods': 'GET, POST, PUT, PATCH, DELETE',
  'access-control-allow-headers':
    'Content-Type, If-Match, If-None-Match, Last-Event-ID, X-API-Key, Flags-Seen, Flags-Started',
  'access-control-max-age': '600',
  vary: 'Origin',
}

/**
 * Lets the dashboard fail over to this node (docs/decisions/036). Applies to all routes of a scope, but only to origins
 * that `isFromMesh` accepts.
 */
export function allowPageOfMesh(scope: App, isFromMesh: (origin: string) => boolean): void {
  scope.addHook('onRequest', ({ headers: { origin } }, reply, done) => {
    if (origin !== undefined && isFromMesh(origin))
      reply.headers({ ...toPageOfMesh, 'access-control-allow-origin': origin })
    done()
  })
}

/** Answers CORS preflights from the origins that `allowPageOfMesh` accepts. */
export function handleMeshPreflights(scope: App): void {
  scope.options('*', (_, reply) => {
    if (reply.hasHeader('access-control-allow-origin')) reply.code(204).send()
    else reply.callNotFound()
  })
}

/** Returns the CORS headers of a response for the `Origin` of the request. */
export type CorsHeaders = (origin: string | undefined) => Readonly<Record<string, string>>

/**
 * Builds the CORS headers that let these origins read responses. `*` allows any origin. An empty list adds no headers.
 */
export function createCorsHeaders(origins: readonly string[]): CorsHeaders {
  const toAll = { 'access-control-allow-origin': '*', 'access-control-expose-headers': exposed }
  if (origins.length === 0) return () => ({})
  if (origins.includes('*')) return () => toAll
  const toOthers = { vary: 'Origin', 'access-control-expose-headers': exposed }
  return (origin) =>
    origin !== undefined && origins.includes(origin) ? { ...toOthers, 'access-control-allow-origin': origin } : toOthers
}

/** Enables CORS for these origins on a scope's routes. Other scopes stay closed. */
export function allowBrowsers(app: App, origins: readonly string[]): void {
  if (origins.length === 0) return
  const headersFor = createCorsHeaders(origins)
  app.addHook('onRequest', (request, reply, done) => {
    reply.headers(headersFor(request.headers.origin))
    done()
  })
}

/** Returns the headers of a preflight's response. It allows the same origins as `headersForPages`, with any headers. */
export function createPreflightHeaders(
  headersForPages: CorsHeaders,
  { origin, 'access-control-request-headers': requested }: IncomingHttpHeaders,
  methods = 'GET, POST',
): Record<string, string> {
  const { vary, 'access-control-allow-origin': allowed } = headersForPages(origin)
  const headers: Record<string, string> = {
    'cache-control': uncached,
    vary: vary ? `${vary}, Access-Control-Request-Headers` : 'Access-Control-Request-Headers',
    'access-control-allow-methods': methods,
    'access-control-max-age': '600',
    // Safari waits for a body otherwise.
    'content-length': '0',
  }
  if (allowed !== undefined) headers['access-control-allow-origin'] = allowed
  if (requested !== undefined) headers['access-control-allow-headers'] = requested
  return headers
}

/** Answers the preflights of pages that `allowBrowsers` accepts. */
export async function handlePreflights(app: App, origins: readonly string[], methods?: string): Promise<void> {
  // A preflight then gets the same result as any unsupported method.
  if (origins.length === 0) return
  const headersForPages = createCorsHeaders(origins)
  function respond(request: FastifyRequest, reply: FastifyReply): void {
    reply
      .code(204)
      .headers(createPreflightHeaders(headersForPages, request.headers, methods))
      .send()
  }
  // Responding from a hook skips the hooks that the scope adds later.
  await app.register(async (scope) => scope.addHook('onRequest', respond).options('*', respond))
}
