import type { FastifyReply } from 'fastify'
import { nodeTime } from '../../base/node-time.ts'
import type { Catalog } from '../../catalog/ports.ts'
import { subjectWarning } from '../../evaluation/model/intended-names.ts'
import type { Evaluation, EvaluationContext } from '../../evaluation/model/model.ts'
import type { CompiledFlag } from '../../evaluation/ruleset/ruleset.ts'
import { addWarning } from '../add-warning.ts'
import { clientLabel, type Sender } from '../metering/client-label.ts'
import type { EvaluationMeter, EvaluationRequest } from '../metering/evaluation-meter.ts'
import { sendJson } from '../writes/writing.ts'
import { getResponseJson, userWarning } from './get-response-json.ts'
import { type NativeRequest, nativeResult, nativeText } from './native-evaluation.ts'
import { type OfrepFailure, ofrepFailure, ofrepSuccess } from './ofrep-responses.ts'

/*
 * One function for each route that evaluates one flag. The handler and the fast handler of the route both call it. It
 * evaluates, counts, and returns JSON and headers. The handler adds errors, missing flags and warnings about the scope.
 */

export interface FlagResponseDeps {
  readonly catalog: Pick<Catalog, 'root'>
  readonly meter: Pick<EvaluationMeter, 'count'>
}

/** The client of a request. A fast handler passes its request, which saves an object. */
type Requester = Sender & Pick<EvaluationRequest, 'trust'>

/** A response with status 200. */
export interface FlagResponse {
  readonly json: string
  /** A new object for each response, so the caller can add headers. */
  readonly headers: Record<string, string>
}

/** An evaluation that OFREP responds with status 400. Only the handler answers and counts it. */
interface FailedEvaluation {
  readonly evaluation: Evaluation
  readonly failure: OfrepFailure
  readonly nowMs: number
}

/** Answers `GET /flags/:key/evaluate`. */
export function handleGet(
  { catalog, meter }: FlagResponseDeps,
  flag: CompiledFlag,
  context: EvaluationContext,
  requester: Requester,
  queryWarning: string | undefined,
): FlagResponse {
  const nowMs = nodeTime.wallMs()
  const evaluation = flag.evaluate(context, nowMs)
  meter.count(flag, evaluation, { context, nowMs, userAgent: clientLabel(requester), trust: requester.trust })
  const json = getResponseJson(flag, evaluation, { userId: context.targetingKey, nowMs })
  // A misspelled parameter is the likely reason for a missing user.
  return { json, headers: evaluationHeaders(catalog.root(), queryWarning ?? userWarning(evaluation)) }
}

/** Answers `POST /evaluate`. */
export function handlePost(
  { catalog, meter }: FlagResponseDeps,
  flag: CompiledFlag,
  context: EvaluationContext,
  requester: Requester,
  request: NativeRequest,
): FlagResponse {
  const nowMs = nodeTime.wallMs()
  const evaluation = flag.evaluate(context, nowMs)
  const isPlain = request.as === undefined && (evaluation.value ?? undefined) !== undefined
  const result = isPlain ? evaluation : nativeResult(flag, evaluation, request)
  meter.count(flag, result, { context, nowMs, userAgent: clientLabel(requester), trust: requester.trust })
  const json = isPlain ? nativeText(flag, evaluation) : JSON.stringify(result)
  return { json, headers: evaluationHeaders(catalog.root(), subjectWarning(context)) }
}

/** Answers an OFREP evaluation of one flag. `stale` is true if the node is isolated. */
export function handleOfrep(
  { catalog, meter }: FlagResponseDeps,
  flag: CompiledFlag,
  context: EvaluationContext,
  requester: Requester,
  stale: boolean,
): FlagResponse | FailedEvaluation {
  const nowMs = nodeTime.wallMs()
  const evaluation = flag.evaluate(context, nowMs)
  const failure = ofrepFailure(flag, evaluation)
  if (failure) return { evaluation, failure, nowMs }
  meter.count(flag, evaluation, { context, nowMs, userAgent: clientLabel(requester), trust: requester.trust })
  const json = ofrepSuccess(flag, evaluation, stale)
  return { json, headers: evaluationHeaders(catalog.root(), subjectWarning(context)) }
}

export function evaluationHeaders(version: string, warning: string | undefined): FlagResponse['headers'] {
  return warning === undefined ? { 'flags-version': version } : { 'flags-version': version, 'flags-warning': warning }
}

/** Sends a response from a handler. Its warning follows those that the handler has added. */
export function sendResponse(reply: FastifyReply, { json, headers }: FlagResponse): FastifyReply {
  const { 'flags-warning': warning, ...others } = headers
  addWarning(reply, warning)
  return sendJson(reply.headers(others), json)
}
