import type { Logger } from 'pino'
import type { ErrorCode } from '../../base/errors.ts'
import type { App } from '../types.ts'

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
    const isWrite = route.config?.access?.role === 'write' || route.config?.access?.role === 'admin'
    if (!isWrite && !chatty) return
    route.onResponse = [route.onResponse ?? []].flat()
    route.onResponse.push((request, reply, done) => {
      const { method, id: reqId } = request
      const line = {
        reqId,
        method,
        url: withoutSecrets(request.originalUrl),
        status: reply.statusCode,
        ms: Math.round(reply.elapsedTime),
      }
      const { problemCode: code } = request
      if (isWrite)
        logger.info(
          { ...line, ...(code !== null && { code }), by: request.caller?.id ?? 'anonymous', from: request.ip },
          code === null ? 'write' : code === 'WRITE_UNCONFIRMED' ? 'write unconfirmed' : 'write rejected',
        )
      else logger.debug(line, 'request')
      done()
    })
  })
}

/** An API key or the token of a session or login in a URL. Only the part after the second underscore is secret. */
const madeSecret = /(flags(?:_|%5f)(?:[0-9a-f]{16}|session|login)(?:_|%5f))[\w%-]+/gi
/** A JSON object in base64url: the context of a LaunchDarkly SDK, with personal data. */
const encodedObject = /\beyJ[\w-]+/g
/** Query parameters that often contain secrets by mistake, in lower case without dashes and underscores. */
const secretNames = new Set(
  'apikey xapikey key adminkey token accesstoken auth authorization bearer secret password'.split(' '),
)

/**
 * Returns a URL for logs and traces, without secrets and contexts. No route accepts API keys in the URL, but some
 * clients send them.
 */
export function withoutSecrets(url: string): string {
  const [path = '', ...rest] = url.split('?')
  const query = rest.join('?').split('&').map(maskedParameter).join('&')
  return (rest.length === 0 ? path : `${path}?${query}`).replace(madeSecret, '$1***').replace(encodedObject, '***')
}

function maskedParameter(parameter: string): string {
  const [name = ''] = parameter.split('=', 1)
  const plain = name.replace(/%5f|%2d|[-_]/gi, '').toLowerCase()
  return secretNames.has(plain) && name.length < parameter.length ? `${name}=***` : parameter
}
