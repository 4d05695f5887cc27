import type { IncomingMessage, ServerResponse } from 'node:http'
import { connectionsTurnMs } from '../../base/limits.ts'
import { writeChunk } from '../stream/write-chunk.ts'
import { Queue } from '../transport/event-loop-budget.ts'
import { forEachYielding } from '../transport/yield-every.ts'

/** Bytes of a stream that may wait in this thread. Further ones wait in the main thread, which limits slow readers. */
const waitingBytesMax = 16 * 1024

/**
 * Passes the event streams of the main thread on to their clients. A change arrives for thousands of streams together,
 * so the writes take turns with evaluations.
 */
export class EventRelay {
  readonly #responses = new Set<ServerResponse>()
  readonly #writes = new Queue<() => void>()
  #isWriting = false

  add(events: IncomingMessage, response: ServerResponse): void {
    let queuedBytes = 0
    const isFull = () => queuedBytes + response.writableLength > waitingBytesMax
    function resume(): void {
      if (!isFull()) events.resume()
    }
    events.on('data', (bytes: Buffer) => {
      queuedBytes += bytes.length
      if (isFull()) events.pause()
      this.#inTurn(() => {
        queuedBytes -= bytes.length
        if (this.#responses.has(response)) writeChunk(response, bytes, '', resume)
        resume()
      })
    })
    events.once('close', () => this.#inTurn(() => (events.complete ? response.end() : response.destroy())))
    this.#responses.add(response)
    response.once('close', () => {
      this.#responses.delete(response)
      events.destroy()
    })
  }

  endAll(): void {
    for (const response of this.#responses) response.end()
    this.#responses.clear()
  }

  #inTurn(write: () => void): void {
    this.#writes.push(write)
    if (this.#isWriting) return
    this.#isWriting = true
    setImmediate(() => void this.#writeAll())
  }

  async #writeAll(): Promise<void> {
    while (this.#writes.length > 0) await forEachYielding(this.#writes.drain(), (write) => write(), connectionsTurnMs)
    this.#isWriting = false
  }
}
