import { murmur32 } from '../../base/hashing/hash.ts'

/** Remembered exposures. A power of two, because the last bits of a hash select the place. */
const places = 16_384

/**
 * Remembers recent exposures, so that the client reports each once. Stores hashes of 64 bits in arrays of a fixed size,
 * because a job can serve millions of subjects. A new exposure replaces the one at its place, which is then reported
 * again. Nodes count it once.
 */
export class ExposureMemory {
  readonly #high = new Uint32Array(places)
  readonly #low = new Uint32Array(places)

  /** Returns false if the exposure is already known. */
  add(name: string): boolean {
    // Zero is an empty place.
    const high = murmur32(name, 1) | 1
    const low = murmur32(name, 2)
    const place = low % places
    if (this.#high[place] === high >>> 0 && this.#low[place] === low) return false
    this.#high[place] = high
    this.#low[place] = low
    return true
  }
}
