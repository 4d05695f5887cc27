import type { LocalHealth } from './local-health.ts'

/** The longest pause, which limits the time until a node notices that it is slow or was paused. */
const pauseMsMax = 1_000

/** Membership's only recurring timer. An idle node wakes when something is due rather than at a fixed rate. */
export class MembershipTimer {
  readonly #health: LocalHealth
  readonly #tick: (lateMs: number) => number
  #timer: NodeJS.Timeout | undefined
  #dueMs = Number.POSITIVE_INFINITY

  /** `tick` receives its delay, and returns the time of the next call on the slowed clock. */
  constructor(health: LocalHealth, tick: (lateMs: number) => number) {
    this.#health = health
    this.#tick = tick
  }

  start(): void {
    this.#plan(this.#tick(this.#health.onTick()))
  }

  /** Moves the next call forward to this time on the slowed clock. */
  hasten(dueMs: number): void {
    if (this.#timer !== undefined && dueMs < this.#dueMs) this.#plan(dueMs)
  }

  stop(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
  }

  #plan(dueMs: number): void {
    const { slowdown } = this.#health
    const nowMs = this.#health.nowMs()
    // Timers can fire a millisecond early.
    const afterMs = Math.min(pauseMsMax, Math.max(0, Math.ceil((dueMs - nowMs) * slowdown)) + 2)
    this.#dueMs = nowMs + afterMs / slowdown
    this.#health.expectTick(afterMs)
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.start(), afterMs)
  }
}
