import { expect, test } from 'vitest'
import { formatDay, now } from '../../../src/dashboard/components/format.ts'

test('a day of another year has its year', () => {
  const year = new Date(now.value).getFullYear()
  expect(formatDay(new Date(year, 0, 1))).toBe('1 Jan')
  expect(formatDay(new Date(year + 3, 0, 1))).toBe(`1 Jan ${year + 3}`)
})
