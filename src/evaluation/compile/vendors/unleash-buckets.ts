import { murmur32 } from '../../../base/hashing/hash.ts'
import type { EvaluationContext, ImportedBucketing } from '../../model/model.ts'
import type { Buckets } from '../compilation.ts'
import { compileAttribute } from '../conditions/attribute.ts'
import { partToBucket } from './parts.ts'

/**
 * The hashes of Unleash, as in its client specification 6 and unleash-client 6.12:
 * murmur3_x86_32(utf8(`{groupId}:{subject}`), seed) mod `buckets`. The group is our `salt`, `userId` our
 * `targetingKey`, and stickiness our `bucketBy`: an attribute name, `random` for a random choice at each evaluation, or
 * `default` for the first available attribute of a list, otherwise random.
 *
 * Random numbers are derived from time and context, because evaluations must be deterministic. They are equal
 * everywhere within one millisecond. Only `random` counts as changing with time. With `default`, contexts without a
 * subject keep their result until the flags change, so that clients need not poll.
 */

/** Seed to select a variant. Seed 0 decides whether a strategy applies. */
const variantSeed = 86_028_157

/**
 * The algorithm `unleash`, which decides whether a strategy applies. `buckets` is 100. Contexts without the attribute
 * are excluded.
 */
export function compileUnleashBuckets(bucketing: ImportedBucketing, flagKey: string): Buckets {
  const { bucketBy = 'default', buckets = 100 } = bucketing
  const read = compileAttribute(bucketBy)
  const find = (context: EvaluationContext, nowMs: number) => {
    if (bucketBy === 'random') return drawLot(context, nowMs)
    if (bucketBy !== 'default') return toText(read(context))
    return toText(context.targetingKey) ?? toText(context.sessionId) ?? drawLot(context, nowMs)
  }
  return createBuckets(bucketing, find, 0, buckets, flagKey)
}

/**
 * The algorithm `unleashVariants`, which selects the variant. `buckets` is 1,000, the sum of Unleash's weights. Every
 * context gets a variant.
 */
export function compileUnleashVariantBuckets(bucketing: ImportedBucketing, flagKey: string): Buckets {
  const { bucketBy = 'default', buckets = 1_000 } = bucketing
  const names = bucketBy === 'default' ? ['targetingKey', 'sessionId', 'remoteAddress'] : [bucketBy]
  const reads = bucketBy === 'random' ? [] : names.map(compileAttribute)
  const find = (context: EvaluationContext, nowMs: number) => {
    for (const read of reads) {
      const subject = toText(read(context))
      if (subject !== undefined) return subject
    }
    return drawLot(context, nowMs)
  }
  return createBuckets(bucketing, find, variantSeed, buckets, flagKey)
}

function createBuckets(
  { bucketBy, salt }: ImportedBucketing,
  subject: Buckets['subject'],
  seed: number,
  parts: number,
  flagKey: string,
): Buckets {
  const prefix = `${salt ?? flagKey}:`
  return {
    subject,
    bucket: (text) => partToBucket(murmur32(prefix + text, seed) % parts, parts),
    withoutSubject: 'lastWeight',
    changesAnytime: bucketBy === 'random',
  }
}

function toText(value: unknown): string | undefined {
  return value === undefined || value === null || value === '' ? undefined : String(value)
}

function drawLot(context: EvaluationContext, nowMs: number): string {
  let lot = String(nowMs)
  // Sorted, because the order of attributes differs between routes.
  for (const name of Object.keys(context).sort()) {
    const value = context[name]
    if (typeof value === 'string' || typeof value === 'number') lot += `,${value}`
  }
  return lot
}
