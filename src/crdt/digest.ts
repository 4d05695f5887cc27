import { murmur128Half } from '../base/hashing/murmur128.ts'
import { writeUtf8 } from './bytes.ts'
import type { RegisterRecord } from './register.ts'

/** A 64-bit hash in two 32-bit halves. */
export interface Fingerprint {
  readonly high: number
  readonly low: number
}

const hexBytes = new Uint8Array(8)
const hexView = new DataView(hexBytes.buffer)

/** Returns 16 lowercase hex digits. A sync calls this for each register, and `toString(16)` is much slower. */
export function fingerprintText({ high, low }: Fingerprint): string {
  hexView.setUint32(0, high)
  hexView.setUint32(4, low)
  return hexBytes.toHex()
}

export const bucketCount = 256

let scratch = new Uint8Array(4096)
let view = new DataView(scratch.buffer)

/** Hashes key, stamp, `seen` and value (or tombstone) of a register to 64 bits. */
export function computeFingerprint({ key, stamp, seen, value }: RegisterRecord): Fingerprint {
  const lengthMax = 6 + 3 * key.length + stamp.length + seen.length + (value?.length ?? 0)
  if (lengthMax > scratch.length) {
    scratch = new Uint8Array(2 * lengthMax)
    view = new DataView(scratch.buffer)
  }
  let at = writeUtf8(key + stamp + seen, scratch, 5)
  // The lengths make the concatenation unambiguous. Stamps are ASCII.
  view.setUint32(0, at - 5 - stamp.length - seen.length)
  scratch[4] = seen.length
  scratch[at++] = value === null ? 0 : 1
  if (value !== null) scratch.set(value, at)
  return murmur128Half(scratch.subarray(0, at + (value?.length ?? 0)))
}

/**
 * A summary of a register map in 256 buckets. Each bucket is the XOR of the fingerprints of its registers, so an update
 * costs two toggles and the order does not matter. Invariant 3: a digest rebuilt from the map is equal.
 */
export class Digest {
  readonly #buckets = new DataView(new ArrayBuffer(8 * bucketCount))
  #root: string | null = null

  /** Adds a fingerprint, or removes it if it is present. */
  toggle(bucket: number, fingerprint: Fingerprint): void {
    const at = 8 * bucket
    this.#buckets.setUint32(at, this.#buckets.getUint32(at) ^ fingerprint.high)
    this.#buckets.setUint32(at + 4, this.#buckets.getUint32(at + 4) ^ fingerprint.low)
    this.#root = null
  }

  bucket(index: number): Fingerprint {
    return { high: this.#buckets.getUint32(8 * index), low: this.#buckets.getUint32(8 * index + 4) }
  }

  /** Returns 16 lowercase hex digits. Maps with equal roots are equal. */
  root(): string {
    if (this.#root === null) {
      this.#root = fingerprintText(murmur128Half(new Uint8Array(this.#buckets.buffer)))
    }
    return this.#root
  }
}

export const emptyRoot = new Digest().root()
