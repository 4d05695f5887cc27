import { Gauge, type Registry } from '@prometheus-io/client'
import type { ComparisonData } from './comparison-data.ts'
import type { KnownGuard } from './model/guard-checker.ts'

export function addGuardMetric(registry: Registry, guards: () => readonly KnownGuard[]): void {
  new Gauge({
    name: 'flags_guard_evidence_ratio',
    help: 'Evidence of a guard relative to the evidence that triggers it. Evidence grows by factors, so it stays below 0.1 for most of the time',
    labelNames: ['namespace', 'flag', 'environment', 'event', 'variation'],
    registers: [registry],
    collect() {
      this.reset()
      for (const { key: flag, ratio, ...labels } of guards()) this.set({ ...labels, flag }, ratio)
    },
  })
}

export function addMissingDataMetric(registry: Registry, comparisons: ComparisonData): void {
  new Gauge({
    name: 'flags_comparison_data_missing',
    help: '1 for each experiment, guard or bandit whose flag has evaluations but no exposures, or exposures but no events',
    labelNames: ['namespace', 'flag', 'environment', 'kind', 'missing'],
    registers: [registry],
    async collect() {
      const found = await comparisons.missing()
      this.reset()
      for (const { key: flag, message: _, ...labels } of found) this.set({ ...labels, flag }, 1)
    },
  })
}
