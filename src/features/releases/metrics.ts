import { Gauge, type Registry } from '@prometheus-io/client'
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
