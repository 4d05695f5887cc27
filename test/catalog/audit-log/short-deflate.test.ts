import { inflateRawSync } from 'node:zlib'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { createShortDeflate, shortCharactersMax } from '../../../src/catalog/audit-log/short-deflate.ts'
import { anyCharacter } from '../../base/any-character.ts'

const dictionary = new TextEncoder().encode('"variations":{"on":true,"off":false},"enabled":true,"rules":[]')
const deflate = createShortDeflate(dictionary)
const inflated = (text: string) => inflateRawSync(deflate(text), { dictionary }).toString()

test('zlib restores every text', () => {
  const repetitive = fc.array(fc.constantFrom('a', '"on"', 'true,"off":false', 'é', '😀', 'x'.repeat(300)), {
    maxLength: 13,
  })
  const text = fc.oneof(
    fc.string({ unit: anyCharacter, maxLength: 500 }),
    repetitive.map((parts) => parts.join('')),
  )
  fc.assert(fc.property(text, (one) => inflated(one) === one))
})

test.each([
  ['nothing', ''],
  ['the dictionary', new TextDecoder().decode(dictionary)],
  ['one character', 'a'.repeat(shortCharactersMax)],
  [
    'three bytes per character',
    Array.from({ length: shortCharactersMax }, (_, i) => String.fromCharCode(0x4e00 + i)).join(''),
  ],
  ['repetitions at all distances', Array.from({ length: 80 }, (_, i) => `${'z'.repeat(i)}flag`).join('')],
])('zlib restores a text of %s', (_name, text) => {
  expect(inflated(text)).toBe(text)
})

test('a text from the dictionary takes few bytes', () => {
  expect(deflate('{"variations":{"on":true,"off":false},"enabled":true}').length).toBeLessThan(12)
})
