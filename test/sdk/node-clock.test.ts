import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { NodeClock } from '../../src/sdk/connection/node-clock.ts'
import { connect, startTestbed } from './testbed.ts'

const nodeMs = Date.UTC(2026, 5, 1, 12)
const hour = 3_600_000

beforeEach(() => {
  vi.useFakeTimers({ now: nodeMs, toFake: ['Date'] })
})
afterEach(() => {
  vi.useRealTimers()
})

test('a clock that agrees with the whole seconds of the nodes is left alone', () => {
  const clock = new NodeClock()
  vi.setSystemTime(nodeMs + 700)
  clock.learn(new Date(nodeMs).toUTCString(), nodeMs + 600)
  expect(clock.now()).toBe(nodeMs + 700)
})

test.each([-24 * hour, -1_500, 1_500, 24 * hour])('a clock that is %i ms off is corrected to the second', (offMs) => {
  const clock = new NodeClock()
  vi.setSystemTime(nodeMs + offMs)
  clock.learn(new Date(nodeMs).toUTCString(), nodeMs + offMs)
  expect(Math.abs(clock.now() - nodeMs)).toBeLessThan(1_000)
})

test('a response without a readable date changes nothing', () => {
  const clock = new NodeClock()
  for (const date of [null, '', 'soon']) clock.learn(date, nodeMs)
  expect(clock.now()).toBe(nodeMs)
})

test('schedules follow the clock of the node, not of the device', async () => {
  vi.useRealTimers()
  const bed = await startTestbed()
  const inAnHour = new Date(Date.now() + hour).toISOString()
  const switchSchedule = [{ at: inAnHour, enabled: true }]
  await bed.send('PUT', '/flags/sale', { enabled: false, switchSchedule })
  vi.useFakeTimers({ now: Date.now() + 24 * hour, toFake: ['Date'] })
  const client = await connect({ urls: [bed.url] })
  expect(client.isEnabled('sale')).toBe(false)
})

test('an evaluation reads the clock once, so that its result and its reports agree', async () => {
  vi.useRealTimers()
  const bed = await startTestbed()
  await bed.send('PUT', '/flags/sale', { enabled: true })
  const client = await connect({ urls: [bed.url] })
  const now = vi.spyOn(NodeClock.prototype, 'now')
  client.isEnabled('sale', { targetingKey: 'ada' })
  const reads = now.mock.calls.length
  now.mockRestore()
  expect(reads).toBe(1)
})
