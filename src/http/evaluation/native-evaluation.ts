import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { isObject } from '../../base/is-object.ts'
import type { Scope } from '../../base/scope.ts'
import { cast } from '../../evaluation/compile/conditions/cast.ts'
import { explainEvaluation } from '../../evaluation/compile/explain/explanation.ts'
import type { Step } from '../../evaluation/compile/explain/trace.ts'
import type { Evaluation, EvaluationContext, FlagType, Json } from '../../evaluation/model/model.ts'
import type { CompiledFlag } from '../../evaluation/ruleset/ruleset.ts'
import { context, subject } from '../schemas.ts'
import { buildProblem, problemMediaType } from '../server/problem.ts'
import { parseOrThrow } from '../server/zod-validator.ts'
import type { ClientDeps, ClientResponse } from './client-route.ts'
import { evaluationHeaders } from './client-route.ts'
import { checkContext } from './context.ts'
import { memoizeTexts } from './memoize-texts.ts'

const flagKey = z.string().min(1)

/** The body of `POST /evaluate`. Names with underscores are aliases from other servers. */
export const evaluateBody = z
  .strictObject({
    flagKey: flagKey.optional(),
    flag_key: flagKey.optional(),
    context: context.optional(),
    user_context: context
      .optional()
      .describe('The subject is its user_id, userId or id; attributes may stand in `attributes`'),
    user_id: subject.optional(),
    default: z.unknown().optional(),
    as: z.enum(['boolean', 'number', 'string', 'json']).optional(),
  })
  .refine((body) => body.flagKey !== undefined || body.flag_key !== undefined, {
    path: ['flagKey'],
    message: 'is missing',
  })
export type NativeRequest = z.infer<typeof evaluateBody>

const usualNames: ReadonlySet<string> = new Set(['flagKey', 'context', 'default'])

/**
 * Validates a `POST /evaluate` body, or throws MALFORMED. The common form is checked by hand, which is ten times faster
 * than the schema.
 */
export function parseNativeRequest(body: unknown): NativeRequest {
  return isUsual(body) ? body : parseOrThrow(evaluateBody, body ?? null)
}

function isUsual(body: unknown): body is NativeRequest {
  if (!isObject(body) || typeof body.flagKey !== 'string' || body.flagKey === '' || !isObject(body.context))
    return false
  for (const name in body) if (!usualNames.has(name)) return false
  const { targetingKey } = body.context
  return targetingKey === undefined || typeof targetingKey === 'string'
}

export function readFlagKey({ flagKey, flag_key = '' }: NativeRequest): string {
  return flagKey ?? flag_key
}

/** An evaluation in the native API. */
export interface NativeResponse {
  readonly key: string
  readonly value: Json
  readonly variation?: string
  readonly reason: Evaluation['reason']
  readonly ruleId?: string
  readonly version?: string
  readonly errorCode?: Evaluation['errorCode']
  readonly errorDetails?: string
  readonly subjectMissing?: true
  /** The steps of the evaluation, if the client requested them. */
  readonly steps?: readonly Step[]
}

export interface NativeOptions {
  readonly nowMs: number
  readonly explain: boolean
}

/**
 * Evaluates for `POST /evaluate`. Returns the default of the caller, or null, if the flag is missing, has no value or
 * cannot be cast. Throws FLAG_NOT_FOUND for a missing flag without a default.
 */
export function evaluateNative(
  flag: CompiledFlag | undefined,
  request: NativeRequest,
  context: EvaluationContext,
  options: NativeOptions,
): NativeResponse {
  if (flag) return asRequested(evaluateToResponse(flag, context, options), request)
  const response = defaultResponse(request)
  if (!response) throw new FlagsError('FLAG_NOT_FOUND', missingFlagText(readFlagKey(request)))
  return response
}

/** Returns the response for a missing flag, or undefined if the request has no default. */
export function defaultResponse(request: NativeRequest): NativeResponse | undefined {
  if (request.default === undefined) return undefined
  return { key: readFlagKey(request), value: request.default as Json, reason: 'DEFAULT', errorCode: 'FLAG_NOT_FOUND' }
}

export function missingFlagText(key: string): string {
  return `There is no flag "${key}".`
}

/** A response before the default applies. `value` is undefined if there is none. */
type OpenResponse = Omit<NativeResponse, 'value'> & { readonly value: Json | undefined }

