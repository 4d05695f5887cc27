import type { MetricGuard } from '../../../evaluation/model/model.ts'

export const metricStates = [
  'healthy', // The only state that lets a release advance.
  'suspect', // It has only just crossed the limit, recovered or appeared.
  'breached', // The guard turns the flag off.
  'noData', // The newest point is missing or NaN.
  'error', // The query failed, or this node cannot send it.
  'pending', // This node has no recent result yet.
  'inactive', // The release has ended, or nobody is being served it.
] as const

export interface MetricPoint {
  readonly atMs: number
  readonly value: number
}

export interface MetricReading {
  readonly state: (typeof metricStates)[number]
  readonly value?: number | undefined
  readonly error?: string | undefined
  readonly points: MetricPoint[]
}

export type MetricStatus = MetricGuard & MetricReading

/** Points fall on multiples of this interval, so all nodes reach the same verdict without talking to each other. */
export const pointEveryMs = 15_000
export const healthyPoints = 4
/** A single bad scrape should not stop a release. */
const breachedPoints = 2

function isPastLimit({ op, limit }: MetricGuard, value: number): boolean {
  return { '>': value > limit, '>=': value >= limit, '<': value < limit, '<=': value <= limit }[op]
}

export function judgeMetric(guard: MetricGuard, points: MetricPoint[], endMs: number): MetricReading {
  const takeLast = (count: number) => points.filter(({ atMs }) => atMs > endMs - count * pointEveryMs)
  const value = takeLast(1)[0]?.value
  if (value === undefined) return { state: 'noData', points }
  const bad = takeLast(breachedPoints).filter((point) => isPastLimit(guard, point.value))
  if (bad.length >= breachedPoints) return { state: 'breached', value, points }
  const good = takeLast(healthyPoints).filter((point) => !isPastLimit(guard, point.value))
  return { state: good.length >= healthyPoints ? 'healthy' : 'suspect', value, points }
}

/** JSON has no infinity, so readings use the largest finite number instead. */
export function isInfinite(value: number): boolean {
  return Math.abs(value) >= Number.MAX_VALUE
}

export function formatMetric(value: number): string {
  if (isInfinite(value)) return value > 0 ? '+Inf' : '-Inf'
  return String(Math.abs(value) >= 1_000 ? Math.round(value) : Number(value.toPrecision(4)))
}

/** `0.031, limit 0.02`, or the reason why there is no value. */
export function describeMetric(status: MetricStatus): string {
  const { state, value, error, limit } = status
  if (state === 'inactive') return 'not being watched'
  if (value === undefined) return error ?? (state === 'pending' ? 'not checked yet' : 'no data')
  return `${formatMetric(value)}, limit ${limit}${isRecovering(status) ? ', healthy for less than a minute' : ''}`
}

/** Completes "The step waits for". */
export function describeMetricWait(status: MetricStatus): string {
  return isRecovering(status)
    ? 'a metric to stay healthy for a full minute'
    : `a healthy metric (${describeMetric(status)})`
}

function isRecovering(status: MetricStatus): boolean {
  return status.state === 'suspect' && status.value !== undefined && !isPastLimit(status, status.value)
}

/** Decides from the last hour whether a guard can protect a release. The CLI and the dashboard both follow this. */
export function reviewPreview(status: MetricStatus): { readonly refusal?: string; readonly warning?: string } {
  const { value, error, points } = status
  if (error) return { refusal: `Cannot check the metric: ${error}.` }
  if (points.length === 0)
    return {
      refusal:
        'The query has no data for the last hour. Check its metric and label names. If there have been no errors yet, use (ERRORS or vector(0)) / TOTAL.',
    }
  if (value === undefined) return { warning: 'The query has no data right now. The release will wait until it does.' }
  if (isPastLimit(status, value))
    return { refusal: `The metric is already past its limit (${describeMetric(status)}).` }
  if (points.every((point) => point.value === 0))
    return {
      warning:
        'The query was exactly 0 for the last hour. Check its metric and label names, because "or vector(0)" hides typos.',
    }
  const hasCrossed = points.some((point) => isPastLimit(status, point.value))
  return hasCrossed ? { warning: 'The metric crossed this limit in the last hour.' } : {}
}
