import type { Now } from '../base/clock.ts'
import type { Effects } from './ports.ts'

/** Each `yield` waits for the next step, and returns its time. */
export type MergeSteps = Generator<void, void, Now>

/**
 * Runs large merges one step per timer, so that other events are processed in between. They never interleave, because
 * each could then win over a part of the other.
 */
export class MergeQueue {
  readonly #effects: Pick<Effects, 'setTimer'>
  readonly #merges: MergeSteps[] = []

  constructor(effects: Pick<Effects, 'setTimer'>) {
    this.#effects = effects
  }

  get isMerging(): boolean {
    return this.#merges.length > 0
  }

  /** Runs `steps` up to its first `yield` right away. */
  add(steps: MergeSteps): void {
    steps.next()
    if (this.#merges.push(steps) === 1) this.#effects.setTimer({ kind: 'merge' }, 0)
  }

  onTimer(now: Now): void {
    this.step(now)
    if (this.isMerging) this.#effects.setTimer({ kind: 'merge' }, 0)
  }

  step(now: Now): void {
    if (this.#merges[0]?.next(now).done) this.#merges.shift()
  }
}
