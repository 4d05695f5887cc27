import { createHash } from 'node:crypto'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Observations } from '../../../../src/features/experiments/model/observations.ts'
import {
  countLeadingZeros,
  hashSubject,
  type SubjectKey,
  toSubjectKey,
} from '../../../../src/features/experiments/model/subject-hash.ts'
import { heavy } from '../../../support/heavy.ts'
import vectors from '../../../support/vectors/stats.json' with { type: 'json' }

interface Counts {
  readonly level: number
  readonly kept: number
  readonly digest: string
  readonly estimatedSubjects: number
  readonly n: number
  readonly x: number
  readonly atCommonLevel: number
}
interface Both {
  readonly control: Counts
  readonly variation: Counts
  readonly switchedAtCommonLevel: number
}
interface Case {
  readonly name: string
  readonly input: {
    readonly experiment: string
    readonly K: number
    readonly hashes?: readonly string[]
    readonly A: readonly [number, number]
    readonly B: readonly [number, number]
    readonly C: readonly [number, number]
  }
  readonly expected: Readonly<Record<'A' | 'B' | 'C' | 'whole' | 'AB' | 'BA', Both>>
}

const cases = vectors.cases.filter(({ fn }) => fn === 'subjectSample') as unknown as Case[]

/** Adds a subject. The sample keeps the earliest time, so 0 stands for a converted subject and 1 for others. */
function add(sample: Observations, key: SubjectKey, converted: number): void {
  sample.add({ key, stratum: 0, bucket: 0, at: 1 - converted })
}

function merge(sample: Observations, other: Observations): void {
  sample.raise(other.level)
  for (const observation of other.all()) sample.add(observation)
}

function hashOf(experiment: string, subject: string): string {
  return createHash('sha256').update(`${experiment}\n${subject}`).digest('hex').slice(0, 16)
}

function subjectOf(experiment: string, subject: string) {
  return toSubjectKey(hashSubject(hashOf(experiment, subject)))
}

/** Creates both arms according to the cases: users 5, 102, ... are in both, and the others alternate. */
function armsOf({ experiment, K }: Case['input'], [from, to]: readonly [number, number]) {
  const arms = { control: new Observations(K), variation: new Observations(K) }
  for (let i = from; i < to; i++) {
    const key = subjectOf(experiment, `user-${i}`)
    const converted = Number(i % 20 === 3 || i % 10 === 0)
    if (i % 97 === 5 || i % 2 === 0) add(arms.control, key, converted)
    if (i % 97 === 5 || i % 2 === 1) add(arms.variation, key, converted)
  }
  return arms
}

function countsOf(sample: Observations, other: Observations): Omit<Counts, 'digest'> {
  const own = sample.all().filter(({ key }) => !other.has(key))
  const common = Math.max(sample.level, other.level)
  return {
    level: sample.level,
    kept: sample.size,
    estimatedSubjects: sample.size * 2 ** sample.level,
    n: own.length,
    x: own.filter(({ at }) => at === 0).length,
    atCommonLevel: sample.all().filter(({ key }) => countLeadingZeros(key) >= common).length,
  }
}

function textOf(sample: Observations): string {
  return JSON.stringify([sample.level, sample.inOrder()])
}

function joined(sizeMax: number, ...samples: Observations[]): Observations {
  const sum = new Observations(sizeMax)
  for (const sample of samples) merge(sum, sample)
  return sum
}

describe.each(cases)('$name', ({ input, expected }) => {
  test('hashes are those of the reference', () => {
    for (const [i, hash] of (input.hashes ?? []).entries()) expect(hashOf(input.experiment, `user-${i}`)).toBe(hash)
  })

  test('samples of parts, of all, and joined in both orders have the numbers of the reference', heavy, () => {
    const deps = { A: armsOf(input, input.A), B: armsOf(input, input.B), C: armsOf(input, input.C) }
    const whole = armsOf(input, [0, input.B[1]])
    const join = (first: typeof whole, second: typeof whole) => {
      const arms = armsOf(input, [0, 0])
      for (const one of [first, second]) {
        merge(arms.control, one.control)
        merge(arms.variation, one.variation)
      }
      return arms
    }
    const all = { ...deps, whole, AB: join(deps.A, deps.B), BA: join(deps.B, deps.A) }
    const digests = new Map<string, string>()
    for (const [name, { control, variation }] of Object.entries(all)) {
      const wanted = expected[name as keyof typeof all]
      for (const [sample, other, { digest, ...counts }] of [
        [control, variation, wanted.control],
        [variation, control, wanted.variation],
      ] as const) {
        expect(countsOf(sample, other), name).toEqual(counts)
        // Two samples are equal if and only if those of the reference are.
        expect(digests.get(digest) ?? textOf(sample)).toBe(textOf(sample))
        digests.set(digest, textOf(sample))
      }
    }
    expect(new Set(digests.values()).size).toBe(digests.size)
  })
})

const subjects = fc.array(fc.tuple(fc.nat(400), fc.nat(1)), { maxLength: 300 })
const samples = subjects.map((rows) => {
  const sample = new Observations(16)
  for (const [id, converted] of rows) add(sample, subjectOf('property', `${id}`), converted)
  return sample
})

test('merging is associative, commutative and idempotent', () => {
  fc.assert(
    fc.property(samples, samples, samples, (a, b, c) => {
      const all = textOf(joined(16, a, b, c))
      expect(textOf(joined(16, joined(16, a, b), c))).toBe(all)
      expect(textOf(joined(16, a, joined(16, b, c)))).toBe(all)
      expect(textOf(joined(16, c, b, a))).toBe(all)
      expect(textOf(joined(16, a, b, a, c, b))).toBe(all)
    }),
  )
})

test('a subject counts once under the same weights, with the earliest time', () => {
  const sample = new Observations(16)
  const key = subjectOf('twice', 'user-1')
  for (const at of [30, 10, 20]) sample.add({ key, stratum: 0, bucket: 7, at })
  sample.add({ key, stratum: 1, bucket: 7, at: 40 })
  expect(sample.inOrder()).toEqual([
    { key, stratum: 0, bucket: 7, at: 10 },
    { key, stratum: 1, bucket: 7, at: 40 },
  ])
})
