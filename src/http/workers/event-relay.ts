import type { IncomingMessage, ServerResponse } from 'node:http'
import { connectionsSliceMs } from '../../base/limits.ts'
import { isShared } from '../stream/backlog.ts'
import { isEncrypted, writeFrame, writeInSlices } from '../stream/write-frame.ts'
import { onClose } from '../transport/on-close.ts'
import { StepQueue } from '../transport/step-queue.ts'
import type { EventBatch } from './relayed-streams.ts'

/** The connection of a stream. */
interface Reader {
  readonly response: ServerResponse
  /** True while the main thread waits until the client has read everything. */
  isAwaited: boolean
  /** True while `writeInSlices` writes a frame. */
  isSliced: boolean
  readonly onFlushed: () => void
}

/**
 * Writes the main thread's events to a worker's clients (see `RelayedStreams`). A change reaches thousands of streams
 * at once, so the writes are interleaved with evaluations.
 */
export class EventRelay {
  readonly #onReady: (id: number) => void
  readonly #readers = new Map<number, Reader>()
  readonly #frames = new Map<number, Buffer>()
  readonly #work = new StepQueue(connectionsSliceMs)

  /** `onReady` receives the id of a stream that is new, or whose client has read what the main thread waits for. */
  constructor(onReady: (id: number) => void) {
    this.#onReady = onReady
  }

  /** Adds a stream whose headers were sent. `upstream` is the response of the main thread, which has no body. */
  add(id: number, upstream: IncomingMessage, response: ServerResponse): void {
    const onFlushed = () => {
      if (!reader.isAwaited || reader.isSliced || response.writableLength > 0) return
      reader.isAwaited = false
      this.#onReady(id)
    }
    const reader: Reader = { response, isAwaited: false, isSliced: false, onFlushed }
    this.#readers.set(id, reader)
    upstream.resume()
    onClose(response, () => {
      this.#readers.delete(id)
      upstream.destroy()
    })
    this.#onReady(id)
  }

  take({ frames, writes, waiting, ended, released }: EventBatch): void {
    for (const [number, { buffer }] of frames) this.#frames.set(number, Buffer.from(buffer))
    for (const [i, id] of writes.ids.entries()) {
      const frame = this.#frames.get(writes.frames[i] as number) as Buffer
      this.#inTurn(id, (reader) => write(reader, frame, writes.texts[i] as string))
    }
    for (const id of waiting) this.#inTurn(id, awaitReading)
    for (const id of ended) this.#inTurn(id, ({ response }) => response.end())
    for (const number of released) this.#frames.delete(number)
  }

  /** Ends all streams. Closing a server waits for other requests, but streams do not end without this. */
  endAll(): void {
    for (const { response } of this.#readers.values()) response.end()
    this.#readers.clear()
  }

  #inTurn(id: number, act: (reader: Reader) => void): void {
    this.#work.push(() => {
      const reader = this.#readers.get(id)
      if (reader) act(reader)
    })
  }
}

function write(reader: Reader, frame: Buffer, text: string): void {
  const { response, onFlushed } = reader
  reader.isSliced = isShared(frame) && isEncrypted(response)
  if (!reader.isSliced) writeFrame(response, frame, text, onFlushed)
  else {
    writeInSlices(response, frame, text, (bytesLeft) => {
      reader.isSliced = bytesLeft > 0
      onFlushed()
    })
  }
}

function awaitReading(reader: Reader): void {
  reader.isAwaited = true
  reader.onFlushed()
}
