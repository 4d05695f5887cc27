import type { FastifyReply } from 'fastify'
import { expect, test } from 'vitest'
import { countRequest, isWellWithinLimit, RateWindow, RateWindows } from '../../../src/http/access/rate-limit.ts'

const start = Date.parse('2030-01-01T00:00:00Z')

/** Counts a request and returns the rate-limit headers of its response without their prefix. */
function headersOf(window: RateWindow, limit: number, nowMs = start): Record<string, string> {
  const headers: Record<string, string> = {}
  const reply = {
    header(name: string, value: string) {
      headers[name.replace('ratelimit-', '')] = value
      return reply
    },
  } as unknown as FastifyReply
  countRequest(window, limit, nowMs, reply)
  return headers
}

test('a minute begins with its first request, and the next with the first after it', () => {
  const window = new RateWindow()
  expect([window.used(start), window.lastUsedMs]).toEqual([0, 0])
  expect([window.use(start), window.use(start + 59_999)]).toEqual([1, 2])
  expect([window.used(start + 59_999), window.used(start + 60_000)]).toEqual([2, 0])
  expect([0, 58_001, 59_001, 70_000].map((ms) => window.secondsLeft(start + ms))).toEqual([60, 2, 1, 1])
  expect(window.use(start + 60_000)).toBe(1)
  expect(window.lastUsedMs).toBe(start + 60_000)
})

test('a clock that is set back slightly keeps the current minute, otherwise a new one starts', () => {
  const window = new RateWindow()
  window.use(start)
  expect(window.use(start)).toBe(2)
  expect(window.use(start - 1)).toBe(1)
})

test("each response contains the key's remaining requests, and the first one beyond the limit is rejected", () => {
  const window = new RateWindow()
  expect(headersOf(window, 2)).toEqual({ limit: '2', remaining: '1', reset: '60' })
  expect(headersOf(window, 2, start + 30_000)).toEqual({ limit: '2', remaining: '0', reset: '30' })
  expect(() => headersOf(window, 2, start + 50_000)).toThrow(
    expect.objectContaining({
      code: 'RATE_LIMITED',
      message: 'The key has reached its limit of 2 requests per minute.',
      retryAfterSeconds: 10,
    }),
  )
})

test('a key with a limit of at least a thousand per second gets the headers only after half is used', () => {
  const limits = { 'of a thousand a second': 60_000, 'of one less': 59_999, none: 0 }
  const quiet = (used: number) => {
    const window = new RateWindow()
    for (let i = 0; i < used; i++) window.use(start)
    return Object.values(limits).map((limit) => isWellWithinLimit({ limit, window }, start))
  }
  expect(quiet(0)).toEqual([true, false, true])
  expect(quiet(29_999)).toEqual([true, false, true])
  expect(quiet(30_000)).toEqual([false, false, true])

  const window = new RateWindow()
  for (let i = 0; i < 29_999; i++) window.use(start)
  expect(headersOf(window, 60_000)).toEqual({})
  expect(headersOf(window, 60_000)).toEqual({ limit: '60000', remaining: '29999', reset: '60' })
  expect(headersOf(new RateWindow(), 59_999)).toMatchObject({ remaining: '59998' })
})

test('the oldest names are removed first', () => {
  const windows = new RateWindows(4)
  for (const name of ['a', 'b', 'c', 'a']) windows.of(name).use(start)
  expect(windows.of('a').used(start)).toBe(2)
  for (const name of ['d', 'e']) windows.of(name)
  expect(windows.size).toBe(4)
  expect([windows.of('a').used(start), windows.of('b').used(start)]).toEqual([2, 0])
})

test('the last use of each name is recorded, also without a limit', () => {
  const windows = new RateWindows(4)
  for (const name of ['a', 'b', 'c']) windows.of(name).use(start)
  windows.of('never')
  windows.noteUse('a', start + 5)
  windows.noteUse('a', start + 3)
  windows.noteUse('elsewhere', 7)
  expect(Object.fromEntries(windows.lastUses())).toEqual({ a: start + 5, elsewhere: 7, c: start })
  expect(windows.of('a').used(start)).toBe(1)
})
