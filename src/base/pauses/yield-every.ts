import { setImmediate } from 'node:timers/promises'
import { sliceMs } from '../limits.ts'
import type { Steps } from './steps.ts'

/** The time at which long work began in this turn of the event loop. Undefined if none has run yet. */
let sliceStartMs: number | undefined
const waiting: (() => void)[] = []

/**
 * Runs long work, and yields to the event loop after `turnMs`. All work of a thread shares this time and takes turns,
 * so that evaluations wait no longer for ten jobs than for one. The first step runs before the function returns.
 */
export async function yieldEvery<Result>(steps: Steps<Result>, turnMs = sliceMs): Promise<Result> {
  const iterator = steps[Symbol.iterator]()
  for (;;) {
    const endsMs = (sliceStartMs ?? startSlice()) + turnMs
    do {
      const step = iterator.next()
      if (step.done) return step.value
    } while (performance.now() < endsMs)
    await new Promise<void>((resume) => waiting.push(resume))
  }
}

/** Ends a step of long work that awaits other things and so cannot be a generator. Pauses if its time is used up. */
export async function endStep(): Promise<void> {
  await yieldEvery([undefined])
}

/** Calls `act` for each item as one step. Includes the items that a set or a queue receives during a pause. */
export function forEachYielding<Item>(
  items: Iterable<Item>,
  act: (item: Item) => void,
  turnMs?: number,
): Promise<void> {
  function* actOnEach(): Steps {
    for (const item of items) yield act(item)
  }
  return yieldEvery(actOnEach(), turnMs)
}

/** Also schedules the next turn, which resumes the work that has waited longest. */
function startSlice(): number {
  sliceStartMs = performance.now()
  void setImmediate().then(() => {
    sliceStartMs = undefined
    waiting.shift()?.()
  })
  return sliceStartMs
}
