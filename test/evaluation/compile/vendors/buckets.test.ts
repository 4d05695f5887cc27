import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { fnv1a32, murmur32 } from '../../../../src/base/hashing/hash.ts'
import { provideAllLibraries } from '../../../../src/evaluation/compile/all-libraries.ts'
import { compileBuckets } from '../../../../src/evaluation/compile/conditions/bucketing.ts'
import { partsToWeights } from '../../../../src/evaluation/compile/vendors/parts.ts'
import type { Bucketing, EvaluationContext } from '../../../../src/evaluation/model/model.ts'

provideAllLibraries()

const texts = Array.from({ length: 200 }, (_, i) => `u${i}`)
const part = (hash: number, parts: number) => Math.floor(((hash % parts) * 10_000) / parts)
const scaled = (hash: number, parts: number) => Math.floor((Math.floor((hash * parts) / 2 ** 32) * 10_000) / parts)
/** In thousandths of a percent, as LaunchDarkly. */
const sha1Share = (text: string) =>
  Math.floor((Number(`0x${createHash('sha1').update(text).digest('hex').slice(0, 15)}`) / 2 ** 60) * 100_000) / 10

test.each<[bucketing: Bucketing, bucket: (subject: string) => number]>([
  [{ algorithm: 'flagd' }, (subject) => scaled(murmur32(`f${subject}`), 10_000)],
  [{ algorithm: 'flagd', salt: 's', buckets: 3 }, (subject) => scaled(murmur32(`s${subject}`), 3)],
  [{ algorithm: 'goff' }, (subject) => Math.floor((fnv1a32(`f${subject}`) % 100_000) / 10)],
  [
    { algorithm: 'goff', salt: 's', buckets: 5_000 },
    (subject) => 2 * Math.floor((fnv1a32(`s${subject}`) % 50_000) / 10),
  ],
  [{ algorithm: 'launchdarkly' }, (subject) => sha1Share(`f.f.${subject}`)],
  [{ algorithm: 'launchdarkly', salt: '61' }, (subject) => sha1Share(`61.${subject}`)],
  [{ algorithm: 'unleash' }, (subject) => part(murmur32(`f:${subject}`), 100)],
  [{ algorithm: 'unleash', salt: 's', buckets: 1_000 }, (subject) => part(murmur32(`s:${subject}`), 1_000)],
  [{ algorithm: 'unleashVariants' }, (subject) => part(murmur32(`f:${subject}`, 86_028_157), 1_000)],
  [{ algorithm: 'unleashVariants', salt: 's', buckets: 3 }, (subject) => part(murmur32(`s:${subject}`, 86_028_157), 3)],
])('%j puts subjects into the buckets of the server that it comes from', (bucketing, bucket) => {
  const found = compileBuckets(bucketing, 'f')
  expect(texts.map(found.bucket)).toEqual(texts.map(bucket))
})

const everything = {
  targetingKey: 'u',
  sessionId: 's',
  remoteAddress: '::1',
  org: 'o',
  level: 7,
  nobody: '',
  none: null,
}

test.each<[bucketing: Bucketing, context: EvaluationContext, subject: string | undefined]>([
  [{ algorithm: 'flagd' }, everything, 'u'],
  [{ algorithm: 'flagd' }, { targetingKey: '' }, undefined],
  [{ algorithm: 'flagd', bucketBy: 'level' }, everything, '7'],
  [{ algorithm: 'flagd', bucketBy: 'none' }, everything, ''],
  [{ algorithm: 'goff' }, everything, 'u'],
  [{ algorithm: 'goff', bucketBy: 'org' }, everything, 'o'],
  [{ algorithm: 'goff', bucketBy: 'level' }, everything, undefined],
  [{ algorithm: 'goff', bucketBy: 'nobody' }, everything, undefined],
  [{ algorithm: 'launchdarkly' }, everything, 'u'],
  [{ algorithm: 'launchdarkly' }, { targetingKey: '' }, ''],
  [{ algorithm: 'launchdarkly', bucketBy: 'level' }, everything, '7'],
  [{ algorithm: 'launchdarkly', bucketBy: 'level' }, { level: 7.5 }, undefined],
  [{ algorithm: 'launchdarkly', bucketBy: 'level' }, { level: true }, undefined],
  [{ algorithm: 'launchdarkly', bucketBy: 'none' }, everything, undefined],
  [{ algorithm: 'launchdarkly', bucketBy: 'org.key' }, { org: { key: 'o' } }, 'o'],
  [{ algorithm: 'unleash' }, everything, 'u'],
  [{ algorithm: 'unleash' }, { ...everything, targetingKey: undefined }, 's'],
  [{ algorithm: 'unleash', bucketBy: 'level' }, everything, '7'],
  [{ algorithm: 'unleash', bucketBy: 'nobody' }, everything, undefined],
  [{ algorithm: 'unleash', bucketBy: 'none' }, everything, undefined],
  [{ algorithm: 'unleashVariants' }, everything, 'u'],
  [{ algorithm: 'unleashVariants' }, { sessionId: 's', remoteAddress: '::1' }, 's'],
  [{ algorithm: 'unleashVariants' }, { sessionId: '', remoteAddress: '::1' }, '::1'],
  [{ algorithm: 'unleashVariants', bucketBy: 'org' }, everything, 'o'],
])('by %j the subject of %j is %j', (bucketing, context, subject) => {
  expect(compileBuckets(bucketing, 'f').subject(context, 0)).toBe(subject)
})

test.each<Bucketing>([
  { algorithm: 'unleash' },
  { algorithm: 'unleash', bucketBy: 'random' },
  { algorithm: 'unleashVariants' },
  { algorithm: 'unleashVariants', bucketBy: 'random' },
  { algorithm: 'unleashVariants', bucketBy: 'org' },
])('%j: a subject without an id is bucketed by the time and the strings and numbers of the context', (bucketing) => {
  const { subject, changesAnytime } = compileBuckets(bucketing, 'f')
  const lot = (context: EvaluationContext, nowMs = 5) => subject(context, nowMs)
  expect(lot({ plan: 'pro', age: 7, tags: ['x'] })).toBe('5,7,pro')
  expect(lot({ age: 7, plan: 'pro' })).toBe('5,7,pro')
  expect(lot({ plan: 'pro' }, 6)).toBe('6,pro')
  expect(changesAnytime).toBe(bucketing.bucketBy === 'random')
})

test('"random" is not an attribute name in the bucketing of Unleash', () => {
  for (const algorithm of ['unleash', 'unleashVariants'] as const)
    expect(compileBuckets({ algorithm, bucketBy: 'random' }, 'f').subject({ random: 'r' }, 5)).toBe('5,r')
})

test('parts become weights that hold exactly their buckets; none and too many make none', () => {
  const shares = (...parts: number[]) => parts.map((own, i) => ({ variation: `v${i}`, parts: own }))
  const weights = [3_333, 3_333, 3_334].map((weight, i) => ({ variation: `v${i}`, weight }))
  expect(partsToWeights(shares(1, 1, 1))).toEqual({ weights, parts: 3 })
  expect(partsToWeights(shares(10_000))).toMatchObject({ parts: 10_000 })
  expect(partsToWeights(shares(10_000, 1))).toBeUndefined()
  expect(partsToWeights(shares(0, 0))).toBeUndefined()
})
