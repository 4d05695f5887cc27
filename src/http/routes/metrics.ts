import { setImmediate } from 'node:timers/promises'
import { readingAll } from '../access/access.ts'
import { refreshCounters } from '../metrics.ts'
import { processMetrics } from '../process-metrics.ts'
import type { RouteServices } from '../services.ts'
import { yieldEvery } from '../transport/yield-every.ts'
import type { App } from '../types.ts'

/** Adds `GET /metrics` for Prometheus. */
export function metricsRoutes(
  app: App,
  { catalog, registry, node }: Pick<RouteServices, 'catalog' | 'node' | 'registry'>,
): void {
  app.route({
    method: 'GET',
    url: '/metrics',
    config: {
      access: readingAll,
      operation: {
        tag: 'Node',
        summary: 'Read the metrics for Prometheus',
        responses: { 200: { type: 'text/plain', description: 'Prometheus text format' } },
      },
    },
    async handler(_request, reply) {
      await yieldEvery(catalog.ruleset.findInvalid())
      // In the first scrape, each of these steps takes up to 10 ms.
      await setImmediate()
      const ofProcess = await processMetrics().metrics()
      await setImmediate()
      refreshCounters(registry, node.counters())
      return reply.header('content-type', registry.contentType).send(`${ofProcess}\n${await registry.metrics()}`)
    },
  })
}
