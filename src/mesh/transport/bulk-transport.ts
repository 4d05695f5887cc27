import type { ClientRequest } from 'node:http'
import type { RequestOptions, Agent as TlsAgent } from 'node:https'
import { bulkFrameBytesMax, bulkQueueBytesMax } from '../../base/limits.ts'
import { Agent, request } from '../../base/node-http.ts'
import type { Address } from '../../replica/ports.ts'
import type { Delivery } from './delivery.ts'
import type { Drops } from './drops.ts'
import type { Opened, Seal } from './seal.ts'

export interface BulkCounters {
  readonly bulkSent: number
  readonly bulkBytesSent: number
  readonly bulkReceived: number
  /** Frames that failed: the peer is not a member, was unreachable, rejected the frame or did not answer in time. */
  readonly bulkFailed: number
  /** Frames that exceeded the queue of their peer, or followed a failed one. */
  readonly bulkDropped: number
}

export interface BulkOptions {
  /** A separate seal, because datagrams overtake bulk frames by more than a replay window. */
  readonly seal: Seal
  readonly drops: Drops
  /** Returns the base URL of the member with this address. */
  readonly resolveUrl: (to: Address) => string | undefined
  readonly onDelivery: (delivery: Delivery) => void
}

/** The path for encrypted frames, below the base URL. */
const bulkPath = '/mesh/bulk'
/** Time without progress after which a request fails. The receiver reports progress every second. */
const timeoutMs = 5_000
/** Links with less than 8 Mbit/s get compressed frames. On faster ones, compression would take longer than sending. */
const slowBytesPerMs = 1_000
/** Smaller frames do not show the speed of a link. */
const measuredBytesMin = 4_096

interface Queue {
  readonly frames: Uint8Array[]
  bytes: number
}

/**
 * The default of one TCP keepalive per second would be a quarter of an idle cluster's traffic. Urgent frames get their
 * own connection.
 */
const keepAlive = { keepAlive: true, keepAliveMsecs: 60_000, maxSockets: 2, timeout: 60_000 }

/**
 * Sends frames as HTTP requests, one at a time per peer, so that they arrive in order. Drops failed frames. Urgent
 * frames have a queue of their own, because a slow link can need minutes for the others.
 */
export class BulkTransport {
  readonly #options: BulkOptions
  readonly #agent = new Agent(keepAlive)
  #tlsAgent: TlsAgent | undefined
  readonly #queues = new Map<Address, Queue>()
  readonly #urgentQueues = new Map<Address, Queue>()
  /** Peers behind a slow link that read compressed frames. */
  readonly #slow = new Set<Address>()
  readonly #counts = { bulkSent: 0, bulkBytesSent: 0, bulkReceived: 0, bulkFailed: 0, bulkDropped: 0 }
  #stopped = false

  constructor(options: BulkOptions) {
    this.#options = options
  }

  send(to: Address, frame: Uint8Array, isUrgent: boolean): void {
    const queues = isUrgent ? this.#urgentQueues : this.#queues
    const queue = queues.get(to)
    const waitingBytes = queue?.bytes ?? 0
    if (this.#stopped || waitingBytes + frame.length > bulkQueueBytesMax) {
      this.#counts.bulkDropped++
      return
    }
    if (queue !== undefined) {
      queue.frames.push(frame)
      queue.bytes += frame.length
      return
    }
    const fresh = { frames: [frame], bytes: frame.length }
    queues.set(to, fresh)
    void this.#drain(to, fresh, queues)
  }

  isSending(to: Address): boolean {
    return this.#queues.has(to)
  }

  /** Opens a body. Returns the frame and its sender, or null after counting the reason. */
  open(body: Uint8Array): { readonly from: Address; readonly frame: Uint8Array } | null {
    const opened = this.#options.seal.open(body)
    if (opened === null) return null
    const frame = extractFrame(opened)
    if (frame === null) {
      this.#options.drops.count('malformed')
      return null
    }
    this.#counts.bulkReceived++
    return { from: opened.from, frame }
  }

  /**
   * Returns the claimed sender from the first bytes of a body, null after counting the reason, or undefined if more
   * bytes are needed.
   */
  identifySender(beginning: Uint8Array): Address | null | undefined {
    const claim = this.#options.seal.peek(beginning)
    if (claim === null || claim === undefined) return claim
    if (claim.channel === 'bulk' || claim.channel === 'deflated') return claim.from
    this.#options.drops.count('malformed')
    return null
  }

