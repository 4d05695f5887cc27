import { setImmediate } from 'node:timers/promises'
import type { FastifyRequest } from 'fastify'
import { FlagsError } from '../../base/errors.ts'
import { requestStepsMax, responseBytesMax, sliceMs } from '../../base/limits.ts'

/** Steps between two reads of the clock: about 50 µs, so that many small flags are not slowed down. */
const stepsBetweenLooks = 5_000
/** Fixed cost of an evaluation in steps, for finding the flag and building the response. */
export const stepsAnItem = 20

/**
 * Limits the work of one request. Counts steps before they run, and bytes while the response grows. Beyond a limit, the
 * client receives an error, in a list only for the affected item. Longer work yields to the event loop every `sliceMs`,
 * and stops when the client disconnects.
 */
export class WorkBudget {
  readonly #request: FastifyRequest
  #steps = 0
  #bytes = 0
  #lookAt = stepsBetweenLooks
  #sliceStartMs = performance.now()

  constructor(request: FastifyRequest) {
    this.#request = request
  }

  /** Throws LIMIT_EXCEEDED if the request would exceed its steps. */
  spendSteps(steps: number): void {
    const spent = this.#steps + steps + stepsAnItem
    if (spent > requestStepsMax) {
      throw new FlagsError(
        'LIMIT_EXCEEDED',
        `The request takes more than ${requestStepsMax} steps to evaluate. Send fewer evaluations per request.`,
      )
    }
    this.#steps = spent
  }

  /** Throws LIMIT_EXCEEDED if the response would exceed its size. */
  spendBytes(bytes: number): void {
    if (this.#bytes + bytes > responseBytesMax) {
      throw new FlagsError('LIMIT_EXCEEDED', `The response would exceed ${responseBytesMax} bytes. Request less.`)
    }
    this.#bytes += bytes
  }

  /**
   * Returns a promise to await if the time slice is over, otherwise undefined. Rejects if the client has disconnected.
   */
  pause(): Promise<void> | undefined {
    if (this.#steps < this.#lookAt) return undefined
    this.#lookAt = this.#steps + stepsBetweenLooks
    if (performance.now() - this.#sliceStartMs < sliceMs) return undefined
    return this.#letOthers()
  }

  async #letOthers(): Promise<void> {
    await setImmediate()
    if (this.#request.raw.socket.destroyed) throw new FlagsError('LIMIT_EXCEEDED', 'The client has disconnected.')
    this.#sliceStartMs = performance.now()
  }
}
