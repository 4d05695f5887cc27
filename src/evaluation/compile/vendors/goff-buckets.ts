import { fnv1a32 } from '../../../base/hashing/hash.ts'
import type { ImportedBucketing } from '../../model/model.ts'
import { bucketsCount } from '../../model/names.ts'
import type { Buckets } from '../compilation.ts'
import { compileAttribute } from '../conditions/attribute.ts'
import { partToBucket } from './parts.ts'

/** GO Feature Flag counts percentages in thousandths, Flags in hundredths. */
const partsPerBucket = 10

/**
 * The `goff` algorithm: FNV-1a of `{salt or flag key}{subject}` in UTF-8, modulo the sum of the percentages in
 * thousandths. `buckets` is that sum in hundredths. The subject must be a non-empty string, or the context gets the
 * caller's default.
 */
export function compileGoffBuckets(bucketing: ImportedBucketing, flagKey: string): Buckets {
  const { bucketBy = 'targetingKey', salt = flagKey, buckets = bucketsCount } = bucketing
  const read = compileAttribute(bucketBy)
  return {
    subject: (context) => {
      const value = read(context)
      return typeof value === 'string' && value !== '' ? value : undefined
    },
    bucket: (subject) => {
      const part = fnv1a32(salt + subject) % (buckets * partsPerBucket)
      return partToBucket(Math.floor(part / partsPerBucket), buckets)
    },
    withoutSubject: 'fallthrough',
    changesAnytime: false,
  }
}
