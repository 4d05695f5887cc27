import { type Counter, collectDefaultMetrics, Registry } from 'prom-client'

let registry: Registry | undefined

/**
 * Returns the metrics of the process. They begin with the first call, because measuring the lag of the event loop wakes
 * an idle node 20 times per second. All servers of a process share them, because prom-client never stops measuring.
 */
export function processMetrics(): Registry {
  if (registry) return registry
  registry = new Registry()
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: 50 })
  // prom-client counts only the processor time from now on.
  const { user, system } = process.cpuUsage()
  for (const [name, micros] of Object.entries({ cpu_user: user, cpu_system: system, cpu: user + system }))
    (registry.getSingleMetric(`process_${name}_seconds_total`) as Counter).inc(micros / 1e6)
  return registry
}
