import type { YieldEvery } from '../../src/base/pauses/steps.ts'

/** Returns a function that runs long work, and awaits `pause` after each step. */
export function pauseWith(pause: () => unknown): YieldEvery {
  return async (steps) => {
    const iterator = steps[Symbol.iterator]()
    for (let step = iterator.next(); ; step = iterator.next()) {
      if (step.done) return step.value
      await pause()
    }
  }
}
