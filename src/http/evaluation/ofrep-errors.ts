import type { FastifyRequest } from 'fastify'
import type { ErrorLog } from '../server/error-log.ts'
import { createProblemHandler, type ErrorHandler } from '../server/errors.ts'
import { toFlagsError } from '../server/problem.ts'
import type { App } from '../types.ts'

/**
 * Returns errors in the format of OFREP: statuses 400 and 500 have an `errorCode` and the `key` of the flag ('' for all
 * flags). Other statuses (401, 403, 429 …) are problem documents, as on all routes.
 */
function ofrepErrors(logError: ErrorLog): ErrorHandler {
  const sendProblem = createProblemHandler(logError)
  return (error, request, reply) => {
    const known = toFlagsError(error)
    const errorCode = {
      MALFORMED: 'PARSE_ERROR',
      INVALID: 'INVALID_CONTEXT',
      LIMIT_EXCEEDED: 'INVALID_CONTEXT',
      INTERNAL: 'GENERAL',
    }[known.code as string]
    if (errorCode === undefined) {
      sendProblem(error, request, reply)
      return
    }
    logError(error, known, request)
    reply
      .code(errorCode === 'GENERAL' ? 500 : 400)
      .send({ key: readFlagKey(request), errorCode, errorDetails: known.message })
  }
}

/** Sends errors in OFREP's format on all routes of a Fastify scope. */
export function useOfrepErrors(app: App, { logError }: { readonly logError: ErrorLog }): void {
  app.setErrorHandler(ofrepErrors(logError))
}

/** Handles errors that Fastify finds before routing, such as invalid percent-encoding in the path. */
export function handleRoutingErrors(logError: ErrorLog): ErrorHandler {
  const sendProblem = createProblemHandler(logError)
  const handleOfrep = ofrepErrors(logError)
  return (error, request, reply) =>
    (keyInPath(request) === undefined ? sendProblem : handleOfrep)(error, request, reply)
}

/** Returns the flag key of a request: unchanged if it cannot be decoded, '' if the request concerns all flags. */
function readFlagKey(request: FastifyRequest): string {
  const { key, '*': rest } = (request.params ?? {}) as { readonly key?: string; readonly '*'?: string }
  return key ?? rest ?? keyInPath(request) ?? ''
}

function keyInPath({ url }: FastifyRequest): string | undefined {
  const [, key] = /^(?:\/api\/v1)?\/ofrep\/v1\/evaluate\/flags\/([^?]*)/.exec(url) ?? []
  return key
}
