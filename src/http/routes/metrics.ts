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
      refreshCounters(registry, node.counters())
      return reply
        .header('content-type', registry.contentType)
        .send(`${await processMetrics().metrics()}\n${await registry.metrics()}`)
    },
  })
}
