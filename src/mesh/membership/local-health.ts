/** Maximum slowdown. The value of Lifeguard. */
const slowdownMax = 8
/** A timer this late means that the process is short of CPU time. */
const lateTimerMs = 150
/** After a late timer, it usually takes this long to drain the datagram backlog. */
const catchUpMs = 2_000
/** Minimum time between two increases, because one pause causes several signs of trouble. */
const increaseEveryMs = 500
/** Each trouble-free period of this length reduces the slowdown by one. */
const recoveryMs = 1_500

/**
 * Slows the membership down while this node or its mesh is in trouble (local health in Lifeguard: Dadgar, Phillips,
 * Currey 2018). Signs of trouble are late timers, late answers, and suspicions against this node.
 *
 * Probes, suspicions and budgets use the clock of this class. It runs up to eight times slower than the real one, and
 * stands still while the process is paused. So trouble reduces the traffic, and a slow node declares no peer dead.
 */
export class LocalHealth {
  readonly #onChange: (slowdown: number) => void
  #slowdown = 1
  #troubleAtMs = Number.NEGATIVE_INFINITY
  #lateAtMs = Number.NEGATIVE_INFINITY
  #increasedAtMs = Number.NEGATIVE_INFINITY
  /** The real time and the slowed time at the last change of pace. */
  #base = { realMs: performance.now(), slowedMs: performance.now() }
  /** The real time for which the next tick is planned. */
  #dueMs = Number.POSITIVE_INFINITY

  constructor(onChange: (slowdown: number) => void = () => {}) {
    this.#onChange = onChange
  }

  /** 1 for a healthy node. */
  get slowdown(): number {
    return this.#slowdown
  }

  /** True while the node is reading datagrams that may have been queued for a long time. */
  get isBehind(): boolean {
    const realMs = performance.now()
    return realMs - this.#dueMs > lateTimerMs || realMs - this.#lateAtMs < catchUpMs
  }

  /** Returns the slowed time in milliseconds. */
  nowMs(): number {
    const { realMs, slowedMs } = this.#base
    return slowedMs + Math.max(0, Math.min(performance.now(), this.#dueMs) - realMs) / this.#slowdown
  }

  /** Records that the next tick is due after this real time. */
  expectTick(afterMs: number): void {
    this.#rebase()
    this.#dueMs = this.#base.realMs + afterMs
  }

  /** Records a tick. Returns its delay in milliseconds. */
  onTick(): number {
    const realMs = performance.now()
    const lateMs = Math.max(0, realMs - this.#dueMs)
    if (lateMs > lateTimerMs) {
      this.#lateAtMs = realMs
      this.onTrouble()
    } else if (this.#slowdown > 1 && realMs - this.#troubleAtMs >= recoveryMs) {
      this.#troubleAtMs = realMs
      this.#change(-1)
    }
    return lateMs
  }

  onTrouble(): void {
    const realMs = performance.now()
    this.#troubleAtMs = realMs
    if (this.#slowdown === slowdownMax || realMs - this.#increasedAtMs < increaseEveryMs) return
    this.#increasedAtMs = realMs
    this.#change(1)
  }

  #change(step: number): void {
    this.#rebase()
    this.#slowdown += step
    this.#onChange(this.#slowdown)
  }

  #rebase(): void {
    this.#base = { slowedMs: this.nowMs(), realMs: performance.now() }
  }
}
