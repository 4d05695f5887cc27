import { Histogram, Registry } from '@prometheus-io/client'
import { expect, test } from 'vitest'
import { ResponseHistogram } from '../../src/http/response-histogram.ts'

test('the histogram of response times has the output of the Prometheus client', async () => {
  const [own, theirs] = [new Registry(), new Registry()]
  const histogram = new ResponseHistogram(own)
  const expected = new Histogram({
    name: 'flags_http_request_seconds',
    help: 'Response time by route pattern, except for hot requests',
    labelNames: ['method', 'route', 'status'],
    buckets: [0.001, 0.005, 0.025, 0.1, 0.5, 2.5],
    registers: [theirs],
  })
  for (const [method, url] of [
    ['GET', '/flags'],
    ['POST', '/flags'],
    ['GET', '/flags'],
  ] as const) {
    const add = histogram.of({ method, url })
    for (const seconds of [0, 0.0005, 0.001, 0.0011, 0.3, 2.5, 60]) {
      for (const status of [200, 404]) {
        add(status, seconds)
        expected.observe({ method, route: url, status }, seconds)
      }
    }
  }
  expect(await own.metrics()).toBe(await theirs.metrics())
})
