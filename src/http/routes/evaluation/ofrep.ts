import type { FastifyReply, FastifyRequest } from 'fastify'
import { z } from 'zod'
import { evaluatingOfrep } from '../../access/access.ts'
import { rulesetFor } from '../../access/ruleset-for.ts'
import { scopeOfRequest } from '../../access/scope.ts'
import { addWarning } from '../../add-warning.ts'
import { bulkEvaluation, whenCompiled } from '../../evaluation/bulk-evaluation.ts'
import { sendForApps } from '../../evaluation/compress-for-apps.ts'
import { handleOfrep, ofrepWarnings, requesterOf, sendResponse } from '../../evaluation/flag-responses.ts'
import { bulkResponse, bulkResponseWithPauses, eventIn, openBulk } from '../../evaluation/ofrep-bulk.ts'
import { ofrepErrors } from '../../evaluation/ofrep-errors.ts'
import { ofrepContext } from '../../evaluation/ofrep-responses.ts'
import { warnOfSelection } from '../../evaluation/warnings.ts'
import { WorkBudget } from '../../evaluation/work-budget.ts'
import { usualOfrep, usualOfrepBulk } from '../../fast-path/fast-handlers.ts'
import * as examples from '../../openapi/examples.ts'
import { peerAgreement } from '../../peer-agreement.ts'
import { environment, keyParams, keyWithSlash, namespace, subject } from '../../schemas.ts'
import type { RouteServices } from '../../services.ts'
import { takeText } from '../../transport/body-buffers.ts'
import type { App } from '../../types.ts'
import { selectionFields, selectionOf } from '../../views/selection.ts'
import { knows } from '../../writes/writing.ts'

export type OfrepDeps = Pick<
  RouteServices,
  'catalog' | 'clients' | 'freshness' | 'headersForPages' | 'isolated' | 'logError' | 'meter' | 'node' | 'streamToken'
>

/** Ignores unknown parameters, because OpenFeature clients can add their own. */
const ofrepQuery = z.object({
  namespace: z.string().meta({ minLength: 1 }).optional(),
  environment: z.string().meta({ minLength: 1 }).optional(),
  flagConfigEtag: z.string().optional(),
})
type OfrepQuery = z.infer<typeof ofrepQuery>
const bulkQuery = ofrepQuery.extend(selectionFields)
type OfrepRequest = FastifyRequest & { readonly query: OfrepQuery }
type OfrepBulkRequest = FastifyRequest & { readonly query: z.infer<typeof bulkQuery> }

/**
 * The description of both routes. `ofrepContext` validates the body, because the protocol defines the format of its
 * errors.
 */
const described = {
  tag: 'OFREP',
  headers: z
    .object({ 'flags-namespace': namespace, 'flags-environment': environment })
    .partial()
    .describe('Alternatives to the query parameters'),
  body: z.looseObject({ context: z.looseObject({ targetingKey: subject.optional() }).optional() }),
  example: { context: examples.context },
} as const

/** Adds the evaluation routes of the OpenFeature Remote Evaluation Protocol 0.3, for one flag and for all flags. */
export function ofrepRoutes(app: App, deps: OfrepDeps): void {
  app.setErrorHandler(ofrepErrors(deps.logError))
  oneFlagRoutes(app, deps)
  allFlagsRoutes(app, deps)
}

function oneFlagRoutes(app: App, deps: OfrepDeps): void {
  const { catalog, isolated } = deps

  app.route({
    method: 'POST',
    url: '/evaluate/flags/:key',
    config: {
      access: evaluatingOfrep,
      fastHandler: usualOfrep(deps),
      operation: {
        ...described,
        summary: 'Evaluate a flag',
        responses: { 200: 'ofrepSuccess', 400: 'ofrepFailure', 404: 'ofrepFailure', 500: 'ofrepFailure' },
      },
    },
    schema: { querystring: ofrepQuery, params: keyParams },
    handler: (request, reply) => respond(request, reply, request.params.key),
  })

  // The published providers for Python, Java and JavaScript do not encode a "/" in a key.
  app.route({
    method: 'POST',
    url: '/evaluate/flags/*',
    config: { access: evaluatingOfrep, undocumented: 'the same route for keys with an unencoded "/"' },
    schema: { querystring: ofrepQuery, params: z.object({ '*': z.string() }) },
    handler: (request, reply) => respond(request, reply, keyWithSlash(request.params['*'])),
  })

  function respond(request: OfrepRequest, reply: FastifyReply, key: string): FastifyReply {
    const requester = requesterOf(request, scopeOfRequest(request))
    // The errors of a malformed body have the header too.
    reply.header('flags-version', catalog.root())
    return sendResponse(reply, handleOfrep(deps, requester, { key, body: request.body, stale: isolated() }))
  }
}

function allFlagsRoutes(app: App, deps: OfrepDeps): void {
  const { catalog, clients, meter, freshness, isolated } = deps
  const peerHeaders = () => peerAgreement(deps.node)

  app.route({
    method: 'POST',
    url: '/evaluate/flags',
    config: {
      access: evaluatingOfrep,
      client: 'OpenFeature',
      fastHandler: usualOfrepBulk({ ...deps, peerHeaders }),
      operation: {
        ...described,
        summary: 'Evaluate all flags, or some of them',
        responses: { 200: 'ofrepBulk', 304: null, 400: 'ofrepFailure', 500: 'ofrepFailure' },
      },
    },
    schema: { querystring: bulkQuery },
    handler: respond,
  })

  app.route({
    method: 'POST',
    url: '/evaluate/flags/',
    config: { access: evaluatingOfrep, client: 'OpenFeature', undocumented: 'the same route with a trailing slash' },
    schema: { querystring: bulkQuery },
    handler: respond,
  })

  async function respond(request: OfrepBulkRequest, reply: FastifyReply): Promise<FastifyReply> {
    const scope = scopeOfRequest(request)
    const context = ofrepContext(request.body)
    addWarning(reply, ofrepWarnings(deps, scope, request.body, context))
    const { flagConfigEtag } = request.query
    const [root, question] = eventIn(flagConfigEtag)
    if (root !== '') await freshness.awaitRoot(root)
    await whenCompiled(catalog.ruleset, scope)
    const ruleset = rulesetFor(catalog.ruleset, request.caller)
    const selection = selectionOf(request.query)
    const flags = bulkEvaluation(ruleset, scope, selection)
    if (flags.flags.length === 0) warnOfSelection(reply, ruleset, scope.namespace, selection)
    const { bulk, etag } = openBulk(deps, requesterOf(request, scope), { context, stale: isolated(), selection })
    reply.header('flags-version', bulk.root).header('etag', etag)
    // `RemoteFlagsClient` asks in this way.
    if (flagConfigEtag === '') reply.headers(peerHeaders())
    if (question !== undefined) reply.raw.once('finish', () => clients.answer(question))
    if (knows(request, etag)) return reply.code(304).send()
    const json = bulkResponse(flags, bulk, meter)
    if (json) return sendForApps(reply, takeText(json))
    return sendForApps(reply, await bulkResponseWithPauses(flags, bulk, meter, new WorkBudget(request)))
  }
}
