import type { Day } from '../page-feature.ts'
import { texts } from '../texts.ts'

const width = 96
const height = 18

/** Shows the evaluations of a flag in the last day, or nothing until they are loaded. */
export function DaySpark({ day, flagKey }: { readonly day: Day | undefined; readonly flagKey: string }) {
  const hours = day?.get(flagKey) ?? []
  return day ? <Spark counts={hours} label={texts.flags.askedFor(hours.reduce((sum, one) => sum + one, 0))} /> : null
}

/** A line chart without axes and with its own scale. Shows a dotted line if all counts are 0. */
function Spark({ counts, label }: { readonly counts: readonly number[]; readonly label: string }) {
  const max = Math.max(0, ...counts)
  const points = counts.map((count, index) => {
    const x = (index / Math.max(1, counts.length - 1)) * width
    return `${x.toFixed(1)} ${(height - 1.5 - (count / max) * (height - 3)).toFixed(1)}`
  })
  return (
    <svg class="spark" viewBox={`0 0 ${width} ${height}`} preserveAspectRatio="none" role="img" aria-label={label}>
      <title>{label}</title>
      {max === 0 ? (
        <path d={`M0 ${height - 1.5}H${width}`} class="none" />
      ) : (
        <>
          <path d={`M${points.join('L')}V${height}H0z`} class="area" />
          <path d={`M${points.join('L')}`} class="stroke" />
        </>
      )}
    </svg>
  )
}
