import type { Metric, Registry } from '@prometheus-io/client'

const metricName = 'flags_http_request_seconds'
/** Upper limits in seconds. */
const buckets = [0.001, 0.005, 0.025, 0.1, 0.5, 2.5]

/** The responses of one route with one status. */
interface Responses {
  /** By bucket. The last one is for longer times. */
  readonly counts: number[]
  seconds: number
}

interface Route {
  readonly method: string
  readonly url: string
  readonly byStatus: Map<number, Responses>
}

function noResponses(): Responses {
  return { counts: new Array(buckets.length + 1).fill(0), seconds: 0 }
}

/** Histogram of response times. The library's own takes ten times as long per request, 3 % of an evaluation. */
export class ResponseHistogram {
  readonly #routes = new Map<string, Route>()

  constructor(registry: Registry) {
    const described = {
      name: metricName,
      help: 'Response time by route pattern, except for hot requests',
      type: 'histogram',
      aggregator: 'sum',
    }
    const metric = { ...described, get: async () => ({ ...described, values: [...this.#values()] }) }
    registry.registerMetric(metric as unknown as Metric)
  }

  /** Returns a function that adds a response of the route. */
  of({ method, url }: Omit<Route, 'byStatus'>): (status: number, seconds: number) => void {
    const { byStatus } = this.#routes.getOrInsertComputed(`${method} ${url}`, () => ({
      method,
      url,
      byStatus: new Map(),
    }))
    return (status, seconds) => {
      const responses = byStatus.getOrInsertComputed(status, noResponses)
      let bucket = 0
      while (seconds > (buckets[bucket] ?? Number.POSITIVE_INFINITY)) bucket++
      responses.counts[bucket] = (responses.counts[bucket] as number) + 1
      responses.seconds += seconds
    }
  }

  /** Yields the lines of the metric. Each bucket includes the previous ones. */
  *#values() {
    for (const { method, url: route, byStatus } of this.#routes.values())
      for (const [status, { counts, seconds }] of byStatus) {
        const labels = { method, route, status }
        let count = 0
        for (const [index, own] of counts.entries()) {
          count += own
          yield {
            metricName: `${metricName}_bucket`,
            labels: { le: buckets[index] ?? '+Inf', ...labels },
            value: count,
          }
        }
        yield { metricName: `${metricName}_sum`, labels, value: seconds }
        yield { metricName: `${metricName}_count`, labels, value: count }
      }
  }
}
