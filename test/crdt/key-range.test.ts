import fc from 'fast-check'
import { expect, test } from 'vitest'
import { bucketIndex, bucketOfRange, covers, type KeyRange, splitRange } from '../../src/crdt/key-range.ts'

const position = fc.integer({ min: 0, max: 0xffff_ffff })

test('each position lies in exactly one of the sixteen parts of its range, down to itself alone', () => {
  fc.assert(
    fc.property(position, (at) => {
      let range: KeyRange = { bits: 8, prefix: bucketIndex(at) }
      while (range.bits < 32) {
        const parts = splitRange(range)
        const holding = parts.filter((part) => covers(part, at))
        expect([parts.length, holding.length]).toEqual([16, 1])
        range = holding[0] as KeyRange
        expect(bucketOfRange(range)).toBe(bucketIndex(at))
      }
      expect(range).toEqual({ bits: 32, prefix: at })
    }),
  )
})

test('parts are in the order of their positions', () => {
  expect(splitRange({ bits: 8, prefix: 0xab }).map(({ prefix }) => prefix)).toEqual(
    Array.from({ length: 16 }, (_, part) => 0xab0 + part),
  )
  expect(splitRange({ bits: 28, prefix: 0xfff_ffff }).at(-1)).toEqual({ bits: 32, prefix: 0xffff_ffff })
})
