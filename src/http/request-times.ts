import { Counter, type Registry } from '@prometheus-io/client'
import type { FastifyContextConfig } from 'fastify'
import { ResponseHistogram } from './response-histogram.ts'
import type { App } from './types.ts'

declare module 'fastify' {
  interface FastifyContextConfig {
    /** A frequent route. Its requests are counted and their time is summed, because a histogram would cost too much. */
    hot?: true
  }
}

interface TimedRoute {
  readonly method: string
  readonly url: string
  readonly config?: FastifyContextConfig | undefined
}

export interface RequestTimes {
  /** Returns a function that records requests of one route, for code that answers before the hooks of the app. */
  of(route: TimedRoute): (status: number, seconds: number) => void
  /** Adds hot requests that other threads have answered. */
  addHot(requests: number, seconds: number): void
}

/** Labels requests by route pattern, so that clients cannot create new time series. */
export function createRequestTimes(registry: Registry): RequestTimes {
  const histogram = new ResponseHistogram(registry)
  const addHot = sumHotRequests(registry)
  return {
    addHot,
    of: (route) => (route.config?.hot ? (_status, seconds) => addHot(1, seconds) : histogram.of(route)),
  }
}

/** Measures the requests of all routes that are registered later. */
export function timeRequests(app: App, times: Pick<RequestTimes, 'of'>): void {
  app.addHook('onRoute', (route) => {
    const byMethod = new Map([route.method].flat().map((method) => [method, times.of({ ...route, method })]))
    route.onResponse = [route.onResponse ?? []].flat()
    route.onResponse.push(({ method }, reply, done) => {
      byMethod.get(method)?.(reply.statusCode, reply.elapsedTime / 1_000)
      done()
    })
  })
}

function sumHotRequests(registry: Registry): RequestTimes['addHot'] {
  const sums = { requests: 0, seconds: 0 }
  const tell = (name: string, help: string, sum: keyof typeof sums) => {
    new Counter({
      name,
      help,
      registers: [registry],
      collect() {
        this.reset()
        this.inc(sums[sum])
      },
    })
  }
  tell(
    'flags_http_hot_requests_total',
    'Hot requests: GET /flags/:key/evaluate, polling by Unleash SDKs, and all requests that workers answer',
    'requests',
  )
  tell('flags_http_hot_request_seconds_total', 'Response time of hot requests', 'seconds')
  return (requests, seconds) => {
    sums.requests += requests
    sums.seconds += seconds
  }
}
