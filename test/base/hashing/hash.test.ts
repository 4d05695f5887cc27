import fc from 'fast-check'
import murmur from 'murmurhash3js-revisited'
import { expect, test } from 'vitest'
import { HashedSuffixes, murmur32, murmur32Bytes, murmur32Joined } from '../../../src/base/hashing/hash.ts'
import { inputCount } from '../../support/input-count.ts'
import vectors from '../../support/vectors/murmur3-x86-32.json' with { type: 'json' }
import { anyCharacter } from '../any-character.ts'

const encoder = new TextEncoder()

test('murmur3_x86_32 agrees with every published vector', () => {
  expect(vectors.length).toBeGreaterThan(50)
  for (const { utf8, hex, seed, hash } of vectors as { utf8?: string; hex?: string; seed: number; hash: number }[]) {
    const bytes = utf8 === undefined ? Uint8Array.from(Buffer.from(hex ?? '', 'hex')) : encoder.encode(utf8)
    expect(murmur32Bytes(bytes, seed)).toBe(hash)
    if (utf8 !== undefined) expect(murmur32(utf8, seed)).toBe(hash)
  }
})

test('a string hashes as its UTF-8 bytes, for every script and seed, and like another implementation', () => {
  const text = fc.oneof(
    fc.string({ unit: 'binary-ascii', maxLength: 40 }),
    fc.string({ unit: 'grapheme', maxLength: 40 }),
    fc.string({ unit: anyCharacter }),
  )
  fc.assert(
    fc.property(text, fc.integer({ min: 0, max: 2 ** 32 - 1 }), (input, seed) => {
      const hash = murmur32Bytes(encoder.encode(input), seed)
      expect(hash).toBe(murmur.x86.hash32(encoder.encode(input), seed))
      expect(murmur32(input, seed)).toBe(hash)
      for (const at of [0, 1, 2, 3, input.length >> 1]) {
        expect(murmur32Joined(input.slice(0, at), input.slice(at), seed)).toBe(hash)
      }
    }),
    { numRuns: inputCount(500) },
  )
})

test('many texts behind one hash as each of them behind it does', () => {
  const text = fc.oneof(fc.string(), fc.string({ unit: 'grapheme', maxLength: 12 }))
  fc.assert(
    fc.property(fc.array(text), fc.array(text), (firsts, texts) => {
      const suffixes = new HashedSuffixes(texts)
      for (const first of firsts) {
        suffixes.begin(first)
        expect(texts.map((_, i) => suffixes.hash(i))).toEqual(texts.map((last) => murmur32Joined(first, last)))
      }
    }),
  )
})
