import type { FastifyReply } from 'fastify'
import { evaluating } from '../../access/access.ts'
import { scopeOf } from '../../access/scope.ts'
import { handleGet, requesterOf, sendResponse } from '../../evaluation/flag-responses.ts'
import { usualGet } from '../../fast-path/fast-handlers.ts'
import { missing } from '../../openapi/operation.ts'
import type { Query } from '../../query.ts'
import { contextQuery, keyWithSlash } from '../../schemas.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'

export type EvaluateByGetDeps = Pick<RouteServices, 'catalog' | 'meter'>

interface EvaluateByGet {
  Params: { key: string }
  Querystring: Query
}

interface EvaluateUnencoded {
  Params: { '*': string }
  Querystring: Query
}

const evaluateSuffix = '/evaluate'

/**
 * Adds `GET /flags/:key/evaluate`, the most frequent route. It has no schema, because any query parameter can be an
 * attribute.
 */
export function evaluateByGetRoute(app: App, deps: EvaluateByGetDeps): void {
  app.route<EvaluateByGet>({
    method: 'GET',
    url: '/flags/:key/evaluate',
    config: {
      hot: true,
      access: evaluating,
      fastHandler: usualGet(deps),
      operation: {
        tag: 'Evaluation',
        summary: 'Evaluate a flag for the context in the query',
        querystring: contextQuery,
        errorResponses: missing,
        responses: { 200: 'evaluationByGet' },
      },
    },
    handler: (request, reply) => respond(request.params.key, reply, request.query, deps),
  })
}

/** Adds the same route for keys with an unencoded "/". */
export function evaluateUnencodedRoute(app: App, deps: EvaluateByGetDeps): void {
  app.route<EvaluateUnencoded>({
    method: 'GET',
    url: '/flags/*',
    config: {
      access: evaluating,
      undocumented: 'the same as the route for encoded keys',
      partial: true,
    },
    handler(request, reply) {
      const path = keyWithSlash(request.params['*'])
      if (path.endsWith(evaluateSuffix)) respond(path.slice(0, -evaluateSuffix.length), reply, request.query, deps)
      else reply.callNotFound()
    },
  })
}

function respond(key: string, reply: FastifyReply, query: Query, deps: EvaluateByGetDeps): FastifyReply {
  return sendResponse(reply, handleGet(deps, requesterOf(reply.request, scopeOf(query)), key, query))
}
