import type { IncomingHttpHeaders } from 'node:http'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { nodeTime } from '../../base/node-time.ts'
import type { Catalog } from '../../catalog/ports.ts'
import { subjectWarning } from '../../evaluation/model/intended-names.ts'
import type { EvaluationContext } from '../../evaluation/model/model.ts'
import type { CompiledFlag } from '../../evaluation/ruleset/ruleset.ts'
import type { Caller } from '../access/callers.ts'
import { rulesetFor } from '../access/ruleset-for.ts'
import { addWarning, joinWarnings } from '../add-warning.ts'
import { clientLabel } from '../metering/client-label.ts'
import type { EvaluationRequest } from '../metering/enrollment.ts'
import type { EvaluationMeter } from '../metering/evaluation-meter.ts'
import { trustIn } from '../metering/page-subjects.ts'
import { type Query, single } from '../query.ts'
import type { Scope } from '../schemas.ts'
import { problemMediaType, problemOf } from '../server/problem.ts'
import { contextFromQuery } from './context.ts'
import { defaultResponseJson, getResponseJson, userWarning } from './get-response-json.ts'
import {
  contextOf,
  defaultResponse,
  flagKeyOf,
  missingFlagText,
  type NativeRequest,
  nativeResult,
  nativeText,
} from './native-evaluation.ts'
import { lacksContext, ofrepContext, ofrepFailure, ofrepSuccess } from './ofrep-responses.ts'
import { type EnvironmentMeter, environmentWarning, scopeWarning } from './warnings.ts'

/*
 * One function for each route that evaluates one flag. The handler and the fast handler of the route both call it. It
 * finds the flag, evaluates, counts, and returns the whole response. It throws only before it has counted anything.
 */

export interface FlagResponseDeps {
  readonly catalog: Pick<Catalog, 'root' | 'ruleset'>
  readonly meter: Pick<EvaluationMeter, 'count' | 'countMissing'> & EnvironmentMeter
}

/** The client of a request, and the flags that it means. */
export interface Requester {
  readonly scope: Scope
  readonly headers: IncomingHttpHeaders
  readonly caller: Caller | null
  readonly address: string
}

/** A response to an evaluation. */
export interface FlagResponse {
  readonly status: 200 | 400 | 404
  readonly json: string
  /** A new object for each response, so the caller can add headers. */
  readonly headers: Record<string, string>
}

/** Answers `GET /flags/:key/evaluate`. */
export function handleGet(deps: FlagResponseDeps, requester: Requester, key: string, query: Query): FlagResponse {
  const { catalog, meter } = deps
  const { context, warning } = contextFromQuery(query)
  const flag = find(deps, requester, key)
  const request = evaluationRequest(requester, context)
  const subject = { userId: context.targetingKey, nowMs: request.nowMs }
  if (!flag) {
    const fallback = single(query, 'default')
    const json = fallback === undefined ? undefined : defaultResponseJson(key, fallback, subject)
    return missingFlag(deps, { ...requester.scope, key }, json, warning)
  }
  const evaluation = flag.evaluate(context, request.nowMs)
  meter.count(flag, evaluation, request)
  const unnamed = environmentWarning(meter, requester.scope, flag.environment)
  // A misspelled parameter is the likely reason for a missing user.
  const warnings =
    warning === undefined ? joinWarnings(unnamed, userWarning(evaluation)) : joinWarnings(warning, unnamed)
  const json = getResponseJson(flag, evaluation, subject)
  return { status: 200, json, headers: evaluationHeaders(catalog.root(), warnings) }
}

/** Answers `POST /evaluate`. */
export function handlePost(deps: FlagResponseDeps, requester: Requester, body: NativeRequest): FlagResponse {
  const { catalog, meter } = deps
  const [key, context] = [flagKeyOf(body), contextOf(body)]
  const flag = find(deps, requester, key)
  const warnings = joinWarnings(subjectWarning(context), scopeWarning(meter, requester.scope, catalog.ruleset))
  if (!flag) {
    const response = defaultResponse(body)
    return missingFlag(deps, { ...requester.scope, key }, response && JSON.stringify(response), warnings)
  }
  const request = evaluationRequest(requester, context)
  const evaluation = flag.evaluate(context, request.nowMs)
  const isPlain = body.as === undefined && (evaluation.value ?? undefined) !== undefined
  const result = isPlain ? evaluation : nativeResult(flag, evaluation, body)
  meter.count(flag, result, request)
  const json = isPlain ? nativeText(flag, evaluation) : JSON.stringify(result)
  return { status: 200, json, headers: evaluationHeaders(catalog.root(), warnings) }
}

