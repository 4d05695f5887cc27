import { type ErrorCode, errorCatalogue, FlagsError, type InputIssue, type Progress } from '../../base/errors.ts'
import { issuesSentMax } from '../../base/limits.ts'

/** An error in the format of RFC 9457 (problem details), with a stable `code`. */
export interface Problem {
  readonly status: number
  readonly title: string
  readonly detail: string
  /** `detail` without its advice about routes, parameters and headers. Absent if it has none. */
  readonly summary?: string
  readonly code: ErrorCode
  /** Only for FLAG_NOT_FOUND. */
  readonly flagKey?: string
  readonly errors?: readonly InputIssue[]
  /** Only for NOT_READY, while the node receives its first flags. */
  readonly progress?: Progress
  /** Identifies the request in the logs of this node. */
  readonly requestId?: string
}

export const problemMediaType = 'application/problem+json; charset=utf-8'

export function buildProblem(
  error: Pick<FlagsError, 'code' | 'message' | 'faults'> &
    Partial<Pick<FlagsError, 'progress' | 'summary' | 'flagKey'>>,
  requestId?: string,
): Problem {
  const { status, title } = errorCatalogue[error.code]
  return {
    status,
    title,
    detail: error.message,
    ...(error.summary && error.summary !== error.message && { summary: error.summary }),
    code: error.code,
    ...(error.flagKey && { flagKey: error.flagKey }),
    ...(error.faults.length > 0 && {
      errors: error.faults.slice(0, issuesSentMax).map(({ path, message, cause }) => ({ path, message, cause })),
    }),
    ...(error.progress && { progress: error.progress }),
    ...(requestId !== undefined && { requestId }),
  }
}

/** Codes for errors of Fastify. Any other status below 500 is MALFORMED. */
const codeOfStatus: Readonly<Record<number, ErrorCode>> = {
  404: 'NOT_FOUND',
  405: 'METHOD_NOT_ALLOWED',
  413: 'TOO_LARGE',
  415: 'UNSUPPORTED_MEDIA_TYPE',
  429: 'RATE_LIMITED',
}

const detailOfFastifyCode: Readonly<Record<string, string>> = {
  FST_ERR_CTP_BODY_TOO_LARGE:
    'The body exceeds the limit of this route. Send fewer items per request. Split a segment into several, combined with "any".',
  FST_ERR_CTP_INVALID_MEDIA_TYPE:
    'Send the body as JSON, with the header Content-Type: application/json. Imports also accept application/yaml.',
  FST_ERR_CTP_INVALID_CONTENT_LENGTH: 'The length of the body differs from Content-Length. Send it again.',
  FST_ERR_BAD_URL: 'The percent-encoding of the path is invalid.',
  FST_ERR_MAX_PARAM_LENGTH: 'A part of the path exceeds the maximum length of a key.',
}

/** Converts any error to a FlagsError. An unexpected error becomes INTERNAL and indicates a bug. */
export function toFlagsError(error: unknown): FlagsError {
  if (error instanceof FlagsError) return error
  const { statusCode, code, message } = error as { statusCode?: unknown; code?: unknown; message?: unknown }
  const isClients = typeof statusCode === 'number' && statusCode >= 400 && statusCode < 500
  const ours = isClients ? (codeOfStatus[statusCode] ?? 'MALFORMED') : undefined
  if (ours === undefined)
    return new FlagsError('INTERNAL', "An internal error occurred. Search the node's log for this request ID.")
  const detail = typeof code === 'string' ? detailOfFastifyCode[code] : undefined
  return new FlagsError(ours, detail ?? String(message))
}
