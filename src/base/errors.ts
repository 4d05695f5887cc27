import { issuesListedMax } from './limits.ts'

/**
 * All operational errors. Codes are stable, appear in `problem+json`, and each map to one HTTP status. Any other error
 * is a bug and returns 500.
 */
export const errorCatalogue = {
  MALFORMED: { status: 400, title: 'The request cannot be parsed or has the wrong shape' },
  LIMIT_EXCEEDED: { status: 400, title: 'The request exceeds a limit' },
  UNAUTHENTICATED: { status: 401, title: 'No valid API key' },
  FORBIDDEN: { status: 403, title: 'The API key lacks the permission' },
  APPROVAL_REQUIRED: { status: 403, title: 'The change requires approval' },
  NOT_FOUND: { status: 404, title: 'Not found' },
  FLAG_NOT_FOUND: { status: 404, title: 'Flag not found' },
  METHOD_NOT_ALLOWED: { status: 405, title: 'The route does not support this method' },
  ALREADY_EXISTS: { status: 409, title: 'The key already exists' },
  MERGE_CONFLICT: { status: 409, title: 'The file and the cluster have conflicting changes' },
  STOPPED: { status: 409, title: 'The flag was stopped after the request was made' },
  DEADLINE_EXCEEDED: { status: 412, title: 'The write arrived too late' },
  VERSION_MISMATCH: { status: 412, title: 'The current version differs' },
  TOO_LARGE: { status: 413, title: 'The body is too large' },
  RULESET_TOO_LARGE: { status: 413, title: 'The ruleset is full' },
  UNSUPPORTED_MEDIA_TYPE: { status: 415, title: 'Unsupported media type' },
  INVALID: { status: 422, title: 'The request is invalid' },
  RATE_LIMITED: { status: 429, title: 'Too many requests' },
  INTERNAL: { status: 500, title: 'Internal error' },
  STORAGE_UNAVAILABLE: { status: 503, title: 'This node cannot store the write' },
  WRITE_UNCONFIRMED: { status: 503, title: 'The write is not confirmed and can still take effect' },
  CLOCK_UNTRUSTED: { status: 503, title: 'The clock of this node is wrong' },
  OVERLOADED: { status: 503, title: 'This node is overloaded' },
  NOT_READY: { status: 503, title: 'This node is not ready' },
  PROVIDER_UNAVAILABLE: { status: 503, title: 'The identity provider cannot be used' },
} as const

export type ErrorCode = keyof typeof errorCatalogue

export type IssueCause =
  | { readonly code: 'REQUIRED' | 'NO_VALUES' | 'WRONG_FORMAT' }
  | { readonly code: 'WRONG_SUM'; readonly sum: number }
  | { readonly code: 'TOO_HIGH' | 'TOO_LOW'; readonly limit: number }

/** An issue in the input: its path, such as `rules[0].serve.variation`, and a message. */
export interface InputIssue {
  readonly path: string
  readonly message: string
  /** Set for the issues that the dashboard or the command line explains in its own words. */
  readonly cause?: IssueCause
  /** How far a value exceeds a limit. An edit may lower it. */
  readonly excess?: number
}

/** How many records a node has received from its first peer, and how many it needs to become ready. */
export interface Progress {
  readonly received: number
  readonly expected: number
}

interface ErrorDetails {
  /** A last sentence that only helps callers of the API, because it names a route, parameter or header. */
  readonly apiAdvice?: string
  /** For FLAG_NOT_FOUND. */
  readonly flagKey?: string
  readonly faults?: readonly InputIssue[]
  readonly retryAfterSeconds?: number
  readonly allow?: readonly string[]
  readonly progress?: Progress | undefined
}

/** An operational error. `message` says what to do next and what happened to stored data. */
export class FlagsError extends Error {
  readonly code: ErrorCode
  /** The message without its `apiAdvice`, for the dashboard and the command line. */
  readonly summary: string
  readonly flagKey: string | undefined
  readonly faults: readonly InputIssue[]
  readonly retryAfterSeconds: number | undefined
  /** Allowed methods, for METHOD_NOT_ALLOWED. */
  readonly allow: readonly string[] | undefined

  /** For NOT_READY. */
  readonly progress: Progress | undefined

  constructor(code: ErrorCode, message: string, more: ErrorDetails = {}) {
    super(more.apiAdvice ? `${message} ${more.apiAdvice}` : message)
    this.summary = message
    this.flagKey = more.flagKey
    this.name = 'FlagsError'
    this.code = code
    this.faults = more.faults ?? []
    this.retryAfterSeconds = more.retryAfterSeconds
    this.allow = more.allow
    this.progress = more.progress
  }

  get status(): number {
    return errorCatalogue[this.code].status
  }
}

export function flagNotFound(flagKey: string, apiAdvice?: string): FlagsError {
  return new FlagsError('FLAG_NOT_FOUND', `There is no flag "${flagKey}".`, { flagKey, apiAdvice })
}

/** Rejects a document. Lists up to 100 issues. */
export function createDocumentError(issues: readonly InputIssue[]): FlagsError {
  const listed = issues.slice(0, issuesListedMax)
  const count =
    issues.length === listed.length ? '' : ` The response lists the first ${listed.length} of ${issues.length} errors.`
  const message = `The document contains errors. Nothing was imported.${count} Fix the errors and try again.`
  const apiAdvice = 'With skipInvalid=true, the import skips invalid flags and segments.'
  return new FlagsError('INVALID', message, { faults: listed, apiAdvice })
}
