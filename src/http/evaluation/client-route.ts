import type { IncomingHttpHeaders } from 'node:http'
import type { FastifyContextConfig, FastifyReply, FastifyRequest, onRequestHookHandler } from 'fastify'
import type { z } from 'zod'
import { nodeTime } from '../../base/node-time.ts'
import type { Scope } from '../../base/scope.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { AnonymousCounter } from '../../counters/metering/anonymous-count.ts'
import type { Enrollment, EvaluationRequest } from '../../counters/metering/enrollment.ts'
import type { EvaluationMeter } from '../../counters/metering/evaluation-meter.ts'
import { assessTrust } from '../../counters/metering/page-subjects.ts'
import type { EvaluationContext } from '../../evaluation/model/model.ts'
import type { ConnectedClients } from '../../receipts/connected-clients.ts'
import type { Access } from '../access/access.ts'
import type { Caller } from '../access/authenticator.ts'
import { resolveScope } from '../access/scope.ts'
import { buildClientLabel } from '../access/sender.ts'
import { addWarning } from '../add-warning.ts'
import type { NodeView } from '../ports.ts'
import type { Query } from '../query.ts'
import { addVary } from '../server/cache-control.ts'
import type { RouteServices } from '../services.ts'
import { returnBuffer } from '../transport/body-buffers.ts'
import { onClose } from '../transport/on-close.ts'
import type { App } from '../types.ts'
import type { EnvironmentMeter } from './warnings.ts'
import { WorkBudget } from './work-budget.ts'

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Marks client routes, whose handlers warn about unknown scopes and record polls without using hooks. */
    clientRoute?: ClientRoute
  }
}

/** A high-traffic client route. Fastify, the fast path and the workers all serve it from this one description. */
export interface ClientRoute<ValidQuery = unknown, ValidBody = unknown> {
  readonly method: 'GET' | 'POST' | 'REPORT'
  /** The whole path, in the syntax of Fastify. */
  readonly url: string
  readonly config: FastifyContextConfig & { readonly access: Access }
  readonly schema?: {
    readonly querystring: z.ZodType<ValidQuery>
    readonly body?: z.ZodType<ValidBody>
    readonly params?: z.ZodType
  }
  /** True for a route in a scope with `allowBrowsers`. The fast path then adds the same headers. */
  readonly allowsBrowsers?: true
  /** The methods that its scope passes to `handlePreflights`. */
  readonly corsMethods?: string
  /** Changes the query before the key check reads the scope from it. The scope needs a hook that does the same. */
  readonly readQuery?: (query: Query) => Query
  /** Repairs requests that the fast path does not take. */
  readonly onRequest?: onRequestHookHandler
  /** If it throws or returns `Continuation`, it must not have counted anything, because Fastify then calls it again. */
  handle(request: ClientRequest<ValidQuery, ValidBody>, deps: ClientDeps): ClientResponse | Continuation
}

/** An authenticated request whose query and body have been validated. */
export interface ClientRequest<ValidQuery = unknown, ValidBody = unknown> {
  readonly scope: Scope
  readonly headers: IncomingHttpHeaders
  readonly caller: Caller | null
  readonly address: string
  /** The decoded parameters of the path. */
  readonly params: Readonly<Record<string, string>>
  readonly query: ValidQuery
  readonly body: ValidBody
}

export interface ClientResponse {
  /** Default: 200, or 304 if `json` is null. */
  readonly status?: number
  /** The sender returns a borrowed buffer. */
  readonly json: string | Buffer | null
  /** A new object for each response, so that the sender can add headers. */
  readonly headers: Record<string, string>
  /** Records that the client has the response. */
  readonly onSent?: () => void
}

/** The continuation of a handler that has to wait, yield or use the main thread. Only Fastify runs it. */
export type Continuation = (work: WorkBudget, services: ClientServices) => Promise<ClientResponse | Continuation>

/** What handlers can use on any thread. */
export interface ClientDeps extends Pick<RouteServices, 'peerHeaders' | 'streamToken'> {
  readonly anonymous: AnonymousCounter
  readonly catalog: Pick<Catalog, 'root' | 'ruleset'>
  readonly clients: Pick<ConnectedClients, 'answer' | 'polled'>
  readonly meter: Enrollment & EnvironmentMeter & Pick<EvaluationMeter, 'count' | 'countAll' | 'countMissing'>
  readonly node: Pick<NodeView, 'isStale'>
}

/** What handlers can use only on the main thread. */
export type ClientServices = Pick<
  RouteServices,
  keyof ClientDeps | 'budgets' | 'freshness' | 'reads' | 'recent' | 'updates'
>

/** Registers the routes that fall under `app`'s prefix. */
export function addClientRoutes(app: App, routes: readonly ClientRoute[], services: ClientServices): void {
  for (const route of routes.filter(({ url }) => url.startsWith(app.prefix))) {
    const { method, url, config, schema, onRequest = [] } = route
    app.route({
      method,
      url: url.slice(app.prefix.length),
      config: { ...config, clientRoute: route },
      schema,
      onRequest,
      handler: (request, reply) => replyToClient(reply, route, toClientRequest(request), services),
    })
  }
}

export function toClientRequest(request: FastifyRequest): ClientRequest {
  const { headers, caller, ip, params, query, body, routeOptions } = request
  const readsHeaders = routeOptions.config.access?.namespace === 'header'
  const scope = resolveScope(query as Query, { headers: readsHeaders ? headers : undefined })
  return { scope, headers, caller, address: ip, params: params as ClientRequest['params'], query, body }
}

/** Runs a route's handler to completion and sends the response. */
export async function replyToClient(
  reply: FastifyReply,
  route: ClientRoute,
  request: ClientRequest,
  services: ClientServices,
): Promise<FastifyReply> {
  try {
    let response = route.handle(request, services)
    while (typeof response === 'function') response = await response(new WorkBudget(reply.request), services)
    return sendToClient(reply, response)
  } catch (error) {
    reply.header('flags-version', services.catalog.root())
    throw error
  }
}

/** Sends a response through Fastify. Its warnings follow those that hooks have added. */
export function sendToClient(
  reply: FastifyReply,
  { status = 200, json, headers, onSent }: ClientResponse,
): FastifyReply {
  const { 'flags-warning': warning, vary, ...others } = headers
  addWarning(reply, warning)
  if (vary) addVary(reply, vary)
  // A hook can still replace the response by an error.
  if (onSent) reply.raw.once('finish', () => reply.statusCode < 400 && onSent())
  if (json === null) return reply.code(304).headers(others).send()
  if (typeof json !== 'string') onClose(reply.raw, () => returnBuffer(json))
  return reply.code(status).header('content-type', 'application/json; charset=utf-8').headers(others).send(json)
}

/** Describes an evaluation for a client at the current time. */
export function toEvaluationRequest(request: ClientRequest, context: EvaluationContext): EvaluationRequest {
  const trust = assessTrust(request.caller, request.address)
  return { context, nowMs: nodeTime.wallMs(), userAgent: buildClientLabel(request), trust }
}

export function evaluationHeaders(version: string, warning: string | undefined): ClientResponse['headers'] {
  return warning === undefined ? { 'flags-version': version } : { 'flags-version': version, 'flags-warning': warning }
}
