import { setTimeout as delay, setImmediate } from 'node:timers/promises'
import { connectionsTurnMs } from '../../base/limits.ts'
import { Queue } from './event-loop-budget.ts'

/**
 * Milliseconds without a new request after which the waiting ones are processed. Short, because a proxy with few
 * connections sends more only after the responses.
 */
const quietMs = 20
/** Milliseconds after which requests are processed although more arrive. */
export const deferredMsMax = 1_000

/** Postpones requests whose clients do not wait for the response, while more of them arrive. */
export class DeferredRequests {
  readonly #waiting = new Queue<() => void>()
  #addedMs = 0
  #isRunning = false

  add(process: () => void): void {
    this.#waiting.push(process)
    this.#addedMs = performance.now()
    if (!this.#isRunning) void this.#run()
  }

  processAll(): void {
    for (const process of this.#waiting.drain()) process()
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    const latestMs = performance.now() + deferredMsMax
    while (this.#waiting.length > 0) {
      const nowMs = performance.now()
      if (nowMs < Math.min(this.#addedMs + quietMs, latestMs)) await delay(quietMs)
      else await this.#processUntil(nowMs + connectionsTurnMs)
    }
    this.#isRunning = false
  }

  async #processUntil(endMs: number): Promise<void> {
    for (const process of this.#waiting.drain()) {
      process()
      if (performance.now() >= endMs) break
    }
    await setImmediate()
  }
}
