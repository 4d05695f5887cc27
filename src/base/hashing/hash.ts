const encoder = new TextEncoder()
let scratch = new Uint8Array(512)

/** Encodes `text` as UTF-8 into a buffer that the next call overwrites. */
function utf8(text: string): Uint8Array {
  if (text.length * 3 > scratch.length) scratch = new Uint8Array(text.length * 3)
  return scratch.subarray(0, encoder.encodeInto(text, scratch).written)
}

/** FNV-1a, 32 bits (Fowler, Noll and Vo), of `text` in UTF-8, as an unsigned number. */
export function fnv1a32(text: string): number {
  let hash = 0x811c9dc5
  for (const byte of utf8(text)) hash = Math.imul(hash ^ byte, 0x01000193)
  return hash >>> 0
}

/** murmur3_x86_32 of `text` in UTF-8, as an unsigned number. */
export function murmur32(text: string, seed = 0): number {
  return murmur32Joined(text, '', seed)
}

/**
 * murmur3_x86_32 of `first + second` in UTF-8. Rollouts hash a subject and a salt, usually in ASCII, where characters
 * equal bytes. Reading them in place is several times faster than joining and encoding.
 */
export function murmur32Joined(first: string, second: string, seed = 0): number {
  const hash = murmur32Ascii(first, second, seed)
  return hash < 0 ? murmur32Bytes(utf8(first + second), seed) : hash
}

/** The state of a hash: complete blocks, the current block, the union of all character codes, and the length. */
interface Progress {
  hash: number
  block: number
  seen: number
  length: number
}

const nothing: Progress = { hash: 0, block: 0, seen: 0, length: 0 }
/** The state after the last value of `first`. A request hashes its subject with the salts of many flags. */
const begun: Progress = { ...nothing }
let begunText = ''
let begunSeed = 0
const whole: Progress = { ...nothing }

/** Appleby's MurmurHash3_x86_32 (SMHasher) of the characters of both texts. Returns -1 if a character is not ASCII. */
function murmur32Ascii(first: string, second: string, seed: number): number {
  if (first !== begunText || seed !== begunSeed) {
    absorb(first, { hash: seed | 0, block: 0, seen: 0, length: 0 }, begun)
    begunText = first
    begunSeed = seed
  }
  absorb(second, begun, whole)
  if (whole.seen > 0x7f) return -1
  return finish(whole.hash ^ scramble(whole.block) ^ whole.length)
}

/**
 * Texts that are hashed after many different subjects. Their bytes are stored contiguously, because V8 would have to
 * check the representation of each string before it reads a character.
 */
export class HashedSuffixes {
  readonly #bytes: DataView
  /** Start of each text, and the end of the last. */
  readonly #borders: Int32Array
  readonly #begun: Progress = { ...nothing }

  constructor(texts: readonly string[]) {
    const borders = [0]
    for (const text of texts) borders.push((borders.at(-1) as number) + utf8(text).length)
    this.#borders = Int32Array.from(borders)
    // The last read of four bytes can begin at the end of the texts.
    this.#bytes = new DataView(encoder.encode(`${texts.join('')}    `).buffer)
  }

  /** Sets the text that comes first in the next hashes. */
  begin(first: string): void {
    absorb(first, nothing, this.#begun)
    if (this.#begun.seen > 0x7f) absorbBytes(utf8(first), this.#begun)
  }

  /** murmur3_x86_32 of that text and the text at `index` in UTF-8, as an unsigned number. */
  hash(index: number): number {
    let { hash, block, length } = this.#begun
    let at = this.#borders[index] as number
    const end = this.#borders[index + 1] as number
    /** The bytes of the first text in `block`. */
    let pending = length & 3
    length += end - at
    for (; at + 4 - pending <= end; block = pending = 0) {
      hash = mix(hash, block | (this.#bytes.getInt32(at, true) << (8 * pending)))
      at += 4 - pending
    }
    const tail = this.#bytes.getInt32(at, true) & ~(-1 << (8 * (end - at)))
    return finish(hash ^ scramble(block | (tail << (8 * pending))) ^ length)
  }
}

function absorbBytes(bytes: Uint8Array, to: Progress): void {
  let { hash, block, length } = nothing
  for (const byte of bytes) {
    block |= byte << ((length & 3) << 3)
    length++
    if ((length & 3) !== 0) continue
    hash = mix(hash, block)
    block = 0
  }
  to.hash = hash
  to.block = block
  to.length = length
}

function absorb(text: string, from: Progress, to: Progress): void {
  let { hash, block, seen, length } = from
  const end = text.length
  for (let i = 0; i < end; i++) {
    // V8 has many kinds of strings. With all of them, it would look the method up for each character.
    const code = String.prototype.charCodeAt.call(text, i)
    seen |= code
    block |= code << ((length & 3) << 3)
    length++
    if ((length & 3) !== 0) continue
    hash = mix(hash, block)
    block = 0
  }
  to.hash = hash
  to.block = block
  to.seen = seen
  to.length = length
}

/** Adds a block of 32 bits to the state of murmur3. */
export function mix(hash: number, block: number): number {
  const mixed = hash ^ scramble(block)
  return (Math.imul((mixed << 13) | (mixed >>> 19), 5) + 0xe6546b64) | 0
}

function scramble(block: number): number {
  const mixed = Math.imul(block, 0xcc9e2d51)
  return Math.imul((mixed << 15) | (mixed >>> 17), 0x1b873593)
}

/** The last step of murmur3, after which each bit depends on all bits of the state. */
export function finish(value: number): number {
  let hash = Math.imul(value ^ (value >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) >>> 0
}

/** murmur3_x86_32 of bytes, as an unsigned number. */
export function murmur32Bytes(bytes: Uint8Array, seed = 0): number {
  const { length } = bytes
  const blocksEnd = length & ~3
  const view = new DataView(bytes.buffer, bytes.byteOffset, length)
  let hash = seed | 0
  for (let i = 0; i < blocksEnd; i += 4) {
    hash = mix(hash, view.getInt32(i, true))
  }
  let tail = 0
  for (let i = length - 1; i >= blocksEnd; i--) tail = (tail << 8) | view.getUint8(i)
  return finish(hash ^ scramble(tail) ^ length)
}
