import type { FastifyReply, FastifyRequest } from 'fastify'
import { z } from 'zod'
import { subjectWarning } from '../../../evaluation/model/intended-names.ts'
import type { EvaluationContext } from '../../../evaluation/model/model.ts'
import { evaluatingOfrep } from '../../access/access.ts'
import { rulesetFor } from '../../access/ruleset-for.ts'
import { scopeOfRequest } from '../../access/scope.ts'
import { addWarning } from '../../add-warning.ts'
import { handleOfrep, sendResponse } from '../../evaluation/flag-responses.ts'
import { bulkResponse, openBulk } from '../../evaluation/ofrep-bulk.ts'
import { ofrepErrors } from '../../evaluation/ofrep-errors.ts'
import { lacksContext, ofrepContext } from '../../evaluation/ofrep-responses.ts'
import { warnOfScope, warnOfSelection } from '../../evaluation/warnings.ts'
import { WorkBudget } from '../../evaluation/work-budget.ts'
import { usualOfrep, usualOfrepBulk } from '../../fast-path/fast-handlers.ts'
import * as examples from '../../openapi/examples.ts'
import { peerAgreement } from '../../peer-agreement.ts'
import { environment, keyParams, keyWithSlash, namespace, type Scope, subject } from '../../schemas.ts'
import type { RouteServices } from '../../services.ts'
import { questionIn } from '../../stream/frames.ts'
import type { App } from '../../types.ts'
import { selectionFields, selectionOf } from '../../views/selection.ts'
import { knows, sendJson } from '../../writes/writing.ts'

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
  const { catalog, meter, isolated } = deps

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
    const scope = scopeOfRequest(request)
    reply.header('flags-version', catalog.root())
    const context = ofrepContext(request.body)
    warn({ catalog, meter }, { scope, context }, reply)
    const flag = rulesetFor(catalog.ruleset, request.caller).find(scope.namespace, scope.environment, key)
    if (!flag) {
      meter.countMissing({ ...scope, key })
      return reply.code(404).send({ key, errorCode: 'FLAG_NOT_FOUND', errorDetails: `There is no flag "${key}".` })
    }
    const asker = meter.askerOf(request)
    const result = handleOfrep(
      deps,
      flag,
      context,
      { headers: request.headers, caller: request.caller, trust: asker.trust },
      isolated(),
    )
    if (!('failure' in result)) return sendResponse(reply, result)
    meter.count(flag, result.evaluation, { context, nowMs: result.nowMs, ...asker })
    return reply.code(400).send(result.failure)
  }
}

function allFlagsRoutes(app: App, deps: OfrepDeps): void {
  const { catalog, clients, meter, freshness, isolated } = deps

  app.route({
    method: 'POST',
    url: '/evaluate/flags',
    config: {
      access: evaluatingOfrep,
      client: 'OpenFeature',
      fastHandler: usualOfrepBulk(deps),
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
    warn({ catalog, meter }, { scope, context }, reply)
    const { flagConfigEtag } = request.query
    const [root, question] = questionIn(unquoted(flagConfigEtag ?? ''))
    if (root !== '') await freshness.awaitRoot(root)
    const { caller, headers } = request
    const ruleset = rulesetFor(catalog.ruleset, caller)
    const selection = selectionOf(request.query)
    warnOfSelection(reply, ruleset, scope.namespace, selection)
    const { bulk, etag } = openBulk(deps, {
      scope,
      context,
      caller,
      headers,
      ...meter.askerOf(request),
      stale: isolated(),
      selection,
    })
    reply.header('flags-version', bulk.root).header('etag', etag)
    // `RemoteFlagsClient` asks in this way, which the fast path leaves to this handler.
    if (flagConfigEtag === '') reply.headers(peerAgreement(deps.node))
    if (question !== undefined) reply.raw.once('finish', () => clients.answer(question))
    if (knows(request, etag)) return reply.code(304).send()
    return sendJson(reply, await bulkResponse({ ruleset, meter }, bulk, new WorkBudget(request)))
  }
}

function warn(
  { catalog, meter }: Pick<OfrepDeps, 'catalog' | 'meter'>,
  { scope, context }: { readonly scope: Scope; readonly context: EvaluationContext },
  reply: FastifyReply,
): void {
  const isBare = lacksContext(reply.request.body)
  const warning = isBare ? 'the body has attributes, but no context' : subjectWarning(context)
  addWarning(reply, warning)
  warnOfScope(reply, meter, scope, catalog.ruleset)
}

/** Returns a root without quotes. Clients send it as in the event, or as an entity tag. */
function unquoted(etag: string): string {
  return etag.replace(/^(?:W\/)?"(.*)"$/, '$1')
}
