import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { connectionsSliceMs, sliceMs } from '../../src/base/limits.ts'
import { yieldEvery } from '../../src/base/pauses/yield-every.ts'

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
  ['requests can catch up after each slice, but cannot starve long work', 1, sliceMs, 12],
  ['work in short slices continues in every turn', 1, connectionsSliceMs, 1],
])('%s', async (_, requestsMs, turnMs, turnsPerSlice) => {
  let [nowMs, turn] = [0, 0]
  await setImmediate()
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => clock.mockRestore())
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