/** Answers an OFREP evaluation of one flag. `stale` is true if the node is isolated. */
export function handleOfrep(
  deps: FlagResponseDeps,
  requester: Requester,
  { key, body, stale }: { readonly key: string; readonly body: unknown; readonly stale: boolean },
): FlagResponse {
  const { catalog, meter } = deps
  const context = ofrepContext(body)
  const flag = find(deps, requester, key)
  const headers = evaluationHeaders(catalog.root(), ofrepWarnings(deps, requester.scope, body, context))
  if (!flag) {
    meter.countMissing({ ...requester.scope, key })
    const json = JSON.stringify({ key, errorCode: 'FLAG_NOT_FOUND', errorDetails: missingFlagText(key) })
    return { status: 404, json, headers }
  }
  const request = evaluationRequest(requester, context)
  const evaluation = flag.evaluate(context, request.nowMs)
  meter.count(flag, evaluation, request)
  const failure = ofrepFailure(flag, evaluation)
  if (failure) return { status: 400, json: JSON.stringify(failure), headers }
  return { status: 200, json: ofrepSuccess(flag, evaluation, stale), headers }
}

/** Returns the warnings about the body and the scope of an OFREP request. */
export function ofrepWarnings(
  { catalog, meter }: FlagResponseDeps,
  scope: Scope,
  body: unknown,
  context: EvaluationContext,
): string | undefined {
  const ofBody = lacksContext(body) ? 'the body has attributes, but no context' : subjectWarning(context)
  return joinWarnings(ofBody, scopeWarning(meter, scope, catalog.ruleset))
}

function find({ catalog }: FlagResponseDeps, { scope, caller }: Requester, key: string): CompiledFlag | undefined {
  return rulesetFor(catalog.ruleset, caller).find(scope.namespace, scope.environment, key)
}

function evaluationRequest(requester: Requester, context: EvaluationContext): EvaluationRequest {
  const trust = trustIn(requester.caller, requester.address)
  return { context, nowMs: nodeTime.wallMs(), userAgent: clientLabel(requester), trust }
}

/** Counts a missing flag. Responds with `defaultJson` if the caller has a default, and otherwise with a problem. */
function missingFlag(
  { catalog, meter }: FlagResponseDeps,
  flag: Scope & { readonly key: string },
  defaultJson: string | undefined,
  warnings: string | undefined,
): FlagResponse {
  meter.countMissing(flag)
  const headers = evaluationHeaders(catalog.root(), warnings)
  if (defaultJson !== undefined) return { status: 200, json: defaultJson, headers }
  headers['content-type'] = problemMediaType
  // The stack of an error would take longer than the rest of the request.
  const problem = problemOf({ code: 'FLAG_NOT_FOUND', message: missingFlagText(flag.key), faults: [] })
  return { status: 404, json: JSON.stringify(problem), headers }
}

export function evaluationHeaders(version: string, warning: string | undefined): FlagResponse['headers'] {
  return warning === undefined ? { 'flags-version': version } : { 'flags-version': version, 'flags-warning': warning }
}

/** Describes a request that Fastify has parsed. */
export function requesterOf({ headers, caller, ip }: FastifyRequest, scope: Scope): Requester {
  return { scope, headers, caller, address: ip }
}

/** Sends a response from a handler. Its warnings follow those that hooks have added. */
export function sendResponse(reply: FastifyReply, { status, json, headers }: FlagResponse): FastifyReply {
  const { 'flags-warning': warning, ...others } = headers
  addWarning(reply, warning)
  return reply.code(status).header('content-type', 'application/json; charset=utf-8').headers(others).send(json)
}
