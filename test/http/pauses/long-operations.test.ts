// @module-tag heavy

import { expect, test, vi } from 'vitest'
import { bodyBytesMax, catchUpMsMax } from '../../../src/base/limits.ts'
import { describeApi } from '../../../src/http/openapi/document.ts'
import { createNewTestbed } from '../testbed.ts'

const flags = Array.from({ length: 50 }, (_, i) => ({ key: `flag-${i}` }))

/** Counts the turns of the event loop during an action, with a clock that makes long work pause after every step. */
async function countTurns(act: () => Promise<unknown>): Promise<number> {
  // Ends the slice of the previous test, which began by another clock.
  await new Promise(setImmediate)
  let [nowMs, turns] = [performance.now(), 0]
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => {
    nowMs += catchUpMsMax
    return nowMs
  })
  let immediate = setImmediate(function count() {
    turns++
    immediate = setImmediate(count)
  })
  await act().finally(() => {
    clearImmediate(immediate)
    clock.mockRestore()
  })
  return turns
}

test.each([
  ['/reports/diff?environments=default,staging', 1],
  ['/audit/export', 1],
  // One step prepares the flag, and one serializes it.
  ['/export', 2],
])('GET %s can pause between flags', async (url, stepsPerFlag) => {
  const { send } = await createNewTestbed()
  await send('POST', '/import', { flags })
  expect(await countTurns(() => send('GET', url))).toBeGreaterThanOrEqual(stepsPerFlag * (flags.length - 1))
})

test('the OpenAPI document can pause for each route', async () => {
  const routes = (await createNewTestbed()).routes.slice(0, 50)
  const turns = await countTurns(() => describeApi(routes, { version: '1', keyed: false }))
  expect(turns).toBeGreaterThanOrEqual(50)
})

test('a large body is parsed with pauses', async () => {
  const { send } = await createNewTestbed()
  await send('GET', '/whoami')
  const body = { flags: Array.from({ length: 100 }, () => 'x'.repeat(bodyBytesMax / 10)) }
  // The invalid query ends the request as soon as its body is parsed.
  expect(await countTurns(() => send('POST', '/import?mode=unknown', body))).toBeGreaterThanOrEqual(100)
})
