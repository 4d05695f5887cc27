import { expect, test } from 'vitest'
import { growthOf } from '../../../scripts/soak/growth.ts'

/** Noise with a period of five samples. */
const noise = [0, 2, -1, 1, -2]
const series = (perHour: number) =>
  Array.from({ length: 60 }, (_, i) => ({
    hours: i / 60,
    value: 100 + Math.min(i, 15) + (perHour * i) / 60 + noise[i % 5]!,
  }))

test('a soak reports growth after the warm-up, and no noise', () => {
  expect(growthOf(series(0), 1)).toMatchObject({ perHour: expect.closeTo(0, 0), grows: false })
  expect(growthOf(series(5), 1)).toMatchObject({ perHour: expect.closeTo(5, 0), grows: true })
  expect(growthOf(series(0.5), 1).grows).toBe(false)
})
