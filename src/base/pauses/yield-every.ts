import { setImmediate } from 'node:timers/promises'
import { catchUpMsMax, requestsSliceMs, sliceMs } from '../limits.ts'
import type { Steps } from './steps.ts'

/** Requests get up to this multiple of a slice's time to catch up, which leaves a quarter for long work. */
const catchUpFactor = 3
/** An idle iteration of the event loop takes a few microseconds. One that takes this long has handled several requests. */
const busyIterationMs = 0.1

/** The time at which long work began in this iteration of the event loop. Undefined if none has run yet. */
let sliceStartMs: number | undefined
let lastPause = { atMs: 0, workedMs: 0 }
let isCatchingUp = false
const waiting: (() => void)[] = []

/**
 * Runs long work, and yields to the event loop after `budgetMs`. All work of a thread shares this time and takes turns,
 * so that evaluations wait no longer for ten jobs than for one. The first step runs before the function returns.
 */
export async function yieldEvery<Result>(steps: Steps<Result>, budgetMs = sliceMs): Promise<Result> {
  const iterator = steps[Symbol.iterator]()
  for (;;) {
    const startMs = sliceStartMs ?? startSlice()
    let nowMs: number
    do {
      const step = iterator.next()
      if (step.done) return step.value
      nowMs = performance.now()
    } while (nowMs < startMs + budgetMs)
    lastPause = { atMs: nowMs, workedMs: nowMs - startMs }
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
  budgetMs?: number,
): Promise<void> {
  function* actOnEach(): Steps {
    for (const item of items) yield act(item)
  }
  return yieldEvery(actOnEach(), budgetMs)
}

/** Also schedules the next iteration, which resumes the work that has waited longest. */
function startSlice(): number {
  sliceStartMs = performance.now()
  void setImmediate().then(() => {
    sliceStartMs = undefined
    if (waiting.length > 0 && !isCatchingUp) void resumeAfterRequests()
  })
  return sliceStartMs
}

/**
 * Lets the requests that arrived during a slice finish first. They get only `requestsSliceMs` per iteration, so with a slice
 * in every iteration, their backlog would grow for as long as the work runs.
 */
async function resumeAfterRequests(): Promise<void> {
  const deadlineMs = lastPause.atMs + Math.min(catchUpMsMax, catchUpFactor * (lastPause.workedMs - requestsSliceMs))
  let iterationStartMs = lastPause.atMs
  isCatchingUp = true
  for (let nowMs = performance.now(); nowMs < deadlineMs; nowMs = performance.now()) {
    if (nowMs - iterationStartMs < busyIterationMs) break
    iterationStartMs = nowMs
    await setImmediate()
  }
  isCatchingUp = false
  waiting.shift()?.()
}
