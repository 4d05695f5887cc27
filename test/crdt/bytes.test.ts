import fc from 'fast-check'
import { expect, test } from 'vitest'
import { compareBytes, utf8Length, writeUtf8 } from '../../src/crdt/bytes.ts'
import { anyCharacter } from '../base/any-character.ts'
import { inputCount } from '../support/input-count.ts'

const encoder = new TextEncoder()
/** Texts of arbitrary UTF-16 code units, including lone surrogates and the units at the length boundaries of UTF-8. */
const texts = fc.oneof(
  fc.string({ unit: anyCharacter }),
  fc
    .array(fc.constantFrom(0, 0x7f, 0x80, 0x7ff, 0x800, 0xd7ff, 0xd800, 0xdbff, 0xdc00, 0xdfff, 0xe000, 0xffff))
    .map((units) => String.fromCharCode(...units)),
)

test('the calculated size of a text equals its encoded size', () => {
  fc.assert(
    fc.property(texts, (text) => {
      expect(utf8Length(text)).toBe(encoder.encode(text).length)
    }),
    { numRuns: inputCount(2_000) },
  )
})

test.each<[string, number]>([
  ['\x7f', 1],
  ['\x80', 2],
  ['\u07ff', 2],
  ['\u0800', 3],
  ['\ud7ff', 3],
  ['\ud800', 3],
  ['\ud800\udc00', 4],
  ['\ud800\ud800\udc00', 7],
  ['\udc00', 3],
  ['\udbff\udfff', 4],
  ['\ud800\ue000', 6],
  ['a\ud83d\ude00b', 6],
])('%j takes %i bytes', (text, bytes) => {
  expect(utf8Length(text)).toBe(bytes)
})

test('a text is written at the given offset, and its end is returned', () => {
  const into = new Uint8Array(8)
  expect(writeUtf8('aé', into, 2)).toBe(5)
  expect([...into]).toEqual([0, 0, 0x61, 0xc3, 0xa9, 0, 0, 0])
})

test.each<[number[] | null, number[] | null, number]>([
  [null, null, 0],
  [null, [], -1],
  [[], null, 1],
  [[], [], 0],
  [[1], [1], 0],
  [[1], [2], -1],
  [[200], [3], 1],
  [[1, 2], [1], 1],
  [[1], [1, 0], -1],
  [[1, 9], [2], -1],
  [[0], [], 1],
])('%j against %j is %i', (a, b, order) => {
  const bytes = (values: number[] | null) => values && Uint8Array.from(values)
  expect(compareBytes(bytes(a), bytes(b))).toBe(order)
})
