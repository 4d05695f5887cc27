import fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatInstant, parseInstant } from '../../../../src/evaluation/compile/time/instant.ts'
import { inputCount } from '../../../support/input-count.ts'

test('instants are written as Date writes them, and read back', () => {
  const instant = fc.integer({ min: -62_167_219_200_000, max: 253_402_300_799_999 })
  fc.assert(
    fc.property(instant, (ms) => {
      const text = new Date(ms).toISOString()
      expect(formatInstant(ms)).toBe(text)
      expect(parseInstant(text)).toBe(ms)
    }),
    { numRuns: inputCount(5_000) },
  )
})

test.each([
  ['2024-02-29', Date.UTC(2024, 1, 29)],
  ['2024-02-29T12:00:00+02:00', Date.UTC(2024, 1, 29, 10)],
  ['2024-02-29t12:00:00.5z', Date.UTC(2024, 1, 29, 12, 0, 0, 500)],
  ['2016-12-31T23:59:60Z', Date.UTC(2017, 0, 1)],
  ['2024-02-29T12:00:00.123456789Z', Date.UTC(2024, 1, 29, 12, 0, 0, 123)],
  ['2000-02-29T23:59:59+23:59', Date.UTC(2000, 1, 29, 0, 0, 59)],
  ['2024-12-31 12:00:00-01:30', Date.UTC(2024, 11, 31, 13, 30)],
  ['2024-01-01T00:00:00.07Z', Date.UTC(2024, 0, 1, 0, 0, 0, 70)],
])('%s is an instant', (text, ms) => expect(parseInstant(text)).toBe(ms))

test.each([
  '2023-02-29',
  '2024-02-30',
  '2024-04-31T00:00:00Z',
  '2024-13-01',
  '2024-00-10',
  '2024-01-00',
  '2024-01-01T24:00:00Z',
  '2024-01-01T00:60:00Z',
  '2024-01-01T00:00:00',
  '2024-01-01T00:00:00+24:00',
  '2024-01-01T00:00:00-01:60',
  '2024-01-01T00:00:61Z',
  '2024-01-32',
  '2024-06-31',
  '2024-09-31',
  '2024-11-31',
  'x2024-01-01',
  '1900-02-29',
  '24-01-01',
  'tomorrow',
  '',
  '2024-01-01Z extra',
])('%j is none', (text) => expect(parseInstant(text)).toBeUndefined())

test('instants beyond the years that have four digits are written as the nearest that has', () => {
  expect(formatInstant(Number.MIN_SAFE_INTEGER)).toBe('0000-01-01T00:00:00.000Z')
  expect(formatInstant(Number.MAX_SAFE_INTEGER)).toBe('9999-12-31T23:59:59.999Z')
})
