import type { Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { connectionEvent } from './connection-event.ts'
import { DeferredRequests } from './deferred-requests.ts'
import type { EventLoopBudget } from './event-loop-budget.ts'
import { HeldResponses, type RawResponse } from './held-responses.ts'
import { connectionsCheckedMs } from './limits.ts'
import { type ReadRequest, readRequest } from './read-request.ts'
import { onInput } from './shared-input.ts'
import { whileListening } from './while-listening.ts'

/**
 * Returns undefined if it cannot answer. It then has changed nothing. `address` is that of the connection.
 */
export type RawHandler = (request: ReadRequest, address: string | undefined) => RawResponse | undefined

export interface RawRequests {
  readonly answer: RawHandler
  /**
   * Receives the bytes of each request before any check, and must not keep them. If it has done what is urgent, and the
   * client does not wait for the response, it returns the request that the server processes later.
   */
  readonly notice?: (request: Buffer) => Buffer | undefined
}

/** What the connections of a server share. */
interface Reading extends RawRequests, Pick<EventLoopBudget, 'take'> {
  readonly server: Server
  /** Functions that pass the received bytes of a connection to `node:http`, for connections with such bytes. */
  readonly holding: Set<() => void>
  readonly answers: HeldResponses
  readonly deferred: DeferredRequests
}

/**
 * A connection with its current response, in the property that Node.js uses, and with the state of its stream. Both are
 * undocumented.
 */
type Connection = Socket & {
  readonly _httpMessage?: ServerResponse | null
  /** While `readingMore` is true, Node.js does not request more data after each packet. */
  readonly _readableState: { readingMore: boolean }
}

/**
 * Answers common requests from the bytes of the connection, without the objects that `node:http` creates for each
 * request (docs/decisions/047). `node:http` owns the connection with its timeouts and errors. It receives the first
 * request of each connection, requests that `answer` leaves or that do not wait for the previous response, and all
 * requests while the server has another listener for them.
 */
export function handleRawRequests(server: Server, requests: RawRequests, take: EventLoopBudget['take']): void {
  const [holding, answers, deferred] = [new Set<() => void>(), new HeldResponses(server), new DeferredRequests()]
  const reading: Reading = { ...requests, server, take, holding, answers, deferred }

  function passAll(): void {
    for (const pass of holding) pass()
  }

  server.on(connectionEvent(server), (socket: Connection) => readRequests(socket, reading))
  // `node:http` limits the time until a body arrives.
  whileListening(server, connectionsCheckedMs, passAll)
  // `node:http` would close connections whose request or answer it does not know.
  beforeClosingIdle(server, () => {
    deferred.processAll()
    passAll()
    answers.sendAll()
  })
}

function readRequests(socket: Connection, reading: Reading): void {
  const toHttp = takeInput(socket)
  if (!toHttp) return
  const { server, holding, answers } = reading
  /** Received bytes that are not processed yet. */
  let pending: Buffer | null = null
  /** True while a request waits for its turn, and while it waits among the patient ones. */
  let [isWaiting, isPostponed] = [false, false]
  /** Bytes until `node:http` expects a new request. Infinity if only `node:http` can tell. */
  let missingBytes = 0

  function release(): void {
    pending = null
    isPostponed = false
    holding.delete(pass)
  }

  function pass(request = pending && readRequest(pending)): void {
    answers.send(socket)
    if (pending === null) return
    const bytes = pending
    release()
    missingBytes = request?.missingBytes ?? Number.POSITIVE_INFINITY
    toHttp?.(bytes)
  }

  function run(): void {
    isWaiting = false
    const request = pending && readRequest(pending)
    // Some clients send the body separately, and networks split long headers.
    if (request?.body.length === 0 && request.missingBytes > 0) return
    const isWhole = request?.missingBytes === 0 && socket.writable
    const answered = isWhole ? reading.answer(request, socket.remoteAddress) : undefined
    if (answered) {
      release()
      answers.add(socket, answered)
    } else pass(request)
  }

  function resume(): void {
    if (!isPostponed) return
    if (isIdle(socket, server)) run()
    else pass()
    // Writing takes most of the time, so it must count towards the turn of the deferred requests.
    answers.send(socket)
  }

  onInput(socket, (bytes) => {
    resume()
    answers.send(socket)
    if (missingBytes > 0) {
      missingBytes -= bytes.length
      if (missingBytes < 0) missingBytes = Number.POSITIVE_INFINITY
      toHttp(bytes)
      return
    }
    pending = pending ? Buffer.concat([pending, bytes]) : bytes
    const isEarly = isWaiting
    isWaiting = false
    isPostponed = false
    const later = reading.notice?.(pending)
    if (later && !isEarly) {
      pending = later
      isPostponed = true
      reading.deferred.add(resume)
    } else if (isEarly || !isIdle(socket, server)) pass()
    else {
      holding.add(pass)
      isWaiting = true
      reading.take(socket, run)
    }
    if (pending === bytes) pending = Buffer.from(bytes)
  })
  // `node:http` answers a request that the client leaves incomplete.
  socket.prependListener('end', pass).prependListener('end', resume)
  socket.once('close', release)
}

/** True if the next request of a connection can skip `node:http`. */
function isIdle(socket: Connection, server: Server): boolean {
  // `_httpMessage` is null after the first response, while no other is in progress.
  return socket._httpMessage === null && socket.writableLength === 0 && server.listenerCount('request') < 2
}

/** Removes and returns the function that passes received bytes to `node:http`. */
function takeInput(socket: Connection): ((bytes: Buffer) => void) | undefined {
  const [toHttp] = socket.listeners('data') as ((bytes: Buffer) => void)[]
  if (!toHttp) return undefined
  socket.removeListener('data', toHttp)
  // A connection delivers its data without requests for more, which take 5 % of the time of an evaluation.
  socket._readableState.readingMore = true
  // `node:http` may keep the bytes.
  return (bytes) => toHttp(Buffer.from(bytes))
}

function beforeClosingIdle(server: Server, act: () => void): void {
  const closeIdleConnections = server.closeIdleConnections.bind(server)
  server.closeIdleConnections = () => {
    act()
    closeIdleConnections()
  }
}
