import { formatExactTime, now, percent } from '../../components/format.ts'
import { isNarrow } from '../../components/use-window.ts'
import { texts } from '../../texts.ts'

interface Step {
  readonly atMs: number
  /** In basis points. */
  readonly share: number
}

const height = 96
const left = 8
const dateWidth = 150

/** Shows past steps as a solid line, future ones as a dashed line, and marks the current time. */
export function TimeLine({ first, steps }: { readonly first: number; readonly steps: readonly Step[] }) {
  // The texts keep their size on phones.
  const width = isNarrow() ? 320 : 640
  const times = [now.value, ...steps.map(({ atMs }) => atMs)]
  const spanMs = Math.max(...times) - Math.min(...times) || 1
  const x = (atMs: number) => left + 60 + ((atMs - Math.min(...times)) / spanMs) * (width - 160)
  const y = (share: number) => 14 + (1 - share / 10_000) * (height - 34)
  const nowX = x(now.value)
  let path = `M${left} ${y(first)}`
  for (const { atMs, share } of steps) path += `H${x(atMs)}V${y(share)}`
  path += `H${width}`
  // Dates that would overlap the one before are only in the label.
  const dated = new Set<number>()
  let endX = Number.NEGATIVE_INFINITY
  for (const { atMs } of steps) {
    if (x(atMs) - endX < dateWidth) continue
    dated.add(atMs)
    endX = x(atMs)
  }
  const label = steps.map(({ atMs, share }) => `${formatExactTime(atMs)} ${percent(share)}`).join(', ')
  return (
    <svg viewBox={`0 0 ${width} ${height}`} class="timeline" role="img" aria-label={label}>
      <clipPath id="past">
        <rect width={nowX} height={height} />
      </clipPath>
      <path d={path} class="future" />
      <path d={path} class="past" clip-path="url(#past)" />
      <path d={`M${nowX} 14V${height - 14}`} class="now" />
      <text x={nowX} y="10" text-anchor="middle" class="strong">
        {texts.schedule.now}
      </text>
      {steps.map(({ atMs, share }) => (
        <>
          <circle cx={x(atMs)} cy={y(share)} r="4" class={atMs <= now.value ? 'done' : 'due'} />
          <text x={x(atMs) + 8} y={Math.max(10, y(share) - 6)}>
            {percent(share)}
          </text>
          {dated.has(atMs) && (
            <text x={x(atMs)} y={height - 2} text-anchor="middle">
              {formatExactTime(atMs)}
            </text>
          )}
        </>
      ))}
    </svg>
  )
}