/** Evaluates a flag. Adds the steps if `explain` is set. */
export function evaluateToResponse(
  flag: CompiledFlag,
  context: EvaluationContext,
  { nowMs, explain }: NativeOptions,
): OpenResponse {
  if (!explain) return buildResult(flag, flag.evaluate(context, nowMs))
  const { evaluation, steps } = explainEvaluation(flag, context, nowMs)
  return { ...buildResult(flag, evaluation), steps }
}

function buildResult(
  { key, version }: CompiledFlag,
  { value, variation, reason, ruleId, errorCode, errorDetails, subjectMissing }: Evaluation,
): OpenResponse {
  return { key, value, variation, reason, ruleId, version, errorCode, errorDetails, subjectMissing }
}

/** Returns the JSON response to a request without a cast or a default. */
export const serializeNativeResponse = memoizeTexts((flag, evaluation) => JSON.stringify(buildResult(flag, evaluation)))

/** Returns the response to a request with a cast or a default. */
export function nativeResult(flag: CompiledFlag, evaluation: Evaluation, request: NativeRequest): NativeResponse {
  return asRequested(buildResult(flag, evaluation), request)
}

function asRequested(response: OpenResponse, request: NativeRequest): NativeResponse {
  return withDefault(castResponse(response, request.as), request.default as Json | undefined)
}

function castResponse(response: OpenResponse, as: FlagType | undefined): OpenResponse {
  if (as === undefined || response.value === undefined) return response
  const result = cast(response.value, as)
  if (result.ok) return { ...response, value: result.value }
  const errorDetails = `The variation "${response.variation}" is not a valid ${as}.`
  return { ...response, value: undefined, reason: 'ERROR', errorCode: 'TYPE_MISMATCH', errorDetails }
}

export function withDefault(response: OpenResponse, fallback: Json | undefined): NativeResponse {
  return { ...response, value: response.value ?? fallback ?? null }
}

/**
 * Returns the context of a request. `user_context` is the format of tutorials and other servers: `user_id`, `userId` or
 * `id` is the subject, and `attributes` can contain attributes. `context` and `user_id` take precedence. Throws
 * MALFORMED or LIMIT_EXCEEDED.
 */
export function readContext({ context, user_context, user_id }: NativeRequest): EvaluationContext {
  if (context && user_context === undefined && user_id === undefined) return checkContext(context)
  const given = checkContext({ ...user_context, ...context })
  const attributes = isObject(user_context?.attributes) ? user_context.attributes : {}
  const subject = user_id ?? context?.targetingKey ?? readSubject({ ...attributes, ...user_context })
  return { ...attributes, ...given, ...(subject !== undefined && { targetingKey: subject }) }
}

/** Throws MALFORMED for an invalid subject. Ignoring it would change the result without notice. */
function readSubject(context: Record<string, unknown>): string | undefined {
  const name = ['targetingKey', 'user_id', 'userId', 'id'].find(
    (one) => context[one] !== undefined && context[one] !== null,
  )
  if (name === undefined) return undefined
  const value = context[name]
  if (typeof value === 'string' || typeof value === 'number') return String(value)
  throw new FlagsError('MALFORMED', `user_context.${name} is the subject, so it must be a string or a number.`, {
    faults: [{ path: `user_context.${name}`, message: 'must be a string or a number' }],
  })
}

/** Counts a missing flag. Responds with `defaultJson` if the caller has a default, and otherwise with a problem. */
export function reportMissingFlag(
  { catalog, meter }: ClientDeps,
  flag: Scope & { readonly key: string },
  defaultJson: string | undefined,
  warnings: string | undefined,
): ClientResponse {
  meter.countMissing(flag)
  const headers = evaluationHeaders(catalog.root(), warnings)
  return defaultJson === undefined ? missingFlagProblem(flag.key, headers) : { status: 200, json: defaultJson, headers }
}

export function missingFlagProblem(key: string, headers: ClientResponse['headers']): ClientResponse {
  headers['content-type'] = problemMediaType
  // Capturing an Error's stack trace would cost more than the rest of the request.
  const problem = buildProblem({ code: 'FLAG_NOT_FOUND', message: missingFlagText(key), flagKey: key, faults: [] })
  return { status: 404, json: JSON.stringify(problem), headers }
}
