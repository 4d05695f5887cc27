import type { EventQueue } from './event-queue.ts'

/** Processor time of a real node in milliseconds, from a profile of 100 nodes that have just started. */
export const costMs = { timer: 0.05, received: 0.1, perByte: 0.0003, sent: 0.08 }
/** Datagrams that the socket of a busy process holds. */
const backlogMax = 2_000
/** Datagrams that libuv reads between two checks of the timers. */
const readsPerTurn = 32

interface Job {
  readonly costMs: number
  readonly run: () => void
}

/** The event loop of one process. It runs one job at a time, and timers before datagrams. */
export class Processor {
  /** Each job takes this many times its usual cost. With 0, jobs take no time. */
  slowness = 0
  readonly #queue: EventQueue
  readonly #timers: Job[] = []
  readonly #datagrams: Job[] = []
  #readsLeft = 0
  #isBusy = false
  #isPaused = false
  #spentMs = 0

  constructor(queue: EventQueue) {
    this.#queue = queue
  }

  onTimer(run: () => void): void {
    this.#timers.push({ costMs: costMs.timer, run })
    this.#work()
  }

  onDatagram(bytes: number, run: () => void): void {
    if (this.#datagrams.length < backlogMax)
      this.#datagrams.push({ costMs: costMs.received + bytes * costMs.perByte, run })
    this.#work()
  }

  /** Adds to the cost of the current job. */
  spend(ms: number): void {
    this.#spentMs += ms
  }

  /** Stops the process for some time, like SIGSTOP. Its socket continues to receive. */
  pause(durationMs: number): void {
    this.#isPaused = true
    this.#queue.after(durationMs, () => {
      this.#isPaused = false
      this.#work()
    })
  }

  #work(): void {
    while (!this.#isBusy && !this.#isPaused) {
      const job = this.#next()
      if (job === undefined) return
      this.#isBusy = true
      this.#spentMs = job.costMs
      job.run()
      this.#isBusy = this.slowness > 0
      if (this.#isBusy) this.#queue.after(this.#spentMs * this.slowness, () => this.#resume())
    }
  }

  #resume(): void {
    this.#isBusy = false
    this.#work()
  }

  #next(): Job | undefined {
    if (this.#readsLeft === 0 || this.#datagrams.length === 0) {
      if (this.#timers.length > 0) return this.#timers.shift()
      this.#readsLeft = readsPerTurn
    }
    this.#readsLeft = this.#datagrams.length > 1 ? this.#readsLeft - 1 : 0
    return this.#datagrams.shift()
  }
}
