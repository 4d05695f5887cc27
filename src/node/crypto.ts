import { hash, randomBytes, timingSafeEqual } from 'node:crypto'
import type { Random } from '../base/random.ts'
import type { CatalogDeps } from '../catalog/catalog.ts'

/**
 * Reads random bytes in blocks, because a single read costs as much as sending a packet. The returned buffer is not
 * reused.
 */
function drawer(bytes: number): () => Buffer {
  let block = randomBytes(0)
  let at = 0
  return () => {
    if (at === block.length) [block, at] = [randomBytes(1_024 * bytes), 0]
    at += bytes
    return block.subarray(at - bytes, at)
  }
}

/** Cryptographic randomness. Every gossip packet uses it to select its receivers. */
export function systemRandom(): Random {
  const draw = drawer(4)
  return { uint32: () => draw().readUInt32LE() }
}

const drawId = drawer(8)

/**
 * Mixes the time into random bytes. Two processes resumed from one VM snapshot share their random generator's state,
 * and would otherwise create the same IDs and secrets.
 */
function withTime(random: Buffer): Buffer {
  const time = Buffer.alloc(16)
  time.writeBigUInt64BE(process.hrtime.bigint(), 0)
  time.writeDoubleBE(Date.now(), 8)
  return hash('sha256', Buffer.concat([random, time]), 'buffer')
}

/** Cryptographic functions for API keys and the audit log. */
export const secrets: CatalogDeps['secrets'] = {
  newId: () => withTime(drawId()).toString('hex', 0, 8),
  newSecret: () => withTime(randomBytes(32)).toString('base64url'),
  sha256: (input) => hash('sha256', input, 'hex'),
  equal: (a, b) => a.length === b.length && timingSafeEqual(Buffer.from(a), Buffer.from(b)),
}
