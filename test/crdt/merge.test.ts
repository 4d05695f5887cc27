import fc from 'fast-check'
import { expect, test } from 'vitest'
import { stampToWallMs } from '../../src/base/register.ts'
import { compareRecords, isConflict } from '../../src/crdt/merge.ts'
import type { RegisterRecord } from '../../src/crdt/register.ts'
import { isIssuable, isStamp, makeStamp, noStamp, readCounter, stampWallMsMax } from '../../src/crdt/stamp.ts'
import { records } from './arbitraries.ts'

const writer = 'a'.repeat(16)
const at = (ms: number) => makeStamp(ms, 0, writer)
const record = (more: Partial<RegisterRecord>): RegisterRecord => ({
  key: 'k',
  stamp: at(2),
  seen: noStamp,
  value: null,
  ...more,
})

test('the later stamp wins; of one stamp the later seen; of those the greater bytes, and a value over a tombstone', () => {
  const value = Uint8Array.of(1)
  expect(compareRecords(record({ stamp: at(2), value }), record({ stamp: at(3) }))).toBeLessThan(0)
  expect(compareRecords(record({ stamp: at(3) }), record({ stamp: at(2), value }))).toBeGreaterThan(0)
  expect(compareRecords(record({ seen: at(1) }), record({ value }))).toBeGreaterThan(0)
  expect(compareRecords(record({ value }), record({ seen: at(1) }))).toBeLessThan(0)
  expect(compareRecords(record({ value }), record({}))).toBeGreaterThan(0)
  expect(compareRecords(record({ value }), record({ value: Uint8Array.of(2) }))).toBeLessThan(0)
  expect(compareRecords(record({ value }), record({ value: Uint8Array.of(1) }))).toBe(0)
})

test('the order is total: turned round it is the opposite, and of three it goes through', () => {
  fc.assert(
    fc.property(records, records, records, (a, b, c) => {
      expect(Math.sign(compareRecords(a, b))).toBe(-Math.sign(compareRecords(b, a)) + 0)
      if (compareRecords(a, b) <= 0 && compareRecords(b, c) <= 0) expect(compareRecords(a, c)).toBeLessThanOrEqual(0)
    }),
  )
})

test('who had seen the loser replaced it, who had not outvoted it', () => {
  const loser = record({ stamp: at(2) })
  expect(isConflict(record({ stamp: at(3), seen: at(2) }), loser)).toBe(false)
  expect(isConflict(record({ stamp: at(3), seen: at(1) }), loser)).toBe(true)
  expect(isConflict(record({ stamp: at(3), seen: noStamp }), loser)).toBe(true)
})

test('a stamp is 32 lowercase hex digits and nothing else', () => {
  expect(isStamp(at(1))).toBe(true)
  for (const wrong of [
    '',
    at(1).slice(1),
    `${at(1)}0`,
    at(1).replace('a', 'A'),
    at(1).replace('a', 'g'),
    `x${at(1).slice(1)}`,
    7,
    null,
  ])
    expect(isStamp(wrong)).toBe(false)
  expect(isStamp([at(1)])).toBe(false)
})

test('no stamp of the year 2200 has been issued, and the last of 2199 may have been', () => {
  expect(isIssuable(makeStamp(stampWallMsMax, 65_535, 'f'.repeat(16)))).toBe(true)
  expect(isIssuable(makeStamp(stampWallMsMax + 1, 0, '0'.repeat(16)))).toBe(false)
})

test('no stamp is of the beginning of all time', () => {
  expect([stampToWallMs(noStamp), readCounter(noStamp)]).toEqual([0, 0])
  expect([stampToWallMs(at(7)), readCounter(makeStamp(7, 9, writer))]).toEqual([7, 9])
})
