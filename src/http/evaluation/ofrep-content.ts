import { FlagsError } from '../../base/errors.ts'
import { isObject } from '../../base/is-object.ts'
import type { CompiledFlag } from '../../evaluation/compile/compiled-flag.ts'
import { serversOnly } from '../../evaluation/model/available-to.ts'
import { subjectWarning } from '../../evaluation/model/intended-names.ts'
import type { Evaluation, EvaluationContext, EvaluationErrorCode } from '../../evaluation/model/model.ts'
import { joinWarnings } from '../add-warning.ts'
import type { ClientDeps, ClientRequest } from './client-route.ts'
import { checkContext } from './context.ts'
import { memoizeTexts } from './memoize-texts.ts'
import { scopeWarning } from './warnings.ts'

/** Returns the warnings about the body and the scope of a request. */
export function ofrepWarnings(
  { scope, body }: ClientRequest,
  { catalog, meter }: ClientDeps,
  context: EvaluationContext,
): string | undefined {
  const ofBody = lacksContext(body) ? 'the body has attributes, but no context' : subjectWarning(context)
  return joinWarnings(ofBody, scopeWarning(meter, scope, catalog.ruleset))
}

/** A failed evaluation in OFREP 0.3 (evaluationFailure, flagNotFound). */
export interface OfrepFailure {
  readonly key: string
  readonly errorCode: EvaluationErrorCode
  readonly errorDetails?: string
}

/**
 * Returns the OFREP failure, if any. A missing subject is an error for OpenFeature clients, but not for native ones.
 */
export function findOfrepFailure(flag: CompiledFlag, evaluation: Evaluation): OfrepFailure | undefined {
  const { errorCode, errorDetails, subjectMissing } = evaluation
  if (errorCode !== undefined) return { key: flag.key, errorCode, errorDetails }
  if (!subjectMissing) return undefined
  const details = 'The context lacks the subject of the rollout: targetingKey, or the attributes in bucketBy.'
  return { key: flag.key, errorCode: 'TARGETING_KEY_MISSING', errorDetails: details }
}

/**
 * The OpenFeature reason for a value that may be outdated. Isolated nodes set it as `metadata.reason` of every
 * response.
 */
export const staleReason = 'STALE'

/** Returns a success as JSON (evaluationSuccess). Omits a missing value, so that the client uses its default. */
export function serializeOfrepSuccess(flag: CompiledFlag, evaluation: Evaluation, stale: boolean): string {
  return (stale ? staleSuccess : success)(flag, evaluation)
}

const success = memoizeTexts((flag, evaluation) => successWith(flag, evaluation, {}))
/** Adds `metadata.reason`. The `reason` of the response still explains the value. */
const staleSuccess = memoizeTexts((flag, evaluation) => successWith(flag, evaluation, { reason: staleReason }))

/** The flag's own metadata overrides ours, except for `more`. */
function successWith(
  { key, version, metadata, isForPages }: CompiledFlag,
  { value, variation: variant, reason, ruleId }: Evaluation,
  more: { readonly reason?: string },
): string {
  const availableTo = isForPages ? undefined : serversOnly
  const allMetadata = { version, ruleId, availableTo, ...metadata, ...more }
  return JSON.stringify({ key, value: value ?? undefined, variant, reason, metadata: allMetadata })
}

/** True if an OFREP body such as `{"targetingKey": "user-1"}` has attributes, but lacks the object `context`. */
function lacksContext(body: unknown): boolean {
  return isObject(body) && body.context === undefined && Object.keys(body).length > 0
}

/**
 * Returns the context of an OFREP body. An empty body is an empty context. Throws INVALID if it is not a context, or
 * LIMIT_EXCEEDED.
 */
export function readOfrepContext(body: unknown): EvaluationContext {
  if (body === undefined || body === null) return {}
  const context = isObject(body) ? (body.context ?? {}) : undefined
  if (!isObject(context)) throw new FlagsError('INVALID', 'The body must be {"context": {…}}.')
  const { targetingKey } = context
  if (targetingKey === undefined || typeof targetingKey === 'string') return checkContext(context)
  if (typeof targetingKey !== 'number') throw new FlagsError('INVALID', 'context.targetingKey must be a string.')
  return checkContext({ ...context, targetingKey: String(targetingKey) })
}
