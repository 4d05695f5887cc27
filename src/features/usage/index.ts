import type { Warning } from '../../authoring/warnings/warning.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import { unrestricted } from '../../catalog/audit-log/permissions.ts'
import type { ResourceChange } from '../../catalog/model/resource-change.ts'
import type { Feature, NodeServices } from '../../node/feature.ts'
import { buildStaleReport } from './build-stale-report.ts'
import { warnOfDeletions } from './deletion-warnings.ts'
import { addStaleMetric } from './metrics.ts'
import { Usage } from './model/usage.ts'
import { usageReportsRoute } from './report-routes.ts'
import { staleFlagsRoute, usageRoutes } from './routes.ts'

/** The default of `GET /reports/stale`. */
const staleDays = 30

export interface UsageFeature extends Feature {
  readonly counts: Usage
  /** Returns the flags that `GET /reports/stale` lists. */
  staleFlags(): Promise<readonly { readonly namespace: string; readonly key: string }[]>
  warnOfDeletions(changes: readonly ResourceChange[]): Steps<readonly Warning[]>
}

/** Reports how often each flag is evaluated in the whole mesh, and which flags are stale. */
export function usageFeature({ catalog, counters, counting, keyUses, now }: NodeServices): UsageFeature {
  const usage = new Usage(counters, counting.evaluations)
  const staleFlags = async () => (await buildStaleReport(catalog, usage, { days: staleDays, keyUses })).flags
  const deps = { catalog, keyUses, now, usage }
  return {
    counts: usage,
    staleFlags,
    dependentWarnings: ({ changes }, permissions) => warnOfDeletions(deps, changes, permissions),
    warnOfDeletions: (changes) => warnOfDeletions(deps, changes, unrestricted),
    browserRoutes: { '/usage': usageReportsRoute },
    routes(app, services) {
      usageRoutes(app, { ...services, usage })
      staleFlagsRoute(app, { ...services, usage })
    },
    metrics: (registry) => addStaleMetric(registry, staleFlags),
  }
}
