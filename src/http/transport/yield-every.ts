import { setImmediate } from 'node:timers/promises'
import { sliceMs } from '../../base/limits.ts'

/** Streams that are written to before the operating system receives the data. */
const batchSize = 16

/**
 * Calls `act` for each of thousands of streams. This can take a quarter of a second, so it yields to the event loop in
 * between. When the function returns its promise, only a few calls have finished. Items that are added in the meantime
 * are included; removed items are not.
 */
export async function forEachYielding<Item>(
  items: Iterable<Item>,
  act: (item: Item) => void,
  turnMs = sliceMs,
): Promise<void> {
  let turnEndsMs = performance.now() + turnMs
  let done = 0
  for (const item of items) {
    act(item)
    if (++done % batchSize === 0) await writesOfNow()
    if (performance.now() < turnEndsMs) continue
    await setImmediate()
    turnEndsMs = performance.now() + turnMs
  }
}

/**
 * Resolves on the next tick, when Node.js passes the written data to the operating system. This takes several times as
 * long as writing, so it must count towards the time slice.
 */
function writesOfNow(): Promise<void> {
  return new Promise((done) => process.nextTick(done))
}

/**
 * Runs a generator and yields to the event loop every `sliceMs`. All generators share this time, and take turns, so
 * that evaluations wait no longer for ten of them than for one.
 */
export async function yieldEvery<T>(work: Generator<unknown, T>): Promise<T> {
  for (;;) {
    const endsMs = sliceEndsMs ?? startSlice()
    do {
      const step = work.next()
      if (step.done) return step.value
    } while (performance.now() < endsMs)
    await new Promise<void>((resume) => waiting.push(resume))
  }
}

/** The end of the time for generators in this turn of the event loop. Undefined if none has run yet. */
let sliceEndsMs: number | undefined
const waiting: (() => void)[] = []

/** Also schedules the next turn, which resumes the generator that has waited longest. */
function startSlice(): number {
  sliceEndsMs = performance.now() + sliceMs
  void setImmediate().then(() => {
    sliceEndsMs = undefined
    waiting.shift()?.()
  })
  return sliceEndsMs
}
