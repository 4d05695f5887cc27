import { murmur32 } from '../../../base/hashing/hash.ts'
import type { EvaluationContext, ImportedBucketing } from '../../model/model.ts'
import { bucketsCount } from '../../model/names.ts'
import type { Buckets } from '../compilation.ts'
import { compileAttribute } from '../conditions/attribute.ts'
import { partToBucket } from './parts.ts'

/**
 * The algorithm `flagd`: the operator `fractional` with constant weights. Hashes the text `{salt or flag key}{subject}`
 * (murmur3_x86_32 of its UTF-8, seed 0) and scales the result to the sum of the weights: part = hash * buckets / 2^32.
 *
 * Without `bucketBy`, the subject is the targeting key. If it is missing, the fallthrough is served, like the default
 * variant in flagd. With `bucketBy`, the text equals `{"cat": [{"var": "$flagd.flagKey"}, {"var": bucketBy}]}`, and a
 * missing attribute adds nothing.
 */
export function compileFlagdBuckets(
  { bucketBy, salt, buckets = bucketsCount }: ImportedBucketing,
  flagKey: string,
): Buckets {
  const prefix = salt ?? flagKey
  return {
    subject: bucketBy === undefined ? targetingKey : attributeText(bucketBy),
    bucket: (subject) => partToBucket(scaleHash(murmur32(prefix + subject), buckets), buckets),
    withoutSubject: 'fallthrough',
    changesAnytime: false,
  }
}

/** floor(hash * total / 2^32), exact for totals below 2^37. */
export function scaleHash(hash: number, total: number): number {
  const low = Math.floor(((hash & 0xffff) * total) / 0x1_0000)
  return Math.floor(((hash >>> 16) * total + low) / 0x1_0000)
}

function targetingKey(context: EvaluationContext): string | undefined {
  return context.targetingKey ? String(context.targetingKey) : undefined
}

function attributeText(bucketBy: string): (context: EvaluationContext) => string {
  const read = compileAttribute(bucketBy)
  return (context) => String(read(context) ?? '')
}
