import type { Guard, MetricGuard } from '../../evaluation/model/model.ts'
import { formatName } from './format-value.ts'
import { shorten } from './words.ts'

/** Describes a guard: `pause if error events increase by more than 20%`. */
export function describeGuard(guard: Guard | MetricGuard): string {
  if ('query' in guard) return `turn off if ${formatMetricGuard(guard)}`
  const { event, better = 'down', worseBy, then: action } = guard
  const direction = better === 'down' ? 'increase' : 'decrease'
  return `${action === 'off' ? 'turn off' : 'pause'} if ${formatName(event)} events ${direction}${toleranceText(worseBy)}`
}

/** Returns the condition as `--stop-if` takes it. */
export function formatMetricGuard({ query, op, limit }: MetricGuard): string {
  return `${query} ${op} ${limit}`
}

/** Names a metric guard in a table cell. */
export function shortenQuery({ query }: MetricGuard): string {
  return shorten(query.replaceAll(/\s+/g, ' '), 40)
}

function toleranceText(worseBy: Guard['worseBy']): string {
  if (!worseBy) return ''
  const [share, unit] = 'relative' in worseBy ? [worseBy.relative, '%'] : [worseBy.absolute, ' percentage points']
  return share === 0 ? '' : ` by more than ${Number((share * 100).toPrecision(12))}${unit}`
}
