import { jsonDepthMax } from '../../../base/limits.ts'
import type { Evaluation, Json } from '../../../evaluation/model/model.ts'
import { findIllFormed } from '../../../evaluation/model/values/well-formed.ts'
import { parseDigits } from '../../../evaluation/model/values/whole-numbers.ts'
import { evaluating } from '../../access/access.ts'
import { restrictRuleset } from '../../access/restrict-ruleset.ts'
import { joinWarnings } from '../../add-warning.ts'
import type {
  ClientDeps,
  ClientRequest,
  ClientResponse,
  ClientRoute,
  ClientServices,
} from '../../evaluation/client-route.ts'
import {
  evaluationHeaders,
  replyToClient,
  toClientRequest,
  toEvaluationRequest,
} from '../../evaluation/client-route.ts'
import { contextFromQuery } from '../../evaluation/context.ts'
import { memoizeTexts } from '../../evaluation/memoize-texts.ts'
import { reportMissingFlag } from '../../evaluation/native-evaluation.ts'
import { environmentWarning } from '../../evaluation/warnings.ts'
import { missing } from '../../openapi/operation.ts'
import type { Query } from '../../query.ts'
import { readSingleParameter } from '../../query.ts'
import { contextQuery, readKeyWithSlash } from '../../schemas.ts'
import type { App } from '../../types.ts'

const evaluateSuffix = '/evaluate'

/** The most frequent route. It has no schema, because any query parameter can be an attribute. */
export const evaluateByGetRoute: ClientRoute<Query> = {
  method: 'GET',
  url: '/flags/:key/evaluate',
  config: {
    hot: true,
    access: evaluating,
    operation: {
      tag: 'Evaluation',
      summary: 'Evaluate a flag for the context in the query',
      querystring: contextQuery,
      errorResponses: missing,
      responses: { 200: 'evaluationByGet' },
    },
  },
  handle: evaluateByGet,
}

/** Adds the same route for keys with an unencoded "/". */
export function evaluateUnencodedRoute(app: App, services: ClientServices): void {
  app.route<{ Params: { '*': string } }>({
    method: 'GET',
    url: '/flags/*',
    config: { access: evaluating, undocumented: 'the same as the route for encoded keys', partial: true },
    handler(request, reply) {
      const path = readKeyWithSlash(request.params['*'])
      if (!path.endsWith(evaluateSuffix)) return void reply.callNotFound()
      const params = { key: path.slice(0, -evaluateSuffix.length) }
      return replyToClient(reply, evaluateByGetRoute, { ...toClientRequest(request), params }, services)
    },
  })
}

function evaluateByGet(request: ClientRequest<Query>, deps: ClientDeps): ClientResponse {
  const { catalog, meter } = deps
  const { scope, caller, query } = request
  const { key = '' } = request.params
  const { context, warning } = contextFromQuery(query)
  const flag = restrictRuleset(catalog.ruleset, caller).find(scope.namespace, scope.environment, key)
  const asked = toEvaluationRequest(request, context)
  const subject = { userId: context.targetingKey, nowMs: asked.nowMs }
  if (!flag) {
    const fallback = readSingleParameter(query, 'default')
    const json = fallback === undefined ? undefined : defaultResponseJson(key, fallback, subject)
    return reportMissingFlag(deps, { ...scope, key }, json, warning)
  }
  const evaluation = flag.evaluate(context, asked.nowMs)
  meter.count(flag, evaluation, asked)
  const unnamed = environmentWarning(meter, scope, flag.environment)
  // A misspelled parameter is the likely reason for a missing user.
  const warnings =
    warning === undefined ? joinWarnings(unnamed, userWarning(evaluation)) : joinWarnings(warning, unnamed)
  const json = head(flag, evaluation) + tail(evaluation, subject.userId, subject.nowMs)
  return { status: 200, json, headers: evaluationHeaders(catalog.root(), warnings) }
}

/** The parts of a response that depend on the request. */
interface Asked {
  readonly userId: string | undefined
  readonly nowMs: number
}

/** Returns the JSON response for a missing flag with the `default` of the caller. */
function defaultResponseJson(key: string, fallback: string, { userId, nowMs }: Asked): string {
  const value = jsonOrText(fallback)
  return JSON.stringify({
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

/** Returns a warning if the request lacks the user that a percentage needs. */
function userWarning({ subjectMissing }: Evaluation): string | undefined {
  return subjectMissing && 'the percentage has no effect without user_id, or the attributes in bucketBy'
}

/** Returns `{"flag_id":…,"enabled":…,"variation":…,"value":…` without the closing brace. */
const head = memoizeTexts((flag, { value, variation }) => {
  const shown = { flag_id: flag.key, enabled: Boolean(value), variation: variation ?? null, value: value ?? null }
  return JSON.stringify(shown).slice(0, -1)
})

/** Returns the members that depend on the request and the time, with the closing brace. */
function tail(evaluation: Evaluation, userId: string | undefined, nowMs: number): string {
  const user = userId === undefined ? 'null' : JSON.stringify(userId)
  return `,"user_id":${user},"reason":"${evaluation.reason}"${rare(evaluation)},"evaluated_at":"${isoTime(nowMs)}"}`
}

function rare({ ruleId, errorCode, errorDetails }: Evaluation): string {
  if (ruleId === undefined && errorCode === undefined) return ''
  const text = JSON.stringify({ rule_id: ruleId, error_code: errorCode, error_details: errorDetails })
  return `,${text.slice(1, -1)}`
}

let textOfMs = -1
let text = ''

/**
 * Formats `wallMs` as RFC 3339. Caches the last result, because many requests share a millisecond and formatting costs
 * more than an evaluation.
 */
function isoTime(wallMs: number): string {
  if (wallMs !== textOfMs) {
    textOfMs = wallMs
    text = new Date(wallMs).toISOString()
  }
  return text
}
