import { expect, test } from 'vitest'
import { murmur32 } from '../../src/base/hashing/hash.ts'
import { checkHash } from '../../src/node/hash-check.ts'

test('the hash agrees with the second implementation', () => {
  expect(() => checkHash()).not.toThrow()
})

test('a wrong hash prevents the start', () => {
  const wrong = (text: string) => murmur32(text) ^ (text.includes('ü') ? 1 : 0)
  expect(() => checkHash(wrong)).toThrow('The hash function for rollouts returns wrong results')
})
