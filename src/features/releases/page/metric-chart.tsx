import { capitalize } from '../../../authoring/description/words.ts'
import { buildApiPath } from '../../../dashboard/api/client.ts'
import { now } from '../../../dashboard/components/format.ts'
import { NotLoaded } from '../../../dashboard/components/states.tsx'
import type { FlagProps } from '../../../dashboard/page-feature.ts'
import { environment, namespace } from '../../../dashboard/state/scope.ts'
import { useResponse } from '../../../dashboard/state/use-response.ts'
import type { MetricPoint, MetricStatus } from '../model/metric-reading.ts'
import { describeMetric, formatMetric, isInfinite, pointEveryMs } from '../model/metric-reading.ts'
import type { GuardsResponse } from '../schemas.ts'
import { type ChartLine, LineChart } from './line-chart.tsx'
import { metricTexts as t } from './texts.ts'

/** Charts a release's metric guards. It has its own request, so that a slow Prometheus does not delay the status. */
export function MetricCharts({ flag }: FlagProps) {
  const query = { namespace: namespace.value, environment: environment.value, history: 'true' }
  const { body, problem } = useResponse<GuardsResponse>(
    `${buildApiPath('flags', flag.key)}/guards`,
    query,
    `${flag.version} ${now.value}`,
  )
  return (
    <>
      <NotLoaded what="guards" problem={problem} />
      {body?.metrics?.map((status) => (
        <MetricChart status={status} title={status.query} />
      ))}
    </>
  )
}

/** Draws a metric against its limit. */
export function MetricChart({ status, title }: { readonly status: MetricStatus; readonly title: string }) {
  const { points, op, limit, value } = status
  const [first, last] = [points[0], points.at(-1)]
  const caption = (
    <>
      <b>{title}</b>
      <span data-group="served">
        {value === undefined ? capitalize(describeMetric(status)) : t.now(formatMetric(value))}
      </span>
      <span data-group="limit">{t.limit(op, limit)}</span>
    </>
  )
  if (!first || !last)
    return (
      <figure class="rates">
        <figcaption>{caption}</figcaption>
      </figure>
    )

  const values = [limit, ...points.map((point) => point.value)].filter((one) => !isInfinite(one))
  const [min, max] = [Math.min(...values), Math.max(...values)]
  // The scale need not start at zero, where 99.9% and 99.5% would look the same.
  const tick = 10 ** Math.floor(Math.log10((max - min) / 2 || 1))
  const [bottom, top] = [Math.floor(min / tick) * tick, (Math.round(max / tick) + 1) * tick]
  const toY = (one: number) => Math.min(1, Math.max(0, (one - bottom) / (top - bottom)))
  const place = (point: MetricPoint) => ({
    x: (point.atMs - first.atMs) / (last.atMs - first.atMs || 1),
    y: toY(point.value),
  })
  const lines: readonly ChartLine[] = [
    { group: 'limit', points: [0, 1].map((x) => ({ x, y: toY(limit) })) },
    ...splitAtGaps(points).map((run): ChartLine => ({ group: 'served', points: run.map(place) })),
  ]
  const times = [new Date(first.atMs).toISOString(), new Date(last.atMs).toISOString()] as const
  return (
    <LineChart lines={lines} scale={[formatMetric(top), formatMetric(bottom)]} times={times}>
      {caption}
    </LineChart>
  )
}

/** A line across missing data would suggest that the metric was healthy. */
function splitAtGaps(points: readonly MetricPoint[]): readonly MetricPoint[][] {
  const runs: MetricPoint[][] = []
  for (const [index, point] of points.entries()) {
    if (points[index - 1]?.atMs !== point.atMs - pointEveryMs) runs.push([])
    runs.at(-1)?.push(point)
  }
  return runs
}
