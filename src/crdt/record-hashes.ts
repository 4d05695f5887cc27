import { murmur32 } from '../base/hashing/hash.ts'
import { computeFingerprint, type Fingerprint } from './digest.ts'
import type { RegisterRecord } from './register.ts'

/** The fingerprint of a record, and the position of its key in `RegisterMap`. Signed 32-bit numbers. */
export interface RecordHashes extends Fingerprint {
  readonly position: number
}

const numbersPerRecord = 3

/** Returns the hashes of all records, for `hashesAt`. Another thread can compute them. */
export function packHashes(records: readonly RegisterRecord[]): Int32Array<ArrayBuffer> {
  const packed = new Int32Array(numbersPerRecord * records.length)
  for (const [index, record] of records.entries()) {
    const { high, low } = computeFingerprint(record)
    packed.set([murmur32(record.key), high, low], numbersPerRecord * index)
  }
  return packed
}

export function hashesAt(packed: ArrayLike<number>, index: number): RecordHashes {
  const at = numbersPerRecord * index
  return { position: packed[at] as number, high: packed[at + 1] as number, low: packed[at + 2] as number }
}
