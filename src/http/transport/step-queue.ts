import { forEachYielding } from '../../base/pauses/yield-every.ts'
import { Queue } from './request-scheduler.ts'

/** Runs steps in their order, and yields to the event loop after `turnMs`. */
export class StepQueue {
  readonly #steps = new Queue<() => void>()
  readonly #turnMs: number
  #isRunning = false

  constructor(turnMs: number) {
    this.#turnMs = turnMs
  }

  push(step: () => void): void {
    this.#steps.push(step)
    if (!this.#isRunning) void this.#run()
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    try {
      do await forEachYielding(this.#steps.drain(), (step) => step(), this.#turnMs)
      while (this.#steps.length > 0)
    } finally {
      this.#isRunning = false
    }
  }
}
