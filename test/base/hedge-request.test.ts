import fc from 'fast-check'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { classifyRequest } from '../../src/authoring/edits/classify-request.ts'
import { ClusterClock } from '../../src/base/cluster-clock.ts'
import { type Attempt, hedgeRequest } from '../../src/base/hedge-request.ts'
import { retryRefusals } from '../../src/base/retry-refusals.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => {
  vi.useRealTimers()
  // Resets `clusterNow` for the other files in this worker.
  new ClusterClock().onResponse(new Response(null, { headers: { 'flags-time': String(Date.now()) } }))
})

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
  void hedgeRequest(classifyRequest({ method, path, body: JSON.stringify(body) }), new ClusterClock())(send)
  await passMinute()
  expect(send).toHaveBeenCalledTimes(times)
})

test.each([412, 429, 503])('a duplicate that gets %i does not fail a slow request', async (status) => {
  const send = vi.fn(async () => new Response(null, { status }))
  send.mockImplementationOnce(() => sleep(20_000).then(() => new Response('saved')))
  const response = hedgeRequest('switch-off', new ClusterClock())(send)
  await passMinute()
  expect((await response).status).toBe(200)
})

test('a switch-off gets past hung nodes and wrong clocks, and its other copies have expired when it returns', () => {
  const routes = fc.array(fc.constantFrom('hung', 'healthy', 'proxy error'), { maxLength: 4 })
  const skews = fc.integer({ min: -100_000, max: 100_000 })
  return fc.assert(
    fc.asyncProperty(routes, skews, fc.nat(10_000), async (route, skewMs, latencyMs) => {
      const nodeMs = () => Date.now() + skewMs
      const success = () => new Response(null, { headers: { 'flags-time': String(nodeMs()) } })
      const lateness = ({ headers }: Attempt) => nodeMs() - Number(headers?.['flags-deadline'])
      const clock = new ClusterClock()
      clock.onResponse(success())
      const sent: Attempt[] = []
      const unanswered = new Set<Attempt>()
      const hedge = hedgeRequest('switch-off', clock)
      const outcome = hedge(async (attempt) => {
        attempt.signal?.throwIfAborted()
        const fate = route[sent.push(attempt) - 1]
        unanswered.add(attempt)
        if (fate === 'hung') return hang()
        if (fate === 'proxy error' && attempt.signal !== sent[0]?.signal) return new Response(null, { status: 502 })
        await sleep(latencyMs)
        unanswered.delete(attempt)
        const lateMs = lateness(attempt)
        return lateMs > 0
          ? new Response(null, { status: 412, headers: { 'flags-late-ms': String(lateMs) } })
          : success()
      }).then(({ status }) => ({ status, stillValid: [...unanswered].filter((one) => lateness(one) <= 0) }))
      await passMinute()
      expect(await outcome).toEqual({ status: 200, stillValid: [] })
      expect([...unanswered].filter(({ signal }) => !signal?.aborted)).toEqual([])
      expect(new Set(sent.map(({ headers }) => headers?.['flags-stop-id'])).size).toBe(1)
    }),
  )
})

test('a switch-off that is refused and retried still waits for its earlier copies to expire', async () => {
  const send = vi.fn(async (_attempt: Attempt) => new Response('{}'))
  send.mockImplementationOnce(() => sleep(3_100).then(() => Response.json({ code: 'NOT_READY' }, { status: 503 })))
  send.mockImplementationOnce(hang)
  const hedge = hedgeRequest('switch-off', new ClusterClock())
  const returnedMs = retryRefusals(() => hedge(send)).then(() => Date.now())
  await passMinute()
  expect(await returnedMs).toBeGreaterThan(Number(send.mock.calls[1]?.[0].headers?.['flags-deadline']))
})
