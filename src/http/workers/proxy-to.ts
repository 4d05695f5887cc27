import { once } from 'node:events'
import type { IncomingHttpHeaders, IncomingMessage, RequestListener } from 'node:http'
import { connect, type Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { streamStalledMs } from '../../base/limits.ts'
import { Agent, request as send } from '../../base/node-http.ts'
import { hasLargeUnreadBody } from '../server/errors.ts'
import { buildProblem, type Problem, problemMediaType } from '../server/problem.ts'
import { withStatusForProxy } from '../server/safe-retries.ts'
import { lingerBeforeClose } from '../transport/linger.ts'
import { onClose } from '../transport/on-close.ts'
import type { EventRelay } from './event-relay.ts'
import { streamIdHeader } from './relayed-streams.ts'

/** Headers that apply to a single connection and are not forwarded. */
const ofConnection = new Set([
  'connection',
  'keep-alive',
  'transfer-encoding',
  'upgrade',
  'te',
  'expect',
  streamIdHeader,
])

/**
 * Proxies requests to the thread that listens at a local socket. Appends the address of the connection to
 * `X-Forwarded-For`, which that thread trusts because no other program can reach the socket. Calls `onAnswered` for
 * each successful request.
 */
export function proxyTo(
  socketPath: () => string,
  streams: Pick<EventRelay, 'add'>,
  onAnswered: (request: IncomingMessage) => void,
  stalledMs = streamStalledMs,
): RequestListener {
  const agent = new Agent({ keepAlive: true })
  agent.createConnection = (_options, onConnected) => {
    connectTo(socketPath).then(
      (socket) => onConnected?.(null, socket),
      (error) => onConnected?.(error, undefined as never),
    )
    return undefined
  }
  return (request, response) => {
    const { method, url: path, socket } = request
    if (socket.destroyed) return
    let isAnswered = false
    const onward = send(
      { socketPath: socketPath(), agent, method, path, headers: forwardHeaders(request) },
      (result) => {
        isAnswered = true
        const { statusCode = 502, headers } = result
        if (statusCode < 400) onAnswered(request)
        const isRejected = statusCode >= 400 && hasLargeUnreadBody(request)
        if (isRejected) lingerBeforeClose(socket)
        const isLast = isRejected || headers.connection === 'close' || response.getHeader('connection') === 'close'
        response.writeHead(statusCode, { ...without(headers), ...(isLast && { connection: 'close' }) })
        // While the client does not read, this thread does not notice that the main thread has closed the response.
        response.setTimeout(stalledMs, () => response.writableLength > 0 && response.destroy())
        // Event streams start before their first event.
        if (headers['content-length'] === undefined) response.flushHeaders()
        // Not `pipeline`, which creates an abort signal and an error for each response.
        result.once('close', () => result.complete || response.destroy())
        if (headers[streamIdHeader] === undefined) result.pipe(response)
        else streams.add(Number(headers[streamIdHeader]), result, response)
      },
    )
    // The progress of a large frame. See `readFrame`.
    onward.on('information', ({ statusCode }) => {
      if (statusCode === 102) response.writeProcessing()
    })
    // A request can be rejected before its body was read. Later errors do not matter.
    onward.on('error', () => {
      if (isAnswered || response.destroyed) return
      const mayHaveWritten = method !== 'GET' && method !== 'HEAD' && (onward.socket?.bytesWritten ?? 0) > 0
      const problem = withStatusForProxy(mayHaveWritten ? unconfirmed : gone, request.headers)
      response
        .writeHead(problem.status, { 'content-type': problemMediaType, 'retry-after': '1' })
        .end(JSON.stringify(problem))
    })
    onClose(response, () => {
      if (!response.writableFinished || !request.complete) onward.destroy()
    })
    if (request.readableEnded) onward.end()
    else request.pipe(onward)
  }
}

/** Connects to the other thread. If its socket was deleted, waits up to two seconds for the replacement. */
async function connectTo(socketPath: () => string): Promise<Socket> {
  for (let retries = 20; ; retries--) {
    const socket = connect(socketPath())
    try {
      await once(socket, 'connect')
      return socket
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || retries === 0) throw error
      await delay(100)
    }
  }
}

const gone: Problem = {
  status: 503,
  title: 'Service Unavailable',
  detail: 'This node is not responding because it is shutting down or recovering. Retry, or use another node.',
  code: 'OVERLOADED',
}

const unconfirmed = buildProblem({
  code: 'WRITE_UNCONFIRMED',
  message:
    "This node's main thread stopped responding after it received the request. Read the current state before you retry.",
  faults: [],
})

function forwardHeaders({ method, headers, socket }: IncomingMessage): IncomingHttpHeaders {
  const own = without(headers)
  for (const name of Object.keys(own))
    if (name.startsWith('x-forwarded-') && name !== 'x-forwarded-prefix') delete own[name]
  const sent = headers['x-forwarded-for']
  const peer = socket.remoteAddress ?? ''
  own['x-forwarded-for'] = sent === undefined ? peer : `${sent}, ${peer}`
  // Node.js infers from the method whether a body follows, so this states it explicitly.
  if (headers['transfer-encoding'] !== undefined) own['transfer-encoding'] = 'chunked'
  else if (headers['content-length'] === undefined && method !== 'GET' && method !== 'HEAD') own['content-length'] = '0'
  return own
}

function without(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  const left: IncomingHttpHeaders = {}
  for (const name in headers) if (!ofConnection.has(name)) left[name] = headers[name]
  return left
}
