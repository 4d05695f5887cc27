import type { Feature, NodeServices } from '../../node/feature.ts'
import { warnOfDeletions } from './deletion-warnings.ts'
import { addStaleMetric } from './metrics.ts'
import { Usage } from './model/usage.ts'
import { usageReportsRoute } from './report-routes.ts'
import { staleFlagsRoute, usageRoutes } from './routes.ts'
import { staleReport } from './stale-report.ts'

/** The default of `GET /reports/stale`. */
const staleDays = 30

export interface UsageFeature extends Feature {
  readonly counts: Usage
  /** Returns the flags that `GET /reports/stale` lists. */
  staleFlags(): Promise<readonly { readonly namespace: string; readonly key: string }[]>
}

/** Reports how often each flag is evaluated in the whole mesh, and which flags are stale. */
export function usageFeature({ catalog, counters, counting, keyUses, now }: NodeServices): UsageFeature {
  const usage = new Usage(counters, counting.evaluations)
  const staleFlags = async () => (await staleReport(catalog, usage, { days: staleDays, keyUses })).flags
  return {
    counts: usage,
    staleFlags,
    dependentWarnings: ({ changes }, permissions) =>
      warnOfDeletions({ catalog, keyUses, now, usage }, changes, permissions),
    browserRoutes: { '/usage': usageReportsRoute },
    routes(app, services) {
      usageRoutes(app, { ...services, usage })
      staleFlagsRoute(app, { ...services, usage })
    },
    metrics: (registry) => addStaleMetric(registry, staleFlags),
  }
}
