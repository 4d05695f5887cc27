import { connect, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'

export interface Request {
  /** Default: POST. */
  readonly method?: 'GET' | 'POST' | 'OPTIONS'
  readonly path: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: object | string
}

export function encodeRequest({ method, path, headers, body }: Request): Buffer {
  const json = typeof body === 'object' ? JSON.stringify(body) : (body ?? '')
  const all = { host: 'flags.example', ...headers, ...(body && { 'content-length': json.length }) }
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`)
  return Buffer.from(`${method ?? 'POST'} ${path} HTTP/1.1\r\n${lines.join('')}\r\n${json}`)
}

export interface Requests {
  readonly origin: string
  /** Returns the bytes of request number `index`. */
  readonly next: (index: number) => Buffer
  /** The status of every response. */
  readonly status: number
  /** True to open a connection for each request. */
  readonly reconnects?: boolean
}

const connections = 64
const input = Buffer.allocUnsafeSlow(256 * 1024)

/** Keeps 64 connections busy with a fixed number of requests. Unlike wrk, it needs no whole seconds. */
export class RequestSender {
  readonly #load: Requests
  readonly #sockets: (Socket | undefined)[] = []
  /** Per connection: called when a whole response has arrived, with its bytes of body. */
  readonly #waiting: PromiseWithResolvers<number>[] = []
  #sent = 0

  constructor(load: Requests) {
    this.#load = load
  }

  /** Resolves to the mean bytes of the bodies. Rejects if a response has another status. */
  async send(count: number): Promise<number> {
    const { next, reconnects } = this.#load
    const end = this.#sent + count
    let bytes = 0
    const sendInTurn = async (index: number) => {
      while (this.#sent < end) {
        this.#waiting[index] = Promise.withResolvers()
        this.#sockets[index] ??= this.#open(index)
        this.#sockets[index].write(next(this.#sent++))
        const length = await this.#waiting[index].promise
        bytes += length
        if (reconnects) this.#close(index)
      }
    }
    await Promise.all(Array.from({ length: connections }, (_, index) => sendInTurn(index)))
    return bytes / count
  }

  #close(index: number): void {
    this.#sockets[index]?.destroy()
    this.#sockets[index] = undefined
  }

  #open(index: number): Socket {
    const { protocol, hostname: host, port } = new URL(this.#load.origin)
    const start = `HTTP/1.1 ${this.#load.status}`
    let [bodyBytes, missingBytes] = [0, 0]
    /** The first packet of a response contains all of its headers. */
    const callback = (length: number): boolean => {
      if (missingBytes === 0) {
        const head = input.toString('latin1', 0, input.indexOf('\r\n\r\n') + 4)
        if (!head.startsWith(start)) this.#waiting[index]?.reject(new Error(input.toString('latin1', 0, length)))
        bodyBytes = Number(/content-length: (\d+)/i.exec(head)?.[1] ?? 0)
        missingBytes = head.length + bodyBytes
      }
      missingBytes -= length
      if (missingBytes === 0) this.#waiting[index]?.resolve(bodyBytes)
      return true
    }
    const options = { host, port: Number(port), noDelay: true, onread: { buffer: input, callback } }
    const socket = protocol === 'https:' ? connectTls({ ...options, rejectUnauthorized: false }) : connect(options)
    // A server closes idle connections. The next request opens a new one.
    socket.on('end', () => {
      if (this.#sockets[index] !== socket) return
      this.#close(index)
      this.#waiting[index]?.reject(new Error(`${this.#load.origin} has closed a connection`))
    })
    return socket.on('error', (error) => this.#waiting[index]?.reject(error))
  }
}
