/** Errors in a client's communication with its nodes. Evaluation keeps working through all of them. */
export type ClientErrorCode =
  /** The client cannot reach a node, or the response breaks off. */
  | 'UNREACHABLE'
  /** The node did not respond in time. */
  | 'TIMEOUT'
  /** The API key is unknown, revoked or may not evaluate here: 401, 403. */
  | 'REFUSED'
  /** The node asks the client to retry later: 429, 503. */
  | 'BUSY'
  /** The response does not come from a node, or is not a ruleset. */
  | 'MALFORMED'
  /** The ruleset has a newer format. Upgrade the client. */
  | 'NEWER_FORMAT'
  /** The ruleset or event exceeds its maximum size. */
  | 'TOO_LARGE'
  /** The cache or the storage of assignments cannot be read or written, or the cache contains other data. */
  | 'CACHE'
  /** The client had to drop events, or a node rejected them. */
  | 'DROPPED'
  /** Only in `warning`: no flag has the client's environment, a bootstrap has an unknown property, or a listener fails. */
  | 'WARNING'

export class FlagsClientError extends Error {
  readonly code: ClientErrorCode
  /** Milliseconds until the node accepts a retry. */
  readonly retryAfterMs: number | undefined

  constructor(code: ClientErrorCode, message: string, retryAfterMs?: number) {
    super(message)
    this.name = 'FlagsClientError'
    this.code = code
    this.retryAfterMs = retryAfterMs
  }
}

/** Converts any error to a FlagsClientError. The message starts with `what`. */
export function toClientError(error: unknown, what: string): FlagsClientError {
  if (error instanceof FlagsClientError) return error
  const { message, cause } = error as Error
  const reason = cause instanceof Error ? cause.message || (cause as { code?: string }).code : message
  return new FlagsClientError('UNREACHABLE', `${what}: ${reason ?? String(error)}`)
}
