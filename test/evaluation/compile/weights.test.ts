import { expect, test } from 'vitest'
import type { CompiledFlag } from '../../../src/evaluation/compile/compiled-flag.ts'
import { findAssignment } from '../../../src/evaluation/compile/serve/split.ts'
import { computeCurrentWeights } from '../../../src/evaluation/compile/time/schedule.ts'
import { rulesetOf } from '../testbed.ts'

const names = ['a', 'b', 'c'] as const
const weigh = (...weights: number[]) => weights.map((weight, i) => ({ variation: names[i] as string, weight }))
const schedule = [
  { at: '2026-06-01', weights: weigh(1_000, 2_000, 7_000) },
  { at: '2026-06-11', weights: weigh(2_000, 4_000, 4_000) },
]
const ramp = { weights: weigh(0, 0, 10_000), schedule }
const dayMs = (day: string) => Date.parse(`2026-${day}`)

test.each([
  ['05-31', [0, 0, 10_000], [0, 0, 10_000]],
  ['06-01', [1_000, 2_000, 7_000], [1_000, 2_000, 7_000]],
  ['06-06', [1_000, 2_000, 7_000], [1_500, 3_000, 5_500]],
  ['06-11', [2_000, 4_000, 4_000], [2_000, 4_000, 4_000]],
  ['07-11', [2_000, 4_000, 4_000], [2_000, 4_000, 4_000]],
])('on %s the weights %j are in force by steps, and %j on a linear ramp', (day, stepped, moved) => {
  expect(computeCurrentWeights(ramp, dayMs(day))).toEqual(weigh(...stepped))
  expect(computeCurrentWeights({ ...ramp, curve: 'linear' }, dayMs(day))).toEqual(weigh(...moved))
})

const experiment = { control: 'a', events: [{ name: 'buy', kind: 'conversion', better: 'up' }] }

function flagOf(rollout: object, more: object = {}): CompiledFlag {
  const flag = { key: 'f', enabled: true, variations: { a: 1, b: 2, c: 3 }, fallthrough: { rollout }, ...more }
  const [found] = rulesetOf([flag]).all('default', 'default')
  if (!found) throw new Error('the flag is not there')
  return found
}

function splitAt(day: string, rollout: object) {
  const flag = flagOf(rollout, { experiment })
  const context = { targetingKey: 'u', org: 'o' }
  const assignment = findAssignment(flag.evaluate(context, dayMs(day)), context, dayMs(day))
  if (!assignment) return undefined
  const ranges = assignment.weights.ranges.map(({ variation, end, endAfter }) => [variation, end, endAfter])
  return { subject: assignment.subject, ranges, ramp: assignment.weights.ramp }
}

test('a result of an experiment names the subject and the ranges of buckets', () => {
  const twice = [...weigh(1_000, 2_000), ...weigh(7_000)]
  expect(splitAt('06-01', { weights: twice, bucketBy: 'org' })).toEqual({
    subject: 'o',
    ranges: [
      ['a', 1_000, 1_000],
      ['b', 3_000, 3_000],
      ['a', 10_000, 10_000],
    ],
    ramp: undefined,
  })
})

test('on a linear ramp it says from where to where the ranges move, and when', () => {
  const linear = { ...ramp, curve: 'linear' }
  expect(splitAt('05-31', linear)).toMatchObject({
    ranges: [
      ['a', 0, 0],
      ['b', 0, 0],
      ['c', 10_000, 10_000],
    ],
  })
  expect(splitAt('06-04', linear)).toMatchObject({
    ranges: [
      ['a', 1_000, 2_000],
      ['b', 3_000, 6_000],
      ['c', 10_000, 10_000],
    ],
    ramp: { fromMs: dayMs('06-01'), toMs: dayMs('06-11') },
  })
  expect(splitAt('06-12', linear)).toMatchObject({ ramp: undefined })
})

test('two rollouts have the same hash function exactly if all subjects have the same bucket', () => {
  const bucketingOf = (more: object) => {
    const flag = flagOf({ weights: weigh(10_000), ...more }, { experiment })
    const context = { targetingKey: 'u', org: 'o' }
    return findAssignment(flag.evaluate(context, 0), context, 0)?.weights.bucketing
  }
  const plain = bucketingOf({})
  expect([{ salt: 'f' }, { bucketBy: 'targetingKey' }, { weights: weigh(1, 9_999) }].map(bucketingOf)).toEqual([
    plain,
    plain,
    plain,
  ])
  for (const other of [{ salt: 'g' }, { bucketBy: 'org' }, { algorithm: 'flagd' }])
    expect(bucketingOf(other)).not.toBe(plain)
})

test('a rollout that draws at random for each evaluation has no subjects', () => {
  const randomServe = { weights: weigh(10_000), algorithm: 'unleash', bucketBy: 'random' }
  expect(flagOf(randomServe, { experiment }).evaluate({ targetingKey: 'u' }, 0).reason).toBe('SPLIT')
  expect(splitAt('06-01', randomServe)).toBeUndefined()
})

test('only flags with an experiment, a guard or a bandit report the split of their subjects', () => {
  const action = 'then'
  const guards = [{ event: 'error', against: 'a', [action]: 'off' }]
  const weights = weigh(5_000, 5_000)
  const compared = (rollout: object, more?: object) => {
    const flag = flagOf(rollout, more)
    const context = { targetingKey: 'u' }
    return [flag.recordsExposure, findAssignment(flag.evaluate(context, 0), context, 0) !== undefined]
  }
  expect(compared({ weights })).toEqual([false, false])
  expect(compared({ weights }, { experiment })).toEqual([true, true])
  expect(compared({ weights, guards })).toEqual([true, true])
  expect(compared({ weights, bandit: { event: 'buy' } })).toEqual([true, true])
})
