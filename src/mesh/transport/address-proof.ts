import { createHmac } from 'node:crypto'
import { type Random, randomHex } from '../../base/random.ts'
import type { Address } from '../../replica/ports.ts'

/** Minimum lifetime of a cookie. The maximum is twice as long. */
const sliceMs = 10_000
/** Marks cookies. The sequence numbers of swim never reach this bit. The 52 bits below it are the proof. */
export const cookieBit = 2 ** 52

/**
 * Proves that a node listens at its claimed address, because it returns the cookie that was sent there. A cookie is an
 * HMAC of address and time, so nothing is stored. It is sent as the sequence number of a probe and returns in the
 * response, which nodes of every version send.
 */
export class AddressProof {
  readonly #secret: string

  constructor(random: Random) {
    this.#secret = randomHex(random, 16)
  }

  /** Returns an integer from 2^52 to 2^53. `nowMs` is monotonic. */
  createCookie(address: Address, nowMs: number): number {
    return this.#cookie(address, Math.floor(nowMs / sliceMs))
  }

  isProof(address: Address, seq: number, nowMs: number): boolean {
    if (seq < cookieBit) return false
    const slice = Math.floor(nowMs / sliceMs)
    return seq === this.#cookie(address, slice) || seq === this.#cookie(address, slice - 1)
  }

  #cookie(address: Address, slice: number): number {
    const mac = createHmac('sha256', this.#secret).update(`${slice} ${address}`).digest()
    return cookieBit + (mac.readUIntBE(0, 6) * 16 + ((mac[6] as number) >> 4))
  }
}
