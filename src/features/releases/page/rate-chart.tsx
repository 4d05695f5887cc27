import { formatCount } from '../../../dashboard/components/format.ts'
import type { RateCurve, RatePoint } from '../model/rate-history.ts'
import { LineChart } from './line-chart.tsx'
import { progressTexts as t } from './texts.ts'

const groups = ['served', 'control'] as const
/** With fewer users, a single event would draw a spike that flattens the rest of the chart. */
const usersMin = 10

const toRate = ({ n, x }: RatePoint['served']) => (n === 0 ? 0 : (100 * x) / n)
const formatRate = (rate: number) => `${Number(rate.toPrecision(2))}%`

/** Compares the rate of a guard's event with and without the feature over time. */
export function RateChart({ event, points }: RateCurve) {
  const [first, last] = [points[0], points.at(-1)]
  if (!first || !last) return null
  const curves = groups.map((group) =>
    (first === last ? [first, last] : points).flatMap((point, index, { length }) =>
      point[group].n >= usersMin || index >= length - 2 ? { x: index / (length - 1), rate: toRate(point[group]) } : [],
    ),
  )
  const top = Math.min(100, Math.ceil(1.1 * Math.max(0.5, ...curves.flat().map(({ rate }) => rate))))
  const lines = groups.map((group, index) => ({
    group,
    points: curves[index]?.map(({ x, rate }) => ({ x, y: rate / top })) ?? [],
  }))
  return (
    <LineChart lines={lines} scale={[`${top}%`, '0%']} times={[first.at, last.at]}>
      <b title={t.rateHint}>{t.rate(event)}</b>
      {groups.map((group) => (
        <span data-group={group}>
          <b>{formatRate(toRate(last[group]))}</b> {t.groups[group]}{' '}
          <span class="quiet">{t.of(formatCount(last[group].x), formatCount(last[group].n))}</span>
        </span>
      ))}
    </LineChart>
  )
}
