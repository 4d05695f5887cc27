import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { DeferredRequests, deferredMsMax } from '../../../src/http/transport/deferred-requests.ts'

test('deferred requests are processed in order, even if more of them arrive without a pause', async () => {
  const deferred = new DeferredRequests()
  const processed: number[] = []
  const deadlineMs = performance.now() + 30 * deferredMsMax
  let added = 0
  while (processed.length === 0 && performance.now() < deadlineMs) {
    const number = added++
    deferred.add(() => processed.push(number))
    await setImmediate()
  }
  expect(processed.length).toBeGreaterThan(0)
  await expect.poll(() => processed.length).toBe(added)
  expect(processed.every((number, i) => number === i)).toBe(true)
})
