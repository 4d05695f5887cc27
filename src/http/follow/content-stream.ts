import type { FastifyReply } from 'fastify'
import { connectionsSliceMs } from '../../base/limits.ts'
import type { ClientKind } from '../../receipts/client.ts'
import type { StreamClient } from '../../receipts/stream-client.ts'
import type { RouteServices } from '../services.ts'
import { isShared } from '../stream/backlog.ts'
import { acceptsGzip, encodeOwnFrame } from '../stream/gzip-frames.ts'
import { noteStream } from '../stream/note-clients.ts'
import { openClientStream } from '../stream/open-client-stream.ts'
import type { EventStream } from '../stream/sse.ts'
import { onClose } from '../transport/on-close.ts'
import { StepQueue } from '../transport/step-queue.ts'
import { readPosition } from './position.ts'
import type { Content, Update } from './updates.ts'

export type ContentStreamDeps = Pick<
  RouteServices,
  'catalog' | 'changes' | 'clients' | 'frames' | 'isAdmitted' | 'node' | 'nodes' | 'streams' | 'updates'
>

export interface StreamedContent extends Content {
  /** True if each event is large, so that the stream is compressed from its start. */
  readonly isBulky?: boolean
  /** Returns the event `flags`. */
  buildFrame(update: Update): Buffer | Promise<Frame>
  /** Returns a probable mistake of the client. */
  warning(): string | undefined
}

export interface Frame {
  readonly bytes: Buffer
  /** Returns the frame for a stream in gzip. */
  compress(): Buffer | Promise<Buffer>
}

/** Bytes of an event above which a plain stream ends, so that the client receives it compressed with its next one. */
const plainBytesMax = 256 * 1024
/** Interval in which a stale stream checks whether it is ready. No change of flags announces that. */
const recheckMs = 1_000
const noFrame = Buffer.alloc(0)
/** Thousands of streams can wait for the same frame. */
const laterSteps = new StepQueue(connectionsSliceMs)

const readyEvent = stateEvent('ready')

function stateEvent(state: 'ready' | 'stale', warning?: string): string {
  return `event: state\ndata: ${JSON.stringify({ state, warning })}\n\n`
}

/** Formats the `flags` event, which carries a client's definitions or results. */
export function* formatFlagsEvent(json: Iterable<string>): Iterable<string> {
  yield 'event: flags\ndata: '
  yield* json
  yield '\n\n'
}

/**
 * Sends a client its flags, its status and confirmation requests for receipts (docs/protocol.md). Invariant: `ready`
 * and confirmation requests are only sent after all content that this node has at that time.
 */
export class ContentStream {
  readonly #reply: FastifyReply
  readonly #content: StreamedContent
  readonly #deps: ContentStreamDeps
  #stream: EventStream | undefined
  #client: StreamClient | undefined
  #position: string
  #state = ''
  #warning: string | undefined
  #isGzip = false
  /** True while a frame is being created. */
  #isWaiting = false
  #recheck: NodeJS.Timeout | undefined

  constructor(reply: FastifyReply, content: StreamedContent, deps: ContentStreamDeps) {
    this.#reply = reply
    this.#content = content
    this.#deps = deps
    this.#position = readPosition(reply.request.headers)
  }

  /** Starts the response. Receipts count the client if it has a `kind`. Rejects with the error for the client. */
  async open(kind?: ClientKind): Promise<FastifyReply> {
    const [reply, content] = [this.#reply, this.#content]
    const { changes, clients, updates } = this.#deps
    await updates.catchUp(content, this.#position)
    const startedMs = performance.now()
    const update = updates.after(content, this.#position)
    const first = update.isDue ? await content.buildFrame(update) : noFrame
    const isSmall = Buffer.isBuffer(first)
    this.#isGzip = (content.isBulky || (!isSmall && isShared(first.bytes))) && acceptsGzip(reply.request)
    const frame = isSmall ? this.#encode(first) : await this.#encodeFrame(first)
    if (reply.raw.destroyed) return reply
    this.#warning = content.warning()
    // The response ends with its connection. As a chunk, each event would pass the socket in four parts.
    reply.header('connection', 'close').raw.removeHeader('transfer-encoding')
    this.#stream = openClientStream(reply, { isGzip: this.#isGzip, catchUp: this.#tell }, this.#deps)
    this.#client = kind && noteStream(clients, reply, { kind, canAnswer: true })
    // The position proves what the client has, even if a proxy holds this stream and its questions back.
    if (this.#client && !update.isDue && update.ahead.length === 0) this.#client.currentMs = startedMs
    onClose(reply.raw, changes.join(this.#tell))
    this.#send(update, frame, startedMs)
    this.#tell()
    return reply
  }

  readonly #tell = (): void => {
    if (this.#isWaiting || this.#reply.raw.destroyed) return
    const update = this.#deps.updates.after(this.#content, this.#position)
    const frame = update.isDue ? this.#content.buildFrame(update) : noFrame
    if (Buffer.isBuffer(frame)) this.#send(update, this.#encode(frame), Number.POSITIVE_INFINITY)
    else this.#sendLater(update, frame).catch(() => this.#reply.raw.destroy())
  }

  async #sendLater(update: Update, creation: Promise<Frame>): Promise<void> {
    const startedMs = performance.now()
    this.#isWaiting = true
    const created = await creation
    const needsGzip = !this.#isGzip && created.bytes.length > plainBytesMax
    if (needsGzip && acceptsGzip(this.#reply.request)) return this.#stream?.end()
    const frame = await this.#encodeFrame(created)
    laterSteps.push(() => {
      this.#isWaiting = false
      if (this.#send(update, frame, startedMs)) this.#tell()
    })
  }

  /** `frame` has the changes until the monotonic time `coveredMs`. Returns false if the client is behind. */
  #send({ position, ahead, isDue }: Update, frame: Buffer, coveredMs: number): boolean {
    const { frames, node } = this.#deps
    const isStale = ahead.length > 0 || node.isStale()
    if (isStale) this.#recheckLater()
    if (isDue) this.#warning &&= this.#content.warning()
    const isUsual = !isStale && this.#warning === undefined
    const stateFrame = isUsual ? readyEvent : stateEvent(isStale ? 'stale' : 'ready', this.#warning)
    const question = ahead.length === 0 && this.#client?.takeQuestion(node.id, coveredMs)
    const text = (stateFrame === this.#state ? '' : stateFrame) + (question ? frames.question('native', question) : '')
    if ((isDue || text) && !this.#stream?.push(frame, text)) return false
    this.#position = position
    this.#state = stateFrame
    return true
  }

  #recheckLater(): void {
    this.#recheck = this.#recheck?.refresh() ?? setTimeout(() => laterSteps.push(this.#tell), recheckMs).unref()
  }

  #encode(frame: Buffer): Buffer {
    return this.#isGzip && frame.length > 0 ? encodeOwnFrame(frame) : frame
  }

  #encodeFrame(frame: Frame): Buffer | Promise<Buffer> {
    return this.#isGzip ? frame.compress() : frame.bytes
  }
}
