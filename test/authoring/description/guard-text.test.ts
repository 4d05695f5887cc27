import { expect, test } from 'vitest'
import {
  describeGuardState,
  describeRates,
  unreportedEventText,
} from '../../../src/features/releases/model/guard-findings.ts'

const finding = {
  event: 'error',
  against: 'off',
  variation: 'on',
  evidence: 1,
  needed: 100,
  enough: true,
  fires: false,
}
const arms = (n: number, x: number, otherX = x) => ({ served: { n, x }, control: { n, x: otherX } })

test.each([
  ['No data yet', { ...arms(0, 0), enough: false }, false],
  ['No error event among 18 users', { ...arms(9, 0), enough: false }, false],
  ['Too little data to decide, after 18 users', { ...arms(9, 8, 0), evidence: 50, enough: false }, false],
  ['No regression among 1,204 users', arms(602, 30), false],
  ['50% of the evidence for a stop', { ...arms(299, 12, 1), evidence: 10 }, true],
  ['Triggered', { ...arms(299, 90, 1), evidence: 100, fires: true }, true],
])('a guard reports "%s"', (text, seen, isAlarming) => {
  expect(describeGuardState({ ...finding, ...seen })).toEqual({ text, isAlarming })
})

test('the rates of a guard are a sentence', () => {
  expect(describeRates({ ...finding, served: { n: 556, x: 128 }, control: { n: 1_300, x: 38 } })).toBe(
    'error rate: 23% with on (128 of 556), 2.9% with off (38 of 1,300)',
  )
})

test('an event that no program reports has a warning, which names a similar one', () => {
  expect(unreportedEventText('error', 'production', ['error'])).toBeUndefined()
  expect(unreportedEventText('pay-error', 'production', ['buy', 'Pay_Error'])).toMatch(/Did you mean Pay_Error\?$/)
})
