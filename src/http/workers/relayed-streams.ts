import type { ServerResponse } from 'node:http'
import { Socket } from 'node:net'
import { Writable } from 'node:stream'
import { streamBacklogBytesMax } from '../../base/limits.ts'
import { isShared } from '../stream/backlog.ts'
import { onClose } from '../transport/on-close.ts'

/** The header in which the main thread tells the proxying worker a stream's ID. */
export const streamIdHeader = 'flags-relayed-stream'

/** What the main thread has written to the streams of one worker in a turn of the event loop. */
export interface EventBatch {
  /** The frames that the worker does not have yet, by number. */
  readonly frames: Map<number, Uint8Array>
  /** Per write: the id of its stream, the number of its frame, and a text in Latin-1 that follows. */
  readonly writes: { readonly ids: number[]; readonly frames: number[]; readonly texts: string[] }
  /** The streams that wait until their clients have read everything. */
  readonly waiting: number[]
  readonly ended: number[]
  /** The numbers of the frames that later batches do not use. */
  readonly released: number[]
}

const noFrame = Buffer.alloc(0)

/**
 * The event streams whose connections belong to workers (docs/decisions/035). The main thread decides what a stream
 * receives, and the worker writes it: see `EventRelay`. Invariants:
 * 1. A worker receives a frame once, for any number of streams.
 * 2. A stream passes on about `streamBacklogBytesMax`, and then waits until its client has read them. Further data
 *    waits in this thread, where the limits for slow readers apply.
 * 3. A large frame counts as unsent until the client has read it.
 */
export class RelayedStreams {
  readonly #streams = new Map<number, RelayedStream>()
  #lastId = 0
  #hasWorkers = false

  /** Adds a worker. Returns the function for the ids of its streams that are ready for more data. */
  connect(send: (batch: EventBatch) => void): (ids: readonly number[]) => void {
    const outbox = new Outbox(send)
    this.#hasWorkers = true
    return (ids) => {
      for (const id of ids) this.#streams.get(id)?.resume(outbox)
    }
  }

  /** Returns the destination for a new response's events. Without workers, that is the response itself. */
  readonly openSink = (response: Writable): Writable => {
    if (!this.#hasWorkers || !hasConnection(response)) return response
    const id = ++this.#lastId
    const stream = new RelayedStream(id, response)
    this.#streams.set(id, stream)
    onClose(stream, () => this.#streams.delete(id))
    return stream
  }
}

/** False for requests within the process. */
function hasConnection(response: Writable): response is ServerResponse {
  return 'socket' in response && response.socket instanceof Socket
}

/** A stream of a worker. Its response carries only the headers, and shows both threads when the other has closed it. */
class RelayedStream extends Writable {
  readonly #id: number
  readonly #response: ServerResponse
  /** Undefined until the worker has received the headers. */
  #outbox: Outbox | undefined
  #isWaiting = true
  #unreadBytes = 0
  /** Continues the current write when the client has read everything. */
  #onRead: (() => void) | undefined
  #largeFrame: Buffer | undefined

  constructor(id: number, response: ServerResponse) {
    super({ decodeStrings: false })
    this.#id = id
    this.#response = response.setHeader(streamIdHeader, id)
    onClose(response, () => this.destroy())
    process.nextTick(() => response.flushHeaders())
  }

  resume(outbox: Outbox): void {
    const onRead = this.#onRead
    this.#outbox = outbox
    this.#isWaiting = false
    this.#unreadBytes = 0
    this.#onRead = undefined
    this.#releaseFrame()
    onRead?.()
  }

  override _write(data: Buffer | string, encoding: BufferEncoding, done: () => void): void {
    const outbox = this.#outbox
    if (!outbox || this.#isWaiting) {
      this.#onRead = () => this._write(data, encoding, done)
      return
    }
    outbox.write(this.#id, data)
    this.#unreadBytes += data.length
    this.#isWaiting = this.#unreadBytes > streamBacklogBytesMax
    if (this.#isWaiting) outbox.batch().waiting.push(this.#id)
    if (typeof data !== 'string' && isShared(data)) {
      outbox.hold(data)
      this.#largeFrame = data
      this.#onRead = done
    } else done()
  }

  override _destroy(_error: Error | null, done: () => void): void {
    this.#releaseFrame()
    if (this.writableFinished) {
      this.#outbox?.batch().ended.push(this.#id)
      this.#response.end()
    } else this.#response.destroy()
    done()
  }

  #releaseFrame(): void {
    if (this.#largeFrame) this.#outbox?.release(this.#largeFrame)
    this.#largeFrame = undefined
  }
}

/** Collects the batches of one worker, and knows which frames it has. */
class Outbox {
  readonly #send: (batch: EventBatch) => void
  readonly #frames = new Map<Buffer, { readonly number: number; holders: number }>()
  /** The frames that the current batch has added, and holds until it is sent. */
  readonly #added: Buffer[] = []
  #batch: EventBatch | undefined
  #lastNumber = 0

  constructor(send: (batch: EventBatch) => void) {
    this.#send = send
  }

  batch(): EventBatch {
    if (this.#batch) return this.#batch
    const writes = { ids: [], frames: [], texts: [] }
    const batch: EventBatch = { frames: new Map(), writes, waiting: [], ended: [], released: [] }
    setImmediate(() => {
      for (const frame of this.#added.splice(0)) this.release(frame)
      this.#batch = undefined
      this.#send(batch)
    })
    this.#batch = batch
    return batch
  }

  /** Joins a text with the previous write of its stream, because each write takes a system call. */
  write(id: number, data: Buffer | string): void {
    const { ids, frames, texts } = this.batch().writes
    const isText = typeof data === 'string'
    if (!isText || ids.at(-1) !== id) {
      ids.push(id)
      frames.push(this.#registerFrame(isText ? noFrame : data).number)
      texts.push('')
    }
    if (isText) texts[texts.length - 1] += data
  }

  /** Makes the worker keep a frame for further streams until `release`. */
  hold(frame: Buffer): void {
    this.#registerFrame(frame).holders++
  }

  release(frame: Buffer): void {
    const entry = this.#registerFrame(frame)
    if (--entry.holders > 0) return
    this.#frames.delete(frame)
    this.batch().released.push(entry.number)
  }

  #registerFrame(frame: Buffer): { readonly number: number; holders: number } {
    return this.#frames.getOrInsertComputed(frame, () => {
      const number = ++this.#lastNumber
      // A copy, because a message would contain the whole memory of a view.
      this.batch().frames.set(number, new Uint8Array(frame))
      this.#added.push(frame)
      return { number, holders: 1 }
    })
  }
}
