import murmur from 'murmurhash3js-revisited'
import { murmur32, murmur32Joined } from '../base/hashing/hash.ts'

/** ASCII and other texts of each length modulo four, and surrogate pairs, to cover each path of the fast hash. */
const samples = [
  '',
  'a',
  'ab',
  'abc',
  'abcd',
  'user-1:new-checkout',
  'müller:büro',
  '日本語',
  '🏳️‍🌈 flag',
  'x'.repeat(300),
]

/**
 * Compares the hash that assigns users to variations with a second implementation, in half a millisecond. A wrongly
 * compiled hash would silently change the variations of users. Throws if the results differ.
 */
export function checkHash(hash: (text: string) => number = murmur32): void {
  const encoder = new TextEncoder()
  for (const text of samples) {
    const wanted = murmur.x86.hash32(encoder.encode(text), 0)
    const joined = murmur32Joined(text.slice(0, text.length >> 1), text.slice(text.length >> 1))
    if (hash(text) !== wanted || joined !== wanted) {
      throw new Error(
        `The hash function for rollouts returns wrong results on this runtime (Node.js ${process.version}, ${process.arch}): "${text}" gives ${hash(text)}, not ${wanted}. Use another version of Node.js, and please report it.`,
      )
    }
  }
}
