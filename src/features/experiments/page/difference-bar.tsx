import type { Interval } from './outcome-words.ts'

const width = 240
const height = 34

interface DifferenceBarProps {
  readonly difference: Interval & { readonly estimate: number }
  /** Range of the axis on both sides of 0. */
  readonly reach: number
  readonly isBetterDown: boolean
  readonly label: string
  /** The labels of the range. */
  readonly ends: readonly [string, string]
}

/** Shows a difference with its confidence interval around 0. Improvements are always on the right. */
export function DifferenceBar({
  difference: { low, high, estimate },
  reach,
  isBetterDown,
  label,
  ends,
}: DifferenceBarProps) {
  const x = (value: number) => (width / 2) * (1 + ((isBetterDown ? -value : value) / (reach || 1)) * 0.95)
  const middle = 9
  const [left, right] = isBetterDown ? ends.toReversed() : ends
  return (
    <svg viewBox={`0 0 ${width} ${height}`} class="span" role="img" aria-label={label}>
      <title>{label}</title>
      <path d={`M${width / 2} 0V${2 * middle}`} class="zero" />
      <path d={`M${x(low)} ${middle}H${x(high)}M${x(low)} ${middle - 4}v8M${x(high)} ${middle - 4}v8`} />
      <circle cx={x(estimate)} cy={middle} r="4" />
      <text y={height - 3}>{left}</text>
      <text x={width / 2} y={height - 3} text-anchor="middle">
        0
      </text>
      <text x={width} y={height - 3} text-anchor="end">
        {right}
      </text>
    </svg>
  )
}
