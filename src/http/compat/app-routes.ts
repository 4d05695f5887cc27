import type { FastifyReply, FastifyRequest, onRequestHookHandler } from 'fastify'
import type { z } from 'zod'
import type { Catalog } from '../../catalog/ports.ts'
import type { EvaluationContext } from '../../evaluation/model/model.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { Access } from '../access/access.ts'
import { scopeOfRequest } from '../access/scope.ts'
import { whenCompiled } from '../evaluation/bulk-evaluation.ts'
import { sendForApps } from '../evaluation/compress-for-apps.ts'
import { type Requester, requesterOf } from '../evaluation/flag-responses.ts'
import { openBulk } from '../evaluation/ofrep-bulk.ts'
import { type EnvironmentMeter, scopeWarning } from '../evaluation/warnings.ts'
import { compressedForApps } from '../fast-path/fast-handlers.ts'
import type { FastHandler, ShortRoute } from '../fast-path/fast-router.ts'
import type { NodeView } from '../ports.ts'
import type { PageHeaders } from '../server/allow-browsers.ts'
import { revalidated } from '../server/cache-control.ts'
import type { ClientKind } from '../stream/client.ts'
import type { ConnectedClients } from '../stream/clients.ts'
import { pollOf } from '../stream/poll.ts'
import type { App } from '../types.ts'
import { knows } from '../writes/writing.ts'
import { type EvaluateAllDeps, type EvaluatedDocument, evaluatedAtOnce, evaluatedJson } from './evaluate-all.ts'

/**
 * A route at which another server's SDK for browsers or apps fetches all flags, evaluated for its user. Fastify, the
 * fast path and the workers serve it from this description.
 */
export interface AppRoute extends Pick<ShortRoute, 'method' | 'url' | 'readQuery'> {
  readonly config: { readonly access: Access; readonly client: ClientKind; readonly undocumented: string }
  readonly schema: { readonly querystring: z.ZodType; readonly body?: z.ZodType }
  /** Repairs requests that the fast path does not take. */
  readonly onRequest?: onRequestHookHandler
  /** Throws MALFORMED. */
  contextOf(request: AppRequest): EvaluationContext
  formatOf(ruleset: Ruleset, request: AppRequest): EvaluatedDocument
}

/** A request whose query and body match the schema of its route. */
export type AppRequest = Requester & Pick<FastifyRequest, 'params' | 'query' | 'body'>

export interface AppRouteDeps extends EvaluateAllDeps {
  readonly catalog: Pick<Catalog, 'root' | 'ruleset'>
  readonly clients: Pick<ConnectedClients, 'polled'>
  readonly headersForPages: PageHeaders
  readonly meter: EvaluateAllDeps['meter'] & EnvironmentMeter
  readonly node: Pick<NodeView, 'notReady'>
}

/** Adds the routes below the prefix of `app`, whose hooks must add the CORS headers and the warnings of the scope. */
export function addAppRoutes(app: App, routes: readonly AppRoute[], deps: AppRouteDeps): void {
  for (const route of routes.filter(({ url }) => url.startsWith(app.prefix))) {
    const { method, url, config, schema, readQuery, onRequest = [] } = route
    app.route({
      method,
      url: url.slice(app.prefix.length),
      config: { ...config, readQuery, fastHandler: usualAppRequest(deps, route) },
      schema,
      onRequest,
      handler: (request, reply) => sendEvaluated(deps, route, request, reply),
    })
  }
}

/** Responds with all flags for a context, or with 304 if nothing has changed. */
async function sendEvaluated(deps: AppRouteDeps, route: AppRoute, request: FastifyRequest, reply: FastifyReply) {
  const { params, query, body } = request
  const asked = { ...requesterOf(request, scopeOfRequest(request)), params, query, body }
  const { ruleset } = deps.catalog
  const context = route.contextOf(asked)
  await whenCompiled(ruleset, asked.scope)
  const { bulk, etag } = open(deps, asked, context)
  reply.header('etag', etag).header('cache-control', revalidated)
  if (knows(request, etag)) return reply.code(304).send()
  return sendForApps(reply, await evaluatedJson(route.formatOf(ruleset, asked), deps, request, bulk))
}

/** Returns the fast handler of a route. */
export function usualAppRequest(deps: AppRouteDeps, route: AppRoute): FastHandler {
  const { catalog, clients, meter, node } = deps
  const { querystring, body: bodySchema } = route.schema
  return (usual) => {
    const startedMs = performance.now()
    const { scope, headers: sent, caller, address, params } = usual
    const { ruleset } = catalog
    if (node.notReady() !== null || whenCompiled(ruleset, scope)) return undefined
    const [query, body] = [querystring.parse(usual.query), bodySchema ? bodySchema.parse(usual.body) : usual.body]
    const asked = { scope, headers: sent, caller, address, params, query, body }
    const { bulk, etag } = open(deps, asked, route.contextOf(asked))
    const json = knows(usual, etag) ? null : evaluatedAtOnce(route.formatOf(ruleset, asked), deps, bulk)
    if (json === undefined) return undefined

    const { namespace, environment } = scope
    const contact = { namespace, environment, headers: sent, ip: address, caller, asked: [params, body] }
    const kind = route.config.client
    const poll = pollOf(contact, { kind, isEvaluated: true, isUnchanged: json === null, startedMs })
    if (poll) clients.polled(poll)
    const headers: Record<string, string> = { etag, 'cache-control': revalidated }
    const warning = scopeWarning(meter, scope, ruleset)
    if (warning !== undefined) headers['flags-warning'] = warning
    return compressedForApps(usual, json, Object.assign(headers, deps.headersForPages(sent.origin)))
  }
}

function open({ catalog }: AppRouteDeps, requester: Requester, context: EvaluationContext) {
  return openBulk({ catalog, streamToken: () => undefined }, requester, { context, stale: false })
}
