import fc from 'fast-check'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { classifyRequest } from '../../src/authoring/edits/classify-request.ts'
import { type Attempt, hedgeRequest } from '../../src/base/hedge-request.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const hang = () => new Promise<Response>(() => {})
const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))
/** Other files in this worker can leave repeating timers, so running all timers might never end. */
const passMinute = () => vi.advanceTimersByTimeAsync(60_000)

test.each([
  ['GET', '/flags', undefined, 5],
  ['GET', '/backup', undefined, 1],
  ['PATCH', '/flags/pay', { environments: { production: { enabled: false } } }, 5],
  ['PATCH', '/flags', { a: { enabled: false }, b: { enabled: false } }, 5],
  ['PATCH', '/flags', { a: { enabled: false }, b: null }, 1],
  ['PATCH', '/flags/pay', { enabled: true }, 1],
  ['PATCH', '/flags/pay', { enabled: false, owner: 'ann' }, 1],
  ['PATCH', '/hooks/chat', { enabled: false }, 1],
  ['POST', '/flags', { enabled: false }, 1],
])('an unanswered %s %s with %j is sent %i times', async (method, path, body, times) => {
  const send = vi.fn(hang)
  void hedgeRequest(classifyRequest({ method, path, body: JSON.stringify(body) }), send)
  await passMinute()
  expect(send).toHaveBeenCalledTimes(times)
})

test.each([412, 429, 503])('a duplicate that gets %i does not fail a slow request', async (status) => {
  const send = vi.fn(async () => new Response(null, { status }))
  send.mockImplementationOnce(() => sleep(20_000).then(() => new Response('saved')))
  const response = hedgeRequest('switch-off', send)
  await passMinute()
  expect((await response).status).toBe(200)
})

test('a switch-off gets past hung nodes and wrong clocks, and its abandoned copies expire', () => {
  const routes = fc.array(fc.constantFrom('hung', 'healthy'), { maxLength: 4 })
  return fc.assert(
    fc.asyncProperty(routes, fc.nat(100_000), fc.nat(10_000), async (route, aheadMs, latencyMs) => {
      const abandoned: Attempt[] = []
      const lateness = ({ headers }: Attempt) => Date.now() + aheadMs - Number(headers?.['flags-deadline'])
      let sent = 0
      const response = hedgeRequest('switch-off', async (attempt) => {
        if (route[sent++] === 'hung') {
          abandoned.push(attempt)
          return hang()
        }
        await sleep(latencyMs)
        const lateMs = lateness(attempt)
        return new Response(null, lateMs > 0 ? { status: 412, headers: { 'flags-late-ms': String(lateMs) } } : {})
      })
      const expired = response.then(() => sleep(3_001)).then(() => abandoned.filter((one) => lateness(one) > 0))
      await passMinute()
      expect((await response).status).toBe(200)
      expect(await expired).toEqual(abandoned)
      expect(abandoned.filter(({ signal }) => !signal?.aborted)).toEqual([])
    }),
  )
})
