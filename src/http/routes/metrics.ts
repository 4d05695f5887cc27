import { type Counter, collectDefaultMetrics, Registry } from '@prometheus-io/client'
import type { Steps } from '../../base/pauses/steps.ts'
import { yieldEvery } from '../../base/pauses/yield-every.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { readingAll } from '../access/access.ts'
import { refreshCounters } from '../metrics.ts'
import type { RouteServices } from '../services.ts'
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
        summary: 'Read Prometheus metrics',
        responses: { 200: { type: 'text/plain', description: 'Prometheus text format' } },
      },
    },
    async handler(_request, reply) {
      const ofProcess = await yieldEvery(prepareScrape(catalog.ruleset))
      refreshCounters(registry, node.counters())
      return reply.header('content-type', registry.contentType).send(`${ofProcess}\n${await registry.metrics()}`)
    },
  })
}

/** Returns the metrics of the process. In the first scrape, they take up to 10 ms, as do those of the node. */
function* prepareScrape(ruleset: Ruleset): Steps<Promise<string>> {
  yield* ruleset.findInvalid()
  yield
  const ofProcess = processMetrics().metrics()
  yield
  return ofProcess
}

let registry: Registry | undefined

/**
 * Returns the metrics of the process. They begin with the first call, because measuring the lag of the event loop wakes
 * an idle node 20 times per second. All servers of a process share them, because the library never stops measuring.
 */
function processMetrics(): Registry {
  if (registry) return registry
  registry = new Registry()
  // Sampling event loop utilization would wake the node ten more times per second, and has no off switch.
  const sampling = { eventLoopMonitoringPrecision: 50, eventLoopUtilizationTimeout: 2 ** 31 - 1 }
  collectDefaultMetrics({ register: registry, ...sampling })
  for (const type of ['summary', 'histogram']) registry.removeSingleMetric(`nodejs_eventloop_utilization_${type}`)
  // The library only counts CPU time from now on.
  const { user, system } = process.cpuUsage()
  for (const [name, micros] of Object.entries({ cpu_user: user, cpu_system: system, cpu: user + system }))
    (registry.getSingleMetric(`process_${name}_seconds_total`) as Counter).inc(micros / 1e6)
  return registry
}
