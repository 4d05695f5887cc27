import type { FastifyRequest } from 'fastify'
import { FlagsError } from '../../base/errors.ts'
import { endStep } from '../../base/pauses/yield-every.ts'
import { Semaphore } from '../transport/semaphore.ts'

/**
 * Limits how many expensive reads of one kind are in progress. Each can hold tens of megabytes across its pauses, and
 * they all share one thread, so running more of them at once would take more memory without finishing any sooner.
 */
export class ReadQueue {
  readonly #slots: Semaphore

  constructor(slots: number) {
    this.#slots = new Semaphore(slots)
  }

  /** Waits for a slot. `read` must not send the response, because a slow client would then keep the slot. */
  run<Result>(read: () => Result | Promise<Result>, request?: Pick<FastifyRequest, 'raw'>): Promise<Result> {
    return this.#slots.take(async () => {
      await endStep()
      if (request?.raw.socket.destroyed) throw new FlagsError('LIMIT_EXCEEDED', 'The client has disconnected.')
      return read()
    })
  }
}

export interface ReadQueues {
  /** For reads that decode much of the audit log. */
  readonly history: ReadQueue
  /** For one flag's versions, which people need quickly during an incident. */
  readonly flagHistory: ReadQueue
  /** For reads that join the users of long segments, which should not wait behind the audit log. */
  readonly segments: ReadQueue
  /** For the impact of changes, which can keep 20,000 example contexts at a time. */
  readonly impact: ReadQueue
}

export function createReadQueues(): ReadQueues {
  // With two slots, a single slow read does not hold up the quick ones.
  return {
    history: new ReadQueue(2),
    flagHistory: new ReadQueue(2),
    segments: new ReadQueue(1),
    impact: new ReadQueue(3),
  }
}
