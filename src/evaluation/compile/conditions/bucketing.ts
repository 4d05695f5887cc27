import { murmur32Joined } from '../../../base/hashing/hash.ts'
import type { Bucketing, ImportedBucketing } from '../../model/model.ts'
import { bucketsCount } from '../../model/names.ts'
import { type Bucket, type Buckets, CompileError } from '../compilation.ts'
import { requireLibrary } from '../libraries.ts'
import { compileSubject } from './attribute.ts'

/** Throws CompileError if the bucketing is invalid. */
export function compileBuckets(bucketing: Bucketing, flagKey: string): Buckets {
  const { algorithm = 'flags' } = bucketing
  if (algorithm === 'flags') return ownBuckets(bucketing, flagKey)
  if (!hasOneAttribute(bucketing))
    throw new CompileError(`must be one attribute for the algorithm "${algorithm}"`, '.bucketBy')
  return requireLibrary('foreign').buckets[algorithm](bucketing, flagKey)
}

function hasOneAttribute(bucketing: Bucketing): bucketing is ImportedBucketing {
  return typeof bucketing.bucketBy !== 'object'
}

/** Each evaluation can read all of them. */
const attributesMax = 5

function ownBuckets({ bucketBy = 'targetingKey', salt, buckets }: Bucketing, flagKey: string): Buckets {
  if (buckets !== undefined)
    throw new CompileError(`is not available for the algorithm "flags", which always has ${bucketsCount}`, '.buckets')
  if (bucketBy.length === 0 || (typeof bucketBy === 'object' && bucketBy.length > attributesMax))
    throw new CompileError(`must have 1 to ${attributesMax} attributes`, '.bucketBy')
  return {
    subject: compileSubject(bucketBy),
    bucket: createBucketer(salt ?? flagKey),
    withoutSubject: 'lastWeight',
    changesAnytime: false,
  }
}

/**
 * murmur3_x86_32(utf8(`{subject}:{salt}`), seed) mod 10,000 (Appleby's MurmurHash3, SMHasher). Seed 0 selects the
 * variation; other seeds make independent decisions about the same subject.
 */
export function createBucketer(salt: string, seed = 0): Bucket {
  const suffix = `:${salt}`
  return (subject) => murmur32Joined(subject, suffix, seed) % bucketsCount
}
