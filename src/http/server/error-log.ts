import type { FastifyRequest } from 'fastify'
import type { Logger } from 'pino'
import type { FlagsError } from '../../base/errors.ts'

/** Minimum milliseconds between log entries about the same temporary failure. */
const quietMs = 10_000

export type ErrorLog = (error: unknown, known: FlagsError, request: FastifyRequest) => void

/**
 * Logs internal errors at `error`, with their stack. Temporary failures (503) are logged at `warn`, at most once per
 * interval and route, with the number of requests rejected since the last entry. Client errors are not logged.
 */
export function createErrorLog(logger: Logger): ErrorLog {
  const states = new Map<string, { toldMs: number; untold: number }>()
  return (error, known, request) => {
    if (isAbandoned(error, request)) return
    const { id: reqId, method } = request
    const route = request.routeOptions.url
    if (known.code === 'INTERNAL') {
      logger.error({ reqId, method, route, err: error }, 'request failed')
      return
    }
    if (known.status < 500) return
    const nowMs = performance.now()
    // The map stays small, because codes and routes are few.
    const name = `${known.code} ${method} ${route}`
    const state = states.get(name) ?? { toldMs: Number.NEGATIVE_INFINITY, untold: 0 }
    states.set(name, state)
    if (nowMs - state.toldMs < quietMs) {
      state.untold++
      return
    }
    logger.warn(
      {
        reqId,
        method,
        route,
        code: known.code,
        reason: known.message,
        ...(state.untold > 0 && { untold: state.untold }),
      },
      'temporary failure',
    )
    state.toldMs = nowMs
    state.untold = 0
  }
}

/** True if a streamed response failed only because the client had disconnected. */
function isAbandoned(error: unknown, request: FastifyRequest): boolean {
  return (error as NodeJS.ErrnoException).code === 'ERR_STREAM_PREMATURE_CLOSE' && request.socket.destroyed
}
