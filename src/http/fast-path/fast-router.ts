import type { IncomingHttpHeaders, IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import { parse } from 'node:querystring'
import { largeResponseBytesMin, responseStalledMs } from '../../base/limits.ts'
import { nodeTime } from '../../base/node-time.ts'
import { secretPattern } from '../../catalog/access/api-keys.ts'
import type { Access } from '../access/access.ts'
import type { Caller, Callers } from '../access/callers.ts'
import { ignoresKeys, recall, secretOf, viewOf } from '../access/guard.ts'
import { isQuiet } from '../access/rate-limit.ts'
import { scopeOf } from '../access/scope.ts'
import { withFirstWarning } from '../add-warning.ts'
import type { Query } from '../query.ts'
import type { RequestTimes } from '../request-times.ts'
import type { Scope } from '../schemas.ts'
import { uncached } from '../server/cache-control.ts'
import { parseJson } from '../server/json-body.ts'
import { wholeBody } from '../server/read-body.ts'
import type { ClientAddresses } from '../transport/client-addresses.ts'
import type { RawHandler } from '../transport/raw-requests.ts'
import { withoutPrefix } from '../transport/url-prefix.ts'
import type { App } from '../types.ts'

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Answers common requests several times faster than the handler of the route, which answers all others. */
    fastHandler?: FastHandler
  }
}

/** A complete and accepted request without special options. */
export interface UsualRequest {
  /** The decoded `:key` of the path. */
  readonly key: string
  readonly scope: Scope
  readonly headers: IncomingHttpHeaders
  readonly query: Query
  readonly caller: Caller | null
  /** The address of the client. undefined behind worker threads. */
  readonly address: string | undefined
  /** Parsed but not validated. undefined for GET. */
  readonly body: unknown
}

/** A response with status 200, or 304 if `json` is null. Has the same headers as that of the route. */
export interface FastResponse {
  readonly json: string | null
  readonly headers: Readonly<Record<string, string>>
}

/** Returns undefined, or throws, if it cannot answer. It then has counted nothing. */
export type FastHandler = (request: UsualRequest) => FastResponse | undefined

/** A route with a fast handler. */
export interface ShortRoute {
  readonly method: 'GET' | 'POST'
  /** In the syntax of Fastify. One segment can be `:key`. */
  readonly url: string
  readonly access: Access
  readonly fastHandler: FastHandler
  readonly time: (status: number, seconds: number) => void
}

interface Route extends ShortRoute {
  /** The URL before `:key`, or all of it, and the URL after `:key`, if any. */
  readonly stem: string
  readonly tail: string | undefined
}

/** A parsed URL. */
interface Target {
  readonly route: Route
  readonly key: string
  readonly query: Query
}

interface FastHandlerDeps {
  /** Worker threads have none, and leave requests that need the address to the main thread. */
  readonly addresses?: Pick<ClientAddresses, 'of'>
  /** undefined if the node is open. */
  readonly callers: Pick<Callers, 'recall'> | undefined
  /** True if the ruleset may be outdated. Fastify then answers every request and reports it. */
  readonly isOutdated: () => boolean
}

/** Maximum cached URLs, and characters of each: 2 MB in total. */
const urlsMax = 5_000
const urlCharactersMax = 200
/** Maximum unread bytes of large responses. Beyond it, Fastify answers, with a limit per client. */
const unreadBytesMax = 16 * 1024 * 1024

/** The spellings of common HTTP libraries. */
const usualMediaTypes: readonly unknown[] = [
  'application/json',
  ...['; charset=utf-8', '; charset=UTF-8', ';charset=utf-8', ';charset=UTF-8'].map((end) => `application/json${end}`),
]
const emptyBody = Buffer.alloc(0)

/**
 * Answers common requests without Fastify's lifecycle, which costs more than an evaluation (docs/decisions/033). Only
 * routes with a `shortcut` take part. Fastify receives all other requests unchanged, and answers, counts and logs them:
 * unknown keys, keys close to their limit, bodies in several parts, and all errors. A fast handler therefore makes no
 * decision that the route does not make too.
 */
export class FastRouter {
  readonly #routes: Route[] = []
  /** Keyed by method and URL. GET URLs have no query here, because it differs for each subject. */
  readonly #targets: { GET?: Map<string, Target | null>; POST?: Map<string, Target | null> } = {}
  #deps: FastHandlerDeps = { callers: undefined, isOutdated: () => true }
  #unreadBytes = 0