  counters(): BulkCounters {
    return { ...this.#counts }
  }

  /** Continues under another address of this node. Connections from the earlier one no longer work. */
  move(address: Address): void {
    this.#options.seal.address = address
    this.#disconnect()
  }

  /** Drops pending frames and closes the connections. */
  stop(): void {
    this.#stopped = true
    this.#disconnect()
  }

  #disconnect(): void {
    this.#agent.destroy()
    this.#tlsAgent?.destroy()
  }

  async #drain(to: Address, queue: Queue, queues: Map<Address, Queue>): Promise<void> {
    for (let frame = queue.frames.shift(); frame !== undefined; frame = queue.frames.shift()) {
      const delivered = await this.#post(to, frame)
      queue.bytes -= frame.length
      // Later frames depend on a lost one, and a peer that hangs would delay each of them.
      if (!delivered) break
    }
    this.#counts.bulkDropped += queue.frames.length
    queues.delete(to)
  }

  async #post(to: Address, frame: Uint8Array): Promise<boolean> {
    const url = this.#stopped ? undefined : this.#options.resolveUrl(to)
    const body = url === undefined ? null : this.#seal(to, frame)
    const delivered = url !== undefined && body !== null && (await this.#deliver(to, url, body))
    if (delivered) {
      this.#counts.bulkSent++
      this.#counts.bulkBytesSent += body.length
    } else {
      this.#counts.bulkFailed++
    }
    return delivered
  }

  #seal(to: Address, frame: Uint8Array): Buffer | null {
    if (!this.#slow.has(to)) return this.#options.seal.seal('bulk', frame)
    const { deflateRawSync } = process.getBuiltinModule('node:zlib')
    return this.#options.seal.seal('deflated', deflateRawSync(frame))
  }

  /** Turns on compression if the link was slow, unless the peer is too old to support it. */
  #measure(to: Address, bytes: number, tookMs: number, readsDeflated: boolean): void {
    if (!readsDeflated) this.#slow.delete(to)
    else if (bytes < measuredBytesMin) return
    else if (bytes < tookMs * slowBytesPerMs) this.#slow.add(to)
    else this.#slow.delete(to)
  }

  async #deliver(to: Address, url: string, body: Buffer): Promise<boolean> {
    const startedMs = performance.now()
    const failure = await this.#request(`${url}${bulkPath}`, body, (readsDeflated) =>
      this.#measure(to, body.length, performance.now() - startedMs, readsDeflated),
    )
    if (!this.#stopped) this.#options.onDelivery({ to, url, startedMs, endedMs: performance.now(), failure })
    return failure === null
  }

  /** Returns null, or the cause of the failure. */
  #request(url: string, body: Buffer, onResponse: (readsDeflated: boolean) => void): Promise<string | null> {
    const tls = url.startsWith('https:')
    const options = {
      method: 'POST',
      headers: { 'content-type': 'application/octet-stream', 'content-length': body.length },
      // An idle timeout rather than a deadline, because a whole frame can take a long time on a slow link.
      timeout: timeoutMs,
    }
    return new Promise((resolve) => {
      const outgoing = tls ? this.#requestTls(url, options) : request(url, { ...options, agent: this.#agent })
      const fail = (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message)
      outgoing.on('error', fail)
      outgoing.on('timeout', () => {
        const progress = outgoing.socket?.connecting === false ? 'connected, but ' : ''
        outgoing.destroy(new Error(`${progress}no answer within ${timeoutMs / 1_000} s`))
      })
      outgoing.on('response', (response) => {
        const { statusCode = 500, headers } = response
        onResponse(headers['accept-encoding'] === 'deflate')
        response.on('error', fail)
        response.on('end', () => resolve(statusCode < 300 ? null : `status ${statusCode}`)).resume()
      })
      outgoing.end(body)
    })
  }

  #requestTls(url: string, options: RequestOptions): ClientRequest {
    // Loaded on demand, because most meshes do not use TLS.
    const https = process.getBuiltinModule('node:https')
    // Accepts any certificate, because frames are encrypted with the mesh key. Nodes therefore need no certificate
    // authority.
    this.#tlsAgent ??= new https.Agent({ ...keepAlive, rejectUnauthorized: false })
    return https.request(url, { ...options, agent: this.#tlsAgent })
  }
}

/** Returns the frame in an envelope, or null if it has none. */
function extractFrame({ channel, body }: Opened): Uint8Array | null {
  if (channel !== 'deflated') return channel === 'bulk' ? body : null
  const { inflateRawSync } = process.getBuiltinModule('node:zlib')
  try {
    return inflateRawSync(body, { maxOutputLength: bulkFrameBytesMax })
  } catch {
    // Damaged, or larger than any frame.
    return null
  }
}
