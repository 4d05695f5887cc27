import { setImmediate } from 'node:timers/promises'
import { catchUpMsMax, requestsSliceMs, sliceMs } from '../limits.ts'
import type { Steps } from './steps.ts'

/** Requests get up to this multiple of a slice's time to catch up, which leaves about an eighth for long work. */
const catchUpFactor = 7
/** An idle iteration of the event loop takes a few microseconds. One that takes this long has handled several requests. */
const busyIterationMs = 0.1

interface Slice {
  /** When the slice ended. */
  readonly atMs: number
  readonly workedMs: number
}

/** The time at which long work began in this iteration of the event loop. Undefined if none has run yet. */
let sliceStartMs: number | undefined
let lastPause: Slice = { atMs: 0, workedMs: 0 }
/** The last slice, if its work finished without a pause, so that requests had no chance to catch up. */
let lastFinish: Slice | undefined
let isCatchingUp = false
const waiting: (() => void)[] = []

/**
 * Runs long work, yielding to the event loop after `budgetMs`. All jobs on a thread share this budget and take turns,
 * so ten jobs delay evaluations no more than one does. The first step runs synchronously.
 */
export async function yieldEvery<Result>(steps: Steps<Result>, budgetMs = sliceMs): Promise<Result> {
  const iterator = steps[Symbol.iterator]()
  for (;;) {
    const startMs = sliceStartMs ?? startSlice()
    const resumedMs = performance.now()
    let nowMs: number
    do {
      const step = iterator.next()
      nowMs = performance.now()
      if (step.done) {
        // Quick jobs, such as the checks of a small write, count as ordinary requests.
        if (nowMs - resumedMs > requestsSliceMs) lastFinish = { atMs: nowMs, workedMs: nowMs - startMs }
        return step.value
      }
    } while (nowMs < startMs + budgetMs)
    lastPause = { atMs: nowMs, workedMs: nowMs - startMs }
    lastFinish = undefined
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
  const nowMs = performance.now()
  // Time still owed to requests shortens this slice. Otherwise a series of short jobs would never pause.
  const owedMs = lastFinish ? Math.max(0, catchUpDeadlineMs(lastFinish) - nowMs) : 0
  sliceStartMs = nowMs - owedMs / catchUpFactor
  void setImmediate().then(() => {
    sliceStartMs = undefined
    if (waiting.length > 0 && !isCatchingUp) void resumeAfterRequests()
  })
  return sliceStartMs
}

function catchUpDeadlineMs({ atMs, workedMs }: Slice): number {
  return atMs + Math.min(catchUpMsMax, catchUpFactor * (workedMs - requestsSliceMs))
}

/**
 * Lets the requests that arrived during a slice finish first. They get only `requestsSliceMs` per iteration, so with a slice
 * in every iteration, their backlog would grow for as long as the work runs.
 */
async function resumeAfterRequests(): Promise<void> {
  const deadlineMs = catchUpDeadlineMs(lastPause)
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
