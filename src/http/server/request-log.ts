import type { Logger } from 'pino'
import type { ErrorCode } from '../../base/errors.ts'
import type { App } from '../types.ts'
import { isWrite, redactUrl } from './redact-url.ts'

declare module 'fastify' {
  interface FastifyRequest {
    /** The error code of the response, or null. */
    problemCode: ErrorCode | null
  }
}

/**
 * Logs writes at `info`, and other requests at `debug` if that level is enabled. Fastify's own log stays off, because
 * it creates a logger per request, which costs more than an evaluation.
 */
export function logRequests(app: App, logger: Logger): void {
  app.decorateRequest('problemCode', null)
  const chatty = logger.isLevelEnabled('debug')
  app.addHook('onRoute', (route) => {
    const writes = isWrite(route.config?.access)
    if (!writes && !chatty) return
    route.onResponse = [route.onResponse ?? []].flat()
    route.onResponse.push((request, reply, done) => {
      const { method, id: reqId } = request
      const line = {
        reqId,
        method,
        url: redactUrl(request),
        status: reply.statusCode,
        ms: Math.round(reply.elapsedTime),
      }
      const { problemCode: code } = request
      if (writes)
        logger.info(
          { ...line, ...(code !== null && { code }), by: request.caller?.id ?? 'anonymous', from: request.ip },
          code === null ? 'write' : code === 'WRITE_UNCONFIRMED' ? 'write unconfirmed' : 'write rejected',
        )
      else logger.debug(line, 'request')
      done()
    })
  })
}
