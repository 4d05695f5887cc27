import { Gauge, type Registry } from '@prometheus-io/client'
import type { ComparisonData } from './comparison-data.ts'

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
