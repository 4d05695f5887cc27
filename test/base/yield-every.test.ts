import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { catchUpMsMax, connectionsSliceMs, requestsSliceMs, sliceMs } from '../../src/base/limits.ts'
import { yieldEvery } from '../../src/base/pauses/yield-every.ts'

let nowMs = 0

/** Starts late enough that earlier work owes requests no time. */
async function useFakeClock(): Promise<void> {
  await setImmediate()
  nowMs = Math.max(nowMs, Math.ceil(performance.now())) + catchUpMsMax
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => clock.mockRestore())
}

test('generators take turns, so that one turn of the event loop has the slice of only one', async () => {
  let turn = 0
  const steps: { turn: number; job: number }[] = []
  function* work(job: number) {
    for (let i = 0; i < 3; i++) {
      yield
      // Only steps after the first pause count, because each generator starts immediately.
      if (turn > 0) steps.push({ turn, job })
      for (const endMs = performance.now() + sliceMs; performance.now() < endMs; );
    }
    return job
  }
  let results: readonly number[] | undefined
  void Promise.all([0, 1, 2, 3].map((job) => yieldEvery(work(job)))).then((all) => {
    results = all
  })
  for (turn = 1; !results; turn++) await setImmediate()
  expect(results).toEqual([0, 1, 2, 3])
  expect(new Set(steps.map((step) => step.turn)).size).toBe(steps.length)
  expect(new Set(steps.slice(0, 4).map(({ job }) => job)).size).toBe(4)
})

test.each([
  ['an idle event loop does not delay long work', 0, sliceMs, 1],
  ['requests can catch up after each slice, but cannot starve long work', 1, sliceMs, 28],
  ['work in short slices continues in every turn', 1, connectionsSliceMs, 1],
])('%s', async (_, requestsMs, turnMs, turnsPerSlice) => {
  let turn = 0
  await useFakeClock()
  const turns: number[] = []
  function* work() {
    while (turns.push(turn) < 4) {
      nowMs += turnMs
      yield
    }
  }
  void yieldEvery(work(), turnMs)
  while (turns.length < 4) {
    turn++
    nowMs += requestsMs
    await setImmediate()
  }
  expect(turns).toEqual([0, 1, 2, 3].map((slice) => slice * turnsPerSlice))
})

test.each([
  ['requests can catch up during a series of short jobs', 3, 0.125, 0.25],
  ['jobs that take no longer than a turn of requests never wait', 1, 0.5, 0.5],
])('%s', async (_, jobMs, shareMin, shareMax) => {
  let [workedMs, isWorking] = [0, false]
  await useFakeClock()
  const startMs = nowMs
  function* work() {
    isWorking = true
    for (let step = 0; step < jobMs; step++) {
      nowMs++
      workedMs++
      yield
    }
    isWorking = false
  }
  while (workedMs < 100 || isWorking) {
    if (!isWorking) void yieldEvery(work())
    nowMs += requestsSliceMs
    await setImmediate()
  }
  expect(workedMs / (nowMs - startMs)).toBeGreaterThanOrEqual(shareMin)
  expect(workedMs / (nowMs - startMs)).toBeLessThanOrEqual(shareMax)
})
