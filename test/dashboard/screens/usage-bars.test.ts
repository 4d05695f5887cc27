import { expect, test } from 'vitest'
import { buildBars, computeBoundaries } from '../../../src/features/usage/page/usage-bars.ts'

const hourMs = 3_600_000
const nowMs = Date.parse('2026-12-22T14:20:00Z')
const at = (ms: number) => new Date(ms).toISOString()

test('a day has 24 bars up to the current hour, and a week has 7 up to today', () => {
  const hours = computeBoundaries(24, nowMs)
  expect([hours.length, at(hours[0] ?? 0), at(hours.at(-1) ?? 0)]).toEqual([
    25,
    '2026-12-21T15:00:00.000Z',
    '2026-12-22T15:00:00.000Z',
  ])
  const days = computeBoundaries(7 * 24, nowMs)
  expect(days).toHaveLength(8)
  expect(days.at(-2)).toBe(new Date(nowMs).setHours(0, 0, 0, 0))
})

test('a bar adds the counts of its hour by variation, and earlier hours are left out', () => {
  const counted = (agoHours: number, variation: string, count: number) => {
    const fromMs = Math.floor(nowMs / hourMs - agoHours) * hourMs
    return { from: at(fromMs), to: at(fromMs + hourMs), variation, count }
  }
  const counts = [
    counted(0, 'on', 3),
    counted(0, 'on', 4),
    counted(0, 'off', 1),
    counted(23, 'on', 9),
    counted(24, 'on', 5),
  ]
  const bars = buildBars(counts, computeBoundaries(24, nowMs))
  expect(bars.at(-1)).toMatchObject({
    total: 8,
    counts: new Map([
      ['on', 7],
      ['off', 1],
    ]),
  })
  expect(bars.reduce((sum, { total }) => sum + total, 0)).toBe(17)
})
