import type { Server } from 'node:http'
import type { Socket } from 'node:net'
import { responseStalledMs } from '../../base/limits.ts'
import { STATUS_CODES } from '../../base/node-http.ts'
import { nodeTime } from '../../base/node-time.ts'
import { closeWhenSent } from './raw-connections.ts'
import { Queue } from './request-scheduler.ts'

export interface RawResponse {
  readonly status: number
  readonly headers: Readonly<Record<string, string | number>>
  /** A string has one character for each byte if `content-length` equals its length, and is otherwise sent in UTF-8. */
  readonly body: string | Buffer
  /** True to close the connection afterwards. */
  readonly isLast?: true
  /** Set for a large body. Must be called when the client has read it, or the connection has closed. */
  readonly onRead?: (() => void) | undefined
}

/** A connection with its response until this is sent. */
interface Served extends Socket {
  flagsAnswer?: RawResponse | undefined
}

/**
 * Batches the responses of one event loop turn. A client on the same machine then wakes up once for all of them, and a
 * wakeup costs more than an evaluation. Holds at most one response per connection.
 */
export class HeldResponses {
  readonly #sockets = new Queue<Served>()
  readonly #server: Pick<Server, 'keepAliveTimeout'>

  constructor(server: Pick<Server, 'keepAliveTimeout'>) {
    this.#server = server
  }

  add(socket: Served, response: RawResponse): void {
    // Large responses would only fill the memory.
    if (response.onRead) {
      write(socket, response, this.#server.keepAliveTimeout)
      return
    }
    if (this.#sockets.length === 0) setImmediate(() => this.sendAll())
    socket.flagsAnswer = response
    this.#sockets.push(socket)
  }

  /** Sends the response of a connection, if there is one. Must precede its next response and its end. */
  send(socket: Served): void {
    const response = socket.flagsAnswer
    if (!response) return
    socket.flagsAnswer = undefined
    if (socket.writable) write(socket, response, this.#server.keepAliveTimeout)
  }

  sendAll(): void {
    for (let socket = this.#sockets.shift(); socket; socket = this.#sockets.shift()) this.send(socket)
  }
}

/** Picks the body's encoding. ASCII is the same in UTF-8 and latin1, and latin1 is faster. */
export function chooseEncoding({ headers, body }: RawResponse): 'latin1' | 'utf8' {
  return Number(headers['content-length'] ?? 0) === body.length ? 'latin1' : 'utf8'
}

function write(socket: Socket, response: RawResponse, keepAliveMs: number): void {
  const { status, headers, body, isLast, onRead } = response
  let text = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n`
  for (const name in headers) text += `${name}: ${headers[name]}\r\n`
  const connection = isLast ? 'close' : `keep-alive\r\nKeep-Alive: timeout=${Math.floor(keepAliveMs / 1_000)}`
  text += `Date: ${dateNow()}\r\nConnection: ${connection}\r\n\r\n`
  const encoding = chooseEncoding(response)
  const onSent = onRead && limitStalling(socket, onRead)
  if (typeof body === 'string') socket.write(text + body, encoding, onSent)
  else {
    // One system call for both.
    socket.cork()
    socket.write(text, 'latin1')
    socket.write(body, onSent)
    socket.uncork()
  }
  if (isLast) closeWhenSent(socket)
}

/** Shortens the timeout of a connection until the returned function is called. */
function limitStalling(socket: Socket, onRead: () => void): () => void {
  const idleMs = socket.timeout ?? 0
  socket.setTimeout(responseStalledMs)
  return () => {
    onRead()
    socket.setTimeout(idleMs)
  }
}

let dateSecond = 0
let date = ''

/** Returns the time of the node, from which clients correct their clocks. */
function dateNow(): string {
  const second = Math.floor(nodeTime.wallMs() / 1_000)
  if (second !== dateSecond) [dateSecond, date] = [second, new Date(second * 1_000).toUTCString()]
  return date
}
