import { type Random, randomFraction } from '../../base/random.ts'

/** Delay before the views of two members are compared after a difference. It doubles from there. */
const firstMs = 250
const lastMs = 10_000
/** Time without changes after which gossip has probably delivered what it can. */
const quietMs = 750

/** Decides when to compare views of the mesh, which finds changes that gossip missed. */
export class ViewComparison {
  readonly #random: Random
  #dueMs = 0
  #gapMs = firstMs
  #comparedMs = 0

  constructor(random: Random) {
    this.#random = random
  }

  get dueMs(): number {
    return this.#dueMs
  }

  /** Compares often again, because views differ. */
  hasten(): void {
    this.#gapMs = firstMs
  }

  /** Views always differ during a burst of changes, so schedule the comparison for after it. Returns its time. */
  onChange(nowMs: number): number {
    this.hasten()
    this.#dueMs = Math.min(nowMs + quietMs * (0.75 + randomFraction(this.#random) / 2), this.#comparedMs + lastMs)
    return this.#dueMs
  }

  /** Makes the next comparison due immediately, and hastens the following ones. */
  restart(): void {
    this.hasten()
    this.#dueMs = 0
  }

  /** Returns whether a comparison is due, and schedules the next one. */
  isDue(nowMs: number): boolean {
    if (nowMs < this.#dueMs) return false
    this.#comparedMs = nowMs
    this.#gapMs = Math.min(lastMs, this.#gapMs * 2)
    this.#dueMs = nowMs + this.#gapMs * (0.75 + randomFraction(this.#random) / 2)
    return true
  }
}
