import type { FastifyRequest } from 'fastify'
import { FlagsError } from '../../base/errors.ts'
import { largeResponseBytesMin } from '../../base/limits.ts'
import { identifyBudgetHolder } from '../server/large-responses.ts'
import { borrowBuffer } from '../transport/body-buffers.ts'
import type { SharedQuota } from '../transport/shared-quota.ts'

/**
 * Collects the `results` of a response that is built with pauses. Any number of requests can be doing so at once, so
 * a long list counts against the budget for large responses while it grows, and is kept off the heap.
 */
export class ResultList implements Disposable {
  readonly #budget: SharedQuota
  readonly #request: FastifyRequest
  readonly #chunks: Buffer[] = []
  #holder = ''
  #text = ''
  #separator = ''

  constructor(budget: SharedQuota, request: FastifyRequest) {
    this.#budget = budget
    this.#request = request
  }

  /** Throws OVERLOADED. */
  add(json: string): void {
    this.#text += this.#separator + json
    this.#separator = ','
    if (this.#text.length < largeResponseBytesMin) return
    const chunk = Buffer.from(this.#text)
    this.#holder ||= identifyBudgetHolder(this.#request)
    if (!this.#budget.take(this.#holder, chunk.length)) {
      const message = 'This node has no memory left for large responses. Retry, or request fewer results at once.'
      throw new FlagsError('OVERLOADED', message, { retryAfterSeconds: 1 })
    }
    this.#chunks.push(chunk)
    this.#text = ''
  }

  /** Returns the JSON of `{ ...others, results }`. Releases the budget, which sending the response takes again. */
  finish(others: object = {}): string | Buffer {
    const head = JSON.stringify({ ...others, results: [] }).slice(0, -']}'.length)
    const tail = `${this.#text}]}`
    if (this.#chunks.length === 0) return head + tail
    const chunks = [Buffer.from(head), ...this.#chunks, Buffer.from(tail)]
    const json = borrowBuffer(chunks.reduce((sum, { length }) => sum + length, 0))
    let offset = 0
    for (const chunk of chunks) offset += chunk.copy(json, offset)
    this[Symbol.dispose]()
    return json
  }

  [Symbol.dispose](): void {
    for (const { length } of this.#chunks.splice(0)) this.#budget.give(this.#holder, length)
  }
}
