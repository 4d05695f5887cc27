import type { Now } from '../base/clock.ts'
import { sliceMs } from '../base/limits.ts'

/**
 * Call it about every millisecond during long work. Yields to other work after `sliceMs`, or earlier before a step that
 * takes `nextMs`.
 */
export type Pause = (nextMs?: number) => Promise<void>

/** `delay` resolves after the given number of milliseconds. */
export function createPause(now: () => Now, delay: (ms: number) => Promise<void>): Pause {
  let turnEndsMs = Number.NEGATIVE_INFINITY
  return async (nextMs = 0) => {
    if (now().monotonicMs + nextMs < turnEndsMs) return
    await delay(0)
    turnEndsMs = now().monotonicMs + sliceMs
  }
}

/** Steps between two checks of the clock. A step takes up to tens of microseconds. */
const stepsAtOnce = 20

/** Runs an iterator to its end, and yields to other work between its steps. */
export async function runWithPauses(work: Iterable<unknown>, pause: Pause): Promise<void> {
  let steps = 0
  for (const _ of work) if (++steps % stepsAtOnce === 0) await pause()
}

/** Does the same for work whose single steps can take a millisecond, and returns its result. */
export async function resultWithPauses<T>(work: Generator<unknown, T>, pause: Pause): Promise<T> {
  for (let step = work.next(); ; step = work.next()) {
    if (step.done) return step.value
    await pause()
  }
}

/** Returns the result of such work without a pause. */
export function resultOf<T>(work: Generator<unknown, T>): T {
  for (let step = work.next(); ; step = work.next()) if (step.done) return step.value
}
