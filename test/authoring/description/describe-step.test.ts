import { expect, test } from 'vitest'
import { describeStep, locateStep } from '../../../src/authoring/description/describe-step.ts'
import { explainEvaluation } from '../../../src/evaluation/compile/explain/explanation.ts'
import type { EvaluationContext } from '../../../src/evaluation/model/model.ts'
import { rulesetOf } from '../../evaluation/testbed.ts'

const weights = (on: number) => [
  { variation: 'on', weight: on },
  { variation: 'off', weight: 10_000 - on },
]

function explained(flag: object, context: EvaluationContext, nowMs = 0): string[] {
  const found = rulesetOf([{ key: 'a', enabled: true, ...flag }]).find('default', 'default', 'a')
  return explainEvaluation(found!, context, nowMs).steps.map(
    (step, _, all) => `${locateStep(step, all)}: ${describeStep(step)}`,
  )
}

test('the Playground explains a rollout with percentages', () => {
  const flag = { fallthrough: { rollout: { weights: weights(3_500) } } }
  const users = Array.from({ length: 40 }, (_, index) => explained(flag, { targetingKey: `user-${index}` }).at(-1))
  expect(users).toContainEqual(expect.stringMatching(/^Everyone: user-\d+ is at [\d.]+%, within the first 35%\.$/))
  expect(users).toContainEqual(expect.stringMatching(/^Everyone: user-\d+ is at [\d.]+%, between 35% and 100%\.$/))
  expect(explained(flag, {}).find((line) => line.includes('missing'))).toBe('Everyone: The user key is missing.')
})

test('the Playground shows the percentage at the time of a linear ramp', () => {
  const at = (ms: number) => new Date(ms).toISOString()
  const schedule = [
    { at: at(1_000), weights: weights(0) },
    { at: at(2_000), weights: weights(10_000) },
  ]
  const flag = { fallthrough: { rollout: { weights: weights(0), schedule, curve: 'linear' } } }
  expect(explained(flag, { targetingKey: 'user-1' }, 1_500).at(-1)).toMatch(/50%/)
})

test('the Playground explains conditions without quotes and paths', () => {
  const plan = { attribute: 'plan', op: 'in', values: ['pro', '2'] }
  const never = { during: { days: ['mon'], from: '09:00', to: '09:01', timeZone: 'UTC' } } as const
  const flag = {
    rules: [{ if: { any: [plan, never, { bucket: { below: 100, salt: 's' } }] }, serve: { variation: 'on' } }],
  }
  expect(explained(flag, { targetingKey: 'user-7' })).toContain(
    'Rule 1: plan is one of pro, "2": the attribute is missing',
  )
  expect(explained(flag, { targetingKey: 'user-7', plan: 'free' })).toEqual(
    expect.arrayContaining([
      'Rule 1: plan (free) is one of pro, "2"',
      'Rule 1: in the first 1%',
      'Rule 1: during mon 09:00–09:01 UTC',
      'Rule 1: ',
    ]),
  )
})
