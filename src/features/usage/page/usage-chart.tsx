import { useState } from 'preact/hooks'
import type { Flag } from '../../../dashboard/api/types.ts'
import { formatClockTime, formatCount, formatDay } from '../../../dashboard/components/format.ts'
import { Variation } from '../../../dashboard/flags/variation.tsx'
import { pickVariationStyle } from '../../../dashboard/flags/variation-style.ts'
import { texts } from '../../../dashboard/texts.ts'
import { usageTexts as t } from './texts.ts'
import type { Bar } from './usage-bars.ts'
import { UsageChanges } from './usage-changes.tsx'

const height = 180

interface ChartProps {
  readonly flag: Flag
  readonly bars: readonly Bar[]
  readonly isDaily: boolean
}

/**
 * A stacked bar for each hour or day. The pointer and the arrow keys select one and show its counts. Charting libraries
 * draw on a canvas, which would need a second version for the keyboard and for screen readers.
 */
export function UsageChart({ flag, bars, isDaily }: ChartProps) {
  const [chosen, setChosen] = useState<number>()
  const names = [...new Set([...Object.keys(flag.variations), ...bars.flatMap(({ counts }) => [...counts.keys()])])]
  const max = Math.max(...bars.map(({ total }) => total))
  const width = 100 / bars.length
  const current = chosen ?? bars.length - 1
  const bar = bars[current] as Bar
  const formatLabel = ({ fromMs }: Bar) => (isDaily ? formatDay : formatClockTime)(new Date(fromMs))
  const formatPeriod = (one: Bar) =>
    isDaily ? formatLabel(one) : `${formatLabel(one)} – ${formatClockTime(new Date(one.toMs))}`
  function onKey(event: KeyboardEvent): void {
    const next = { ArrowLeft: current - 1, ArrowRight: current + 1, Home: 0, End: bars.length - 1 }[event.key]
    if (next === undefined) return
    event.preventDefault()
    setChosen(Math.max(0, Math.min(bars.length - 1, next)))
  }
  return (
    <div class="chart">
      <UsageChanges flag={flag} bars={bars} />
      <div class="yaxis" aria-hidden="true">
        <span>{formatCount(max)}</span>
        <span>0</span>
      </div>
      <div
        class="plot"
        role="slider"
        tabIndex={0}
        aria-label={isDaily ? t.byDay : t.byHour}
        aria-valuemin={0}
        aria-valuemax={bars.length - 1}
        aria-valuenow={current}
        aria-valuetext={[formatPeriod(bar), ...describeBar(bar, names).map(({ name, text }) => `${name} ${text}`)].join(
          ', ',
        )}
        onKeyDown={onKey}
        onFocus={({ currentTarget }) => currentTarget.matches(':focus-visible') && setChosen(current)}
        onBlur={() => setChosen(undefined)}
        onMouseMove={({ clientX, currentTarget }) => {
          const { left, width } = currentTarget.getBoundingClientRect()
          setChosen(Math.min(bars.length - 1, Math.floor(((clientX - left) / width) * bars.length)))
        }}
        onMouseLeave={() => setChosen(undefined)}
      >
        <svg width="100%" height={height} aria-hidden="true">
          {bars.map((one, index) => (
            <g class={index === chosen ? 'chosen' : ''}>
              <rect class="column" x={`${index * width}%`} width={`${width}%`} height={height} />
              {stackBar(one, names, max).map(({ name, y, tall }) => (
                <rect
                  x={`${(index + 0.1) * width}%`}
                  width={`${0.8 * width}%`}
                  y={y}
                  height={tall}
                  fill={pickFill(flag, name)}
                />
              ))}
            </g>
          ))}
        </svg>
        {chosen !== undefined && (
          <div class="tip" style={placeOfTip((current + 0.5) * width)} aria-hidden="true">
            <b>{formatPeriod(bar)}</b>
            {describeBar(bar, names).map(({ name, text }) => (
              <span>
                {Object.hasOwn(flag.variations, name) ? <Variation flag={flag} name={name} /> : name}{' '}
                <span>{text}</span>
              </span>
            ))}
          </div>
        )}
      </div>
      <div class="xaxis" aria-hidden="true">
        {bars.map((one, index) =>
          // Every sixth bar has a label, counted from the last one.
          bars.length <= 7 || (bars.length - 1 - index) % 6 === 0 ? (
            <span style={{ left: `${(index + 0.5) * width}%` }}>{formatLabel(one)}</span>
          ) : null,
        )}
      </div>
    </div>
  )
}

/** Places the tooltip on the side of the bar with more space. */
function placeOfTip(percent: number) {
  return percent > 50 ? { right: `calc(${100 - percent}% + 24px)` } : { left: `calc(${percent}% + 24px)` }
}

/** Returns the total and the counts of a bar as text. */
function describeBar({ total, counts }: Bar, names: readonly string[]) {
  const parts = names
    .filter((name) => counts.has(name))
    .map((name) => ({ name: name || texts.none, text: formatCount(counts.get(name) ?? 0) }))
  return [{ name: t.total, text: formatCount(total) }, ...parts]
}

/** Returns the parts of a bar from the bottom to the top. */
function stackBar({ counts }: Bar, names: readonly string[], max: number) {
  let top = height
  return names.flatMap((name) => {
    const part = counts.get(name) ?? 0
    if (part === 0) return []
    // Rare variations stay visible.
    const tall = Math.max(1, (part / max) * height)
    top -= tall
    return { name, y: Math.max(0, top), tall }
  })
}

function pickFill(flag: Flag, name: string): string {
  const look = pickVariationStyle(flag, name)
  return look > 0 ? `url(#p${look})` : 'var(--text-3)'
}
