import type { FastifyReply } from 'fastify'
import { FlagsError } from '../../../base/errors.ts'
import { jsonDepthMax } from '../../../base/limits.ts'
import { nodeTime } from '../../../base/node-time.ts'
import type { Json } from '../../../evaluation/model/model.ts'
import { findIllFormed } from '../../../evaluation/model/values/well-formed.ts'
import { parseDigits } from '../../../evaluation/model/values/whole-numbers.ts'
import { evaluating } from '../../access/access.ts'
import { rulesetFor } from '../../access/ruleset-for.ts'
import { scopeOf } from '../../access/scope.ts'
import { addWarning } from '../../add-warning.ts'
import { contextFromQuery } from '../../evaluation/context.ts'
import { handleGet, sendResponse } from '../../evaluation/flag-responses.ts'
import { isoTime } from '../../evaluation/get-response-json.ts'
import { warnOfEnvironment } from '../../evaluation/warnings.ts'
import { usualGet } from '../../fast-path/fast-handlers.ts'
import { missing } from '../../openapi/operation.ts'
import { type Query, single } from '../../query.ts'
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
  const { catalog, meter } = deps
  const scope = scopeOf(query)
  const { context, warning } = contextFromQuery(query)
  addWarning(reply, warning)
  const flag = rulesetFor(catalog.ruleset, reply.request.caller).find(scope.namespace, scope.environment, key)
  if (!flag) {
    meter.countMissing({ ...scope, key })
    reply.header('flags-version', catalog.root())
    return handleUnknown(reply, key, query, context.targetingKey, nodeTime.wallMs())
  }
  if (flag.environment !== scope.environment) warnOfEnvironment(reply, meter, scope, flag.environment)
  const { headers, caller } = reply.request
  const requester = { headers, caller, trust: meter.askerOf(reply.request).trust }
  return sendResponse(reply, handleGet(deps, flag, context, requester, warning))
}

/** Answers for a missing flag: with the `default` of the caller, otherwise 404. */
function handleUnknown(
  reply: FastifyReply,
  key: string,
  query: Query,
  userId: string | undefined,
  nowMs: number,
): FastifyReply {
  const fallback = single(query, 'default')
  if (fallback === undefined) throw new FlagsError('FLAG_NOT_FOUND', `There is no flag "${key}".`)
  const value = jsonOrText(fallback)
  return reply.send({
    flag_id: key,
    enabled: Boolean(value),
    variation: null,
    value,
    user_id: userId ?? null,
    reason: 'DEFAULT',
    error_code: 'FLAG_NOT_FOUND',
    evaluated_at: isoTime(nowMs),
  })
}

/** Parses JSON such as `false`, `42` and `{"a":1}`. Returns anything else as text. */
function jsonOrText(text: string): Json {
  try {
    const value = parseDigits(text) as Json
    return findIllFormed(value, jsonDepthMax) ? text : value
  } catch {
    return text
  }
}
