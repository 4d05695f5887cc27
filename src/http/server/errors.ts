import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { FlagsError } from '../../base/errors.ts'
import { skippedBytesMax } from '../../base/limits.ts'
import { STATUS_CODES } from '../../base/node-http.ts'
import { headerBytesMax } from '../transport/limits.ts'
import { lingerBeforeClose } from '../transport/linger.ts'
import { onClose } from '../transport/on-close.ts'
import type { App } from '../types.ts'
import type { ErrorLog } from './error-log.ts'
import type { ListMethods } from './method-guard.ts'
import { buildProblem, problemMediaType, toFlagsError } from './problem.ts'
import { unconfirmedIfStored, withStatusForProxy } from './safe-retries.ts'

export type ErrorHandler = (error: unknown, request: FastifyRequest, reply: FastifyReply) => void

/** Sends any error as `application/problem+json`, and logs server errors. 5xx responses include the request ID. */
export function createProblemHandler(logError: ErrorLog): ErrorHandler {
  return (error, request, reply) => {
    const known = unconfirmedIfStored(toFlagsError(error), request)
    logError(error, known, request)
    request.problemCode = known.code
    if (known.retryAfterSeconds !== undefined) reply.header('retry-after', String(Math.ceil(known.retryAfterSeconds)))
    if (known.allow !== undefined) reply.header('allow', known.allow.join(', '))
    // Requests from worker threads have no address. Closing their connection would lose the response, so this removes
    // the header that Fastify may have set. The worker closes the connection to the client.
    if (request.socket.remoteAddress === undefined) reply.removeHeader('connection')
    else if (hasLargeUnreadBody(request.raw)) {
      reply.header('connection', 'close')
      // Strangers can flood the routes without a key.
      const { access } = request.routeOptions.config
      if (access && access.role !== 'open') lingerBeforeClose(request.socket)
    }
    if (known.status === 401) reply.header('www-authenticate', 'Bearer')
    const problem = withStatusForProxy(
      buildProblem(known, known.status >= 500 ? request.id : undefined),
      request.headers,
    )
    reply.code(problem.status).header('content-type', problemMediaType).send(JSON.stringify(problem))
  }
}

/** True if too much of the body is still unread for the connection to be worth keeping alive. */
export function hasLargeUnreadBody({ complete, headers }: IncomingMessage): boolean {
  if (complete) return false
  return headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > skippedBytesMax
}

/**
 * Handles all errors of the app. An unknown path returns 404 and an unsupported method 405, regardless of other errors
 * in the request.
 */
export function handleErrors(app: App, methodsOf: ListMethods, logError: ErrorLog): void {
  const respond = createProblemHandler(logError)
  app.setErrorHandler((error, request, reply) =>
    respond(request.is404 ? createRoutingError(request, methodsOf) : error, request, reply),
  )
  app.setNotFoundHandler((request, reply) => respond(createRoutingError(request, methodsOf), request, reply))
}

function createRoutingError({ method, url }: FastifyRequest, methodsOf: ListMethods): FlagsError {
  const path = url.split('?', 1)[0] as string
  const allow = methodsOf(path)
  if (allow.length > 0 && !allow.includes(method)) {
    return new FlagsError('METHOD_NOT_ALLOWED', `This path supports ${allow.join(', ')}.`, { allow })
  }
  return new FlagsError(
    'NOT_FOUND',
    'There is no such route. GET /openapi.json lists all routes. Encode a "/" within a key as %2F.',
  )
}

/** A connection with its current response, in the property that Node.js uses when the parser fails. */
type RespondingSocket = Socket & { readonly _httpMessage?: ServerResponse | null }

/** Statuses for errors of the Node.js parser, by code. All others return 400. */
const statusOfParserCode: Readonly<Record<string, 405 | 408 | 431>> = {
  HPE_INVALID_METHOD: 405,
  HPE_HEADER_OVERFLOW: 431,
  ERR_HTTP_REQUEST_TIMEOUT: 408,
}

/** Methods of the API. Those of the path are unknown, because the parser fails before the path. */
const methodsOfAll = 'GET, HEAD, POST, PUT, PATCH, DELETE'

/** An error of the Node.js parser, with the packet and the number of bytes parsed before the error. */
type ParserError = NodeJS.ErrnoException & { readonly rawPacket?: unknown; readonly bytesParsed?: number }

/** Returns the start of the line with the error. Complete requests can precede it in the packet. */
function brokenLine({ rawPacket, bytesParsed = 0 }: ParserError): string {
  if (!Buffer.isBuffer(rawPacket)) return ''
  const from = rawPacket.subarray(0, bytesParsed).lastIndexOf('\n') + 1
  return rawPacket.toString('latin1', from, from + 64)
}

/** Errors of connections that cannot carry a response. Node.js leaves it to this handler to close them. */
const codesWithoutResponse: readonly (string | undefined)[] = ['ECONNRESET', 'ERR_TLS_HANDSHAKE_TIMEOUT']

/** Responds to requests that Node's HTTP parser rejects: bad syntax, unknown methods, and oversized or slow headers. */
export function handleBrokenRequest(error: ParserError, socket: Socket): void {
  if (codesWithoutResponse.includes(error.code) || !socket.writable) {
    socket.destroy()
    return
  }
  // Answers complete earlier requests first. One of them may be a write, and its client needs the result.
  const responding = (socket as RespondingSocket)._httpMessage
  if (responding?.req.complete) {
    onClose(responding, () => handleBrokenRequest(error, socket))
    return
  }
  const known = statusOfParserCode[error.code ?? ''] ?? 400
  // A TLS handshake on a port without TLS also looks like an unknown method.
  const status = known === 405 && !/^[A-Z-]{1,32} \S/.test(brokenLine(error)) ? 400 : known
  const detail = {
    400: 'The request is not valid HTTP.',
    405: `No route supports this method. Use ${methodsOfAll}.`,
    408: 'The request did not arrive in time.',
    431: `The headers and the URL exceed ${headerBytesMax} bytes.`,
  }[status]
  const title = STATUS_CODES[status] ?? ''
  const code = status === 405 ? 'METHOD_NOT_ALLOWED' : 'MALFORMED'
  const body = JSON.stringify({ status, title, detail, code })
  socket.end(
    `HTTP/1.1 ${status} ${title}\r\nContent-Type: ${problemMediaType}\r\n${status === 405 ? `Allow: ${methodsOfAll}\r\n` : ''}` +
      `Content-Length: ${Buffer.byteLength(body)}\r\nConnection: close\r\n\r\n${body}`,
  )
}
