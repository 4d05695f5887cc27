import { murmur32 } from '../../base/hashing/hash.ts'

/** Remembered exposures. A power of two, because the last bits of a hash select the place. */
const places = 16_384

/**
 * Remembers recent exposures, so that the client reports each once. A job can serve millions of subjects, so this
 * stores 64-bit hashes in fixed-size arrays. A new exposure evicts the one in its slot, which may then be reported
 * again. Nodes deduplicate it.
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
