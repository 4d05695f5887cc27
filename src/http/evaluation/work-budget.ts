import type { FastifyRequest } from 'fastify'
import { FlagsError } from '../../base/errors.ts'
import { requestStepsMax, responseBytesMax } from '../../base/limits.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import { yieldEvery } from '../../base/pauses/yield-every.ts'

/** Fixed cost of an evaluation in steps, for finding the flag and building the response. */
export const stepsPerItem = 20

/**
 * Limits the work for one request. Steps are counted before they run, and bytes as the response grows. Exceeding a
 * limit is an error, which in a list only affects that item.
 */
export class WorkBudget {
  readonly #request: FastifyRequest
  #steps = 0
  #bytes = 0

  constructor(request: FastifyRequest) {
    this.#request = request
  }

  /** Throws LIMIT_EXCEEDED if the request would exceed its steps. */
  checkSteps(steps: number, items: number): void {
    if (this.#steps + steps + items * stepsPerItem > requestStepsMax) {
      throw new FlagsError(
        'LIMIT_EXCEEDED',
        `The request takes more than ${requestStepsMax} steps to evaluate. Send fewer evaluations per request.`,
      )
    }
  }

  /** Checks the steps, and counts them. */
  spendSteps(steps: number, items = 1): void {
    this.checkSteps(steps, items)
    this.#steps += steps + items * stepsPerItem
  }

  /** Throws LIMIT_EXCEEDED if the response would exceed its size. */
  spendBytes(bytes: number): void {
    if (this.#bytes + bytes > responseBytesMax) {
      throw new FlagsError('LIMIT_EXCEEDED', `The response would exceed ${responseBytesMax} bytes. Request less.`)
    }
    this.#bytes += bytes
  }

  /** Throws LIMIT_EXCEEDED if the client has left. */
  checkConnection(): void {
    if (this.#request.raw.socket.destroyed) throw new FlagsError('LIMIT_EXCEEDED', 'The client has disconnected.')
  }

  /** Runs work with pauses. Rejects when the client has disconnected. */
  run<Result>(steps: Steps<Result>): Promise<Result> {
    return yieldEvery(this.#whileConnected(steps[Symbol.iterator]()))
  }

  *#whileConnected<Result>(steps: Iterator<unknown, Result>): Steps<Result> {
    for (let step = steps.next(); ; step = steps.next()) {
      if (step.done) return step.value
      yield
      this.checkConnection()
    }
  }
}