  open(deps: FastHandlerDeps): void {
    this.#deps = deps
  }

  /** Ignores a route that it has. */
  add(route: ShortRoute): void {
    if (this.#routes.some(({ method, url }) => method === route.method && url === route.url)) return
    const [stem = '', tail] = route.url.split(':key')
    this.#routes.push({ ...route, stem, tail })
    this.#targets[route.method] = new Map()
  }

  /** Disables the fast handlers. Fastify then answers every request. */
  close(): void {
    this.#deps = { callers: undefined, isOutdated: () => true }
  }

  /** Returns a listener that tries the fast handler first and calls `handler` for all other requests. */
  before(handler: RequestListener): RequestListener {
    return (request, response) => {
      const target = isUsual(request) ? this.#find(request) : null
      if (target === null) handler(request, response)
      else if (request.method === 'GET') {
        if (!this.#respond(target, request, response)) handler(request, response)
      } else {
        // A small body arrives with its headers, and Node.js has read both by the next tick.
        process.nextTick(() => {
          if (!this.#respond(target, request, response)) handler(request, response)
        })
      }
    }
  }

  /** Answers a request that `node:http` has not seen. */
  readonly answerWhole: RawHandler = (request, address) => {
    const target = isUsual(request) ? this.#find(request) : null
    const response = target && this.#answer(target, request.headers, request.body, address)
    if (!response) return undefined
    const { json, headers } = response
    if (json === null)
      return { status: '304 Not Modified', headers: { 'cache-control': uncached, ...headers }, body: '' }
    const length = Buffer.byteLength(json)
    return { status: '200 OK', headers: headersOf(response, length), body: json, onRead: this.#hold(length) }
  }

  #respond(target: Target, request: IncomingMessage, response: ServerResponse): boolean {
    const bytes = request.method === 'GET' ? emptyBody : wholeBody(request)
    if (bytes === null) return false
    const result = this.#answer(target, request.headers, bytes, request.socket.remoteAddress)
    if (result) this.#send(result, response)
    else if (bytes !== emptyBody) request.unshift(bytes)
    return result !== undefined
  }

  #answer(
    { route, key, query }: Target,
    headers: IncomingHttpHeaders,
    bytes: Buffer,
    peer: string | undefined,
  ): FastResponse | undefined {
    const startedMs = performance.now()
    const { addresses, callers, isOutdated } = this.#deps
    if (isOutdated() || this.#unreadBytes > unreadBytesMax) return undefined
    const nowMs = nodeTime.wallMs()
    // Unleash SDKs always send a secret, which an open node ignores. Only Fastify knows the scope of a real key.
    const ignored = callers ? undefined : secretOf({ headers })
    if (ignored !== undefined && secretPattern.test(ignored)) return undefined
    const credential = callers && recall(callers, headers, route.access, nowMs)
    if (callers && !(credential && isQuiet(credential, nowMs))) return undefined
    const caller = credential?.isConfined ? credential.caller : undefined
    const readsHeaders = route.access.namespace === 'header'
    const scope = attempt(() => scopeOf(query, { headers: readsHeaders ? headers : undefined, key: caller }))
    if (!scope) return undefined
    if (caller && !viewOf(caller).covers({ namespaces: [scope.namespace], environments: [scope.environment] }))
      return undefined
    const response = attempt(() => {
      const body = route.method === 'GET' ? undefined : parseJson(bytes)
      const address = peer === undefined ? undefined : addresses?.of(peer, headers)
      return route.fastHandler({ key, scope, headers, query, caller: credential?.caller ?? null, body, address })
    })
    if (!response) return undefined
    credential?.window.use(nowMs)
    route.time(response.json === null ? 304 : 200, (performance.now() - startedMs) / 1_000)
    return ignored === undefined ? response : { ...response, headers: withFirstWarning(response.headers, ignoresKeys) }
  }

  #send(result: FastResponse, response: ServerResponse): void {
    const { json, headers } = result
    if (json === null) {
      response.writeHead(304, { 'cache-control': uncached, ...headers }).end()
      return
    }
    const length = Buffer.byteLength(json)
    const onRead = this.#hold(length)
    if (onRead) {
      response.setTimeout(responseStalledMs, () => response.destroy())
      response.once('close', onRead)
    }
    response.writeHead(200, headersOf(result, length))
    // ASCII is equal in both encodings, and latin1 is faster.
    response.end(json, length === json.length ? 'latin1' : 'utf8')
  }

  /**
   * Counts a large response. Returns the function to call when the client has read it, or undefined for a small one.
   */
  #hold(length: number): (() => void) | undefined {
    if (length < largeResponseBytesMin) return undefined
    this.#unreadBytes += length
    return () => {
      this.#unreadBytes -= length
    }
  }

  #find({ method, url = '' }: Pick<IncomingMessage, 'method' | 'url'>): Target | null {
    const isGet = method === 'GET'
    const targets = this.#targets[isGet ? 'GET' : 'POST']
    if (!targets) return null
    const queryAt = isGet ? url.indexOf('?') : -1
    const asked = queryAt < 0 ? url : url.slice(0, queryAt)
    let target = targets.get(asked)
    if (target === undefined) {
      if (asked.length > urlCharactersMax) return null
      if (targets.size === urlsMax) targets.clear()
      target = this.#read(isGet ? 'GET' : 'POST', asked)
      targets.set(asked, target)
    }
    if (target === null || queryAt < 0) return target
    // Any parameter of a GET can be an attribute.
    const search = url.slice(queryAt + 1)
    if (search.includes('#')) return null
    const query = attempt(() => {
      // Throws for invalid percent-encoding.
      if (search.includes('%')) decodeURIComponent(search)
      return parse(search, '&', '=', { maxKeys: 0 }) as Query
    })
    return query ? { ...target, query } : null
  }

