import { formatMetricGuard } from '../../../authoring/description/guard-text.ts'
import { listMetricGuards, listUnexpiredMetricGuards } from '../../../authoring/releases/metric-guards.ts'
import { releaseState } from '../../../authoring/releases/states.ts'
import type { Warning } from '../../../authoring/warnings/warning.ts'
import { listFlagEnvironments } from '../../../evaluation/model/effective-settings.ts'
import { findRenameTarget } from '../../../evaluation/model/former-key.ts'
import type { FlagDefinition } from '../../../evaluation/model/model.ts'
import { findDefaultRollout, resolveDefaultResult } from '../../../evaluation/model/served.ts'
import { fallthroughPath } from './ended-warnings.ts'

/** Warns when a write removes or overrules a metric guard, or adds one that may not protect the release. */
export function* metricWarnings(
  before: FlagDefinition | undefined,
  after: FlagDefinition,
  { nowMs, hasPrometheus }: { readonly nowMs: number; readonly hasPrometheus: boolean },
): Iterable<Warning> {
  if (findRenameTarget(after) !== undefined) return
  const names = listFlagEnvironments({ environments: { ...before?.environments, ...after.environments } })
  const hadQuery = (name: string, query: string) =>
    listMetricGuards(before && findDefaultRollout(before, name)).some((guard) => guard.query === query)

  for (const name of names) {
    const warn = (message: string): Warning => ({ code: 'METRIC_GUARD', path: fallthroughPath(name), message })
    const guards = listUnexpiredMetricGuards(findDefaultRollout(after, name), nowMs)
    for (const former of listUnexpiredMetricGuards(before && findDefaultRollout(before, name), nowMs))
      if (!guards.some(({ query, op }) => query === former.query && op[0] === former.op[0]))
        yield warn(`loses its metric guard ${formatMetricGuard(former)}`)

    const isOn = (flag: FlagDefinition) => resolveDefaultResult(flag, name, nowMs).enabled
    if (before && listMetricGuards(findDefaultRollout(after, name)).length > 0 && !isOn(before) && isOn(after)) {
      const state = releaseState(after, name, nowMs)
      const unwatched = 'is served again, but its metric is no longer watched. To watch it,'
      if (state === 'paused') yield warn(`${unwatched} use release --resume`)
      if (state === 'finished' && guards.length > 0)
        yield warn(`${unwatched} turn the flag off and use release --resume`)
    }

    const added = guards.filter(({ query }) => !hadQuery(name, query))
    if (added.length === 0) continue
    const source = names.find((other) => added.some(({ query }) => hadQuery(other, query)))
    if (source) yield warn(`uses the same Prometheus query as ${source}. Check that it measures ${name}`)
    if (!hasPrometheus)
      yield warn(
        'has a metric guard, but this node has no FLAGS_PROMETHEUS_URL. Only nodes with it advance the release',
      )
  }
}
