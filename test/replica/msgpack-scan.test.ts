import { expect, test } from 'vitest'
import { isPlainMessagePack } from '../../src/replica/wire/msgpack-scan.ts'

const isPlain = (...bytes: number[]) => isPlainMessagePack(Uint8Array.from(bytes), 0)
const zeros = (count: number) => Array.from({ length: count }, () => 0)

/** The bytes before the content of a value, and the length of the content. */
test.each([
  ['a small number', [0x7f], 0],
  ['a small negative number', [0xe0], 0],
  ['the smallest negative number of a byte', [0xff], 0],
  ['nil', [0xc0], 0],
  ['false', [0xc2], 0],
  ['true', [0xc3], 0],
  ['a number of 8 bits', [0xcc], 1],
  ['a signed number of 8 bits', [0xd0], 1],
  ['a number of 16 bits', [0xcd], 2],
  ['a signed number of 16 bits', [0xd1], 2],
  ['a number of 32 bits', [0xce], 4],
  ['a signed number of 32 bits', [0xd2], 4],
  ['a float of 32 bits', [0xca], 4],
  ['a float of 64 bits', [0xcb], 8],
  ['an empty text', [0xa0], 0],
  ['a text of 31 bytes', [0xbf], 31],
  ['a text with a length of 8 bits', [0xd9, 200], 200],
  ['a text with a length of 16 bits', [0xda, 1, 2], 258],
  ['a text with a length of 32 bits', [0xdb, 0, 0, 1, 2], 258],
  ['a binary with a length of 8 bits', [0xc4, 200], 200],
  ['a binary with a length of 16 bits', [0xc5, 1, 2], 258],
  ['a binary with a length of 32 bits', [0xc6, 0, 0, 1, 2], 258],
  ['an empty text with a length', [0xd9, 0], 0],
  ['an empty array with a count', [0xdc, 0, 0], 0],
  ['an empty array', [0x90], 0],
  ['an array of 15 numbers', [0x9f], 15],
  ['an array with a count of 16 bits', [0xdc, 1, 2], 258],
  ['an array with a count of 32 bits', [0xdd, 0, 0, 1, 2], 258],
])('%s is taken whole, and neither cut short nor with more behind it', (_, head, more) => {
  const value = [...head, ...zeros(more)]
  expect(isPlain(...value)).toBe(true)
  expect(isPlain(...value, 0)).toBe(false)
  for (const length of new Set([0, head.length - 1, value.length - 1])) {
    expect(isPlain(...value.slice(0, length))).toBe(false)
    expect(isPlain(0x91, ...value.slice(0, length))).toBe(false)
  }
  // In a list, the next item begins at its end.
  expect(isPlain(0x92, ...value, 0)).toBe(true)
})

test.each([
  ['maps', [0x80]],
  ['larger maps', [0xde, 0, 0]],
  ['integers of 64 bits', [0xcf, ...zeros(8)]],
  ['extensions', [0xd4, 0, 0]],
  ['what MessagePack does not use', [0xc1]],
])('%s are rejected', (_, value) => {
  expect(isPlain(...value)).toBe(false)
  expect(isPlain(0x91, ...value)).toBe(false)
})

test('arrays nest six levels, and no more', () => {
  const nested = (levels: number) => [...Array.from({ length: levels }, () => 0x91), 0xc0]
  expect(isPlain(...nested(6))).toBe(true)
  expect(isPlain(...nested(7))).toBe(false)
  expect(isPlain(...nested(6).slice(0, -1), 0x90)).toBe(false)
})

test('what stands before the start is not looked at', () => {
  expect(isPlainMessagePack(Uint8Array.from([0xc1, 0xc1, 0xc0]), 2)).toBe(true)
})
