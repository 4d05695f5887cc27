import { clusterNow } from '../../base/cluster-clock.ts'
import { formatUtc } from '../../base/text/format-utc.ts'

/** Formats a duration in the largest useful unit. */
function lasting(ms: number): string {
  if (ms < 120_000) return `${(ms / 1_000).toFixed(1)} s`
  if (ms < 7_200_000) return `${Math.round(ms / 60_000)} min`
  return ms < 172_800_000 ? `${Math.round(ms / 3_600_000)} h` : `${Math.round(ms / 86_400_000)} days`
}

export function formatAgo(ms: number): string {
  return `${lasting(Math.max(0, ms))} ago`
}

/** Formats the offset between two clocks. */
export function formatClockOffset(ms: number): string {
  const text = lasting(Math.abs(ms))
  if (text === '0.0 s') return text
  return ms < 0 ? `-${text}` : `+${text}`
}

/** Formats the time of the last evaluation, which nodes only record to the minute. */
export function formatLastEvaluation(at: string): string {
  const ms = clusterNow() - Date.parse(at)
  return ms < 60_000 ? 'in the last minute' : formatAgo(ms)
}

/** Formats a time for sentences: `2027-01-31 10:00 UTC`. Has seconds only for times within the next ten minutes. */
export function formatUtcTime(at: string | number): string {
  const untilMs = new Date(at).getTime() - clusterNow()
  return formatUtc(at, { hasSeconds: untilMs > 0 && untilMs < 600_000 })
}
