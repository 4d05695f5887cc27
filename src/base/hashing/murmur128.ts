const c1 = 0x239b961b
const c2 = 0xab0e9789
const c3 = 0x38b34ae5
const c4 = 0xa1e38b93

/** The bytes after the last complete block, and zeros, which do not change the hash. */
const tail = new Uint8Array(16)
const tailView = new DataView(tail.buffer)

/**
 * The first 64 bits of Appleby's MurmurHash3_x86_128 (SMHasher) with seed 0, as two unsigned 32-bit numbers. Seven
 * times faster than murmurhash3js-revisited, which matters when a node hashes all registers at startup. Tests compare
 * both.
 */
export function murmur128Half(bytes: Uint8Array): { readonly high: number; readonly low: number } {
  const { length } = bytes
  const blocksEnd = length & ~15
  const view = new DataView(bytes.buffer, bytes.byteOffset, length)
  let h1 = 0
  let h2 = 0
  let h3 = 0
  let h4 = 0
  for (let i = 0; i < blocksEnd; i += 16) {
    h1 ^= scramble(view.getInt32(i, true), c1, 15, c2)
    h1 = (Math.imul(rotate(h1, 19) + h2, 5) + 0x561ccd1b) | 0
    h2 ^= scramble(view.getInt32(i + 4, true), c2, 16, c3)
    h2 = (Math.imul(rotate(h2, 17) + h3, 5) + 0x0bcaa747) | 0
    h3 ^= scramble(view.getInt32(i + 8, true), c3, 17, c4)
    h3 = (Math.imul(rotate(h3, 15) + h4, 5) + 0x96cd1c35) | 0
    h4 ^= scramble(view.getInt32(i + 12, true), c4, 18, c1)
    h4 = (Math.imul(rotate(h4, 13) + h1, 5) + 0x32ac3b17) | 0
  }
  tail.fill(0)
  tail.set(bytes.subarray(blocksEnd))
  h1 ^= scramble(tailView.getInt32(0, true), c1, 15, c2) ^ length
  h2 ^= scramble(tailView.getInt32(4, true), c2, 16, c3) ^ length
  h3 ^= scramble(tailView.getInt32(8, true), c3, 17, c4) ^ length
  h4 ^= scramble(tailView.getInt32(12, true), c4, 18, c1) ^ length
  const sum = h1 + h2 + h3 + h4
  const mixed1 = finish(sum)
  const mixed2 = finish(h2 + sum)
  const mixedSum = mixed1 + mixed2 + finish(h3 + sum) + finish(h4 + sum)
  return { high: mixedSum >>> 0, low: (mixed2 + mixedSum) >>> 0 }
}

function scramble(block: number, before: number, bits: number, after: number): number {
  return Math.imul(rotate(Math.imul(block, before), bits), after)
}

function rotate(value: number, bits: number): number {
  return (value << bits) | (value >>> (32 - bits))
}

function finish(value: number): number {
  let hash = Math.imul(value ^ (value >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return hash ^ (hash >>> 16)
}
