import { hash } from './node-crypto.ts'

export const nonceBytes = 12

/**
 * Returns the nonce of a message for AES-GCM, which is broken as soon as two different messages have the same key and
 * nonce. Random numbers and counters repeat if a virtual machine continues twice from the same memory. A hash of the
 * message repeats for equal messages only, which reveals nothing.
 *
 * `secret` depends on the key, but AES must not use it. `salt` makes equal messages look different. All parts except
 * the last have a fixed length, so different messages have different inputs. `docs/reference/security.md` has the
 * probability of a collision.
 */
export function messageNonce(secret: Uint8Array, salt: Uint8Array, ...message: readonly Uint8Array[]): Buffer {
  return hash('sha256', Buffer.concat([secret, salt, ...message]), 'buffer').subarray(0, nonceBytes)
}