  /** Returns null for a URL that Fastify must parse. */
  #read(method: string, url: string): Target | null {
    const [, path = '', search] = /^([\w./%:~-]+)(?:\?(.*))?$/.exec(withoutPrefix(url)) ?? []
    const query = scopeIn(search)
    for (const route of this.#routes) {
      const part = route.method === method ? keyPart(path, route) : undefined
      const key = part === undefined ? undefined : attempt(() => decodeURIComponent(part))
      if (query && key !== undefined) return { route, key, query }
    }
    return null
  }
}

/** Adds the fast handlers of all routes that are registered later, until the app closes. */
export function addFastHandlers(
  app: App,
  fastRouter: FastRouter,
  { times, ...deps }: FastHandlerDeps & { readonly times: RequestTimes },
): void {
  fastRouter.open(deps)
  app.addHook('onRoute', ({ method: asked, url, config }) => {
    const method = (['GET', 'POST'] as const).find((one) => one === asked)
    if (!config?.fastHandler || !config.access || !method) return
    const { fastHandler, access } = config
    fastRouter.add({ method, url, access, fastHandler, time: times.of({ method, url, config }) })
  })
  app.addHook('preClose', (done) => {
    fastRouter.close()
    done()
  })
}

function headersOf({ headers }: FastResponse, length: number): Record<string, string | number> {
  return {
    'cache-control': uncached,
    ...headers,
    'content-type': 'application/json; charset=utf-8',
    'content-length': length,
  }
}

/** Returns the encoded `:key` of the path, '' if the route has none, or undefined if the path does not match. */
function keyPart(path: string, { stem, tail }: Route): string | undefined {
  if (tail === undefined) return path === stem ? '' : undefined
  const key = path.slice(stem.length, path.length - tail.length)
  return path === stem + key + tail && /^[^/]+$/.test(key) ? key : undefined
}

/**
 * False if a header changes the response or the encoding of the body. Header names are literals here and below, because
 * property access by a variable is several times slower.
 */
function isUsual({ method, headers }: Pick<IncomingMessage, 'method' | 'headers'>): boolean {
  if (method === 'GET') {
    if (headers['content-length'] !== undefined || headers['transfer-encoding'] !== undefined) return false
  } else if (method !== 'POST' || !usualMediaTypes.includes(headers['content-type'])) return false
  return (
    headers['flags-min-version'] === undefined &&
    headers['content-encoding'] === undefined &&
    headers.expect === undefined
  )
}

/**
 * Parses a query that contains only namespace and environment, each at most once and without escapes. Returns undefined
 * for any other query.
 */
function scopeIn(search: string | undefined): Query | undefined {
  const query: Record<string, string> = {}
  // Our clients send an empty query.
  for (const pair of search ? search.split('&') : []) {
    const [, name = '', value = ''] = /^(namespace|environment)=([\w.-]+)$/.exec(pair) ?? []
    if (name === '' || query[name] !== undefined) return undefined
    query[name] = value
  }
  return query
}

/** Ignores errors. The handler of the route will find and report them. */
function attempt<T>(work: () => T): T | undefined {
  try {
    return work()
  } catch {
    return undefined
  }
}
