import { expect, test } from 'vitest'
import {
  findWinner,
  formatDifference,
  type OutcomeEvent,
} from '../../../src/features/experiments/page/outcome-words.ts'

const event = (low: number, high: number, better: 'up' | 'down' = 'up'): OutcomeEvent => ({
  name: 'purchase',
  kind: 'conversion',
  better,
  variations: [
    { variation: 'green', subjects: 300, estimate: 0.5 },
    { variation: 'blue', subjects: 300, estimate: 0.7, difference: { low, high, estimate: (low + high) / 2 } },
  ],
})

test('the winner is the variation with a certain improvement, or the control if all others are worse', () => {
  expect(findWinner(event(0.1, 0.3), 'green')).toMatchObject({ best: { variation: 'blue' }, difference: { low: 0.1 } })
  expect(findWinner(event(-0.1, 0.3), 'green')).toBeUndefined()
  expect(findWinner(event(0.1, 0.3, 'down'), 'green')).toMatchObject({
    best: { variation: 'green' },
    other: { variation: 'blue' },
    difference: { low: -0.3, high: -0.1, estimate: -0.2 },
  })
})

test('a difference of conversions is in points, with its sign', () => {
  expect(formatDifference({ kind: 'conversion' }, 0.421)).toBe('+42.1 points')
  expect(formatDifference({ kind: 'conversion' }, -0.05)).toBe('−5 points')
  expect(formatDifference({ kind: 'value' }, 1.2345)).toBe('+1.23')
})
