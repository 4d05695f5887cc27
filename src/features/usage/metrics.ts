import { Gauge, type Registry } from '@prometheus-io/client'

const staleKeptMs = 3_600_000

/** Refreshes the value once an hour, because it reads all counters and changes daily. */
export function addStaleMetric(registry: Registry, staleFlags: () => Promise<readonly object[]>): void {
  let known: Promise<number> | undefined
  let sinceMs = 0
  new Gauge({
    name: 'flags_stale_flags',
    help: 'Flags that GET /reports/stale lists for 30 days. Updated once an hour',
    registers: [registry],
    async collect() {
      if (known === undefined || performance.now() - sinceMs > staleKeptMs) {
        known = staleFlags().then((flags) => flags.length)
        sinceMs = performance.now()
      }
      this.set(await known)
    },
  })
}
