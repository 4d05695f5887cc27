import type { ImportedBucketing } from '../../model/model.ts'
import { bucketsCount } from '../../model/names.ts'
import { type Buckets, CompileError } from '../compilation.ts'
import { compileAttribute } from '../conditions/attribute.ts'
import { requireLibrary } from '../libraries.ts'

/** The largest number of the 15 hexadecimal digits that determine the bucket. */
const hashMax = 2 ** 60
/** LaunchDarkly counts thousandths of a percent, so its buckets have one decimal. */
const partsPerBucket = 10

/**
 * The `launchdarkly` algorithm: the first 15 hex digits of the SHA-1 of `{salt}.{subject}` in UTF-8. `salt` is
 * `{flag key}.{flag salt}`, or the rollout's seed. A subject must be a string or an integer, or it lands in bucket 0.
 */
export function compileLaunchDarklyBuckets(bucketing: ImportedBucketing, flagKey: string): Buckets {
  const { bucketBy = 'targetingKey', salt = `${flagKey}.${flagKey}`, buckets } = bucketing
  if (buckets !== undefined) throw new CompileError('is not available for the algorithm "launchdarkly"', '.buckets')
  const read = compileAttribute(bucketBy)
  const sha1 = requireLibrary('sha1')
  return {
    subject: (context) => {
      const value = read(context)
      return typeof value === 'string' || Number.isInteger(value) ? String(value) : undefined
    },
    bucket: (subject) => {
      const share = Number.parseInt(sha1(`${salt}.${subject}`).slice(0, 15), 16) / hashMax
      return Math.floor(share * bucketsCount * partsPerBucket) / partsPerBucket
    },
    withoutSubject: 'firstWeight',
    changesAnytime: false,
  }
}
