import type { ComponentChildren } from 'preact'
import { formatExactTime } from '../../../dashboard/components/format.ts'

export interface ChartLine {
  readonly group: 'served' | 'control' | 'limit'
  /** Both coordinates run from 0 to 1, starting at the bottom left. */
  readonly points: readonly { readonly x: number; readonly y: number }[]
}

interface LineChartProps {
  readonly lines: readonly ChartLine[]
  readonly scale: readonly [top: string, bottom: string]
  readonly times: readonly [first: string, last: string]
  /** The caption, which is all that screen readers get. */
  readonly children: ComponentChildren
}

export function LineChart({ lines, scale, times, children }: LineChartProps) {
  return (
    <figure class="rates">
      <figcaption>{children}</figcaption>
      <div class="rates-scale" aria-hidden="true">
        <span>{scale[0]}</span>
        <span>{scale[1]}</span>
      </div>
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
        {lines.map(({ group, points }) => (
          <polyline data-group={group} points={points.map(({ x, y }) => `${100 * x},${100 - 100 * y}`).join(' ')} />
        ))}
      </svg>
      <div class="rates-times" aria-hidden="true">
        <span>{formatExactTime(times[0])}</span>
        <span>{formatExactTime(times[1])}</span>
      </div>
    </figure>
  )
}
