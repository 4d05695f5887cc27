import { expect, test } from 'vitest'
import { explainedStepsMax } from '../../../../src/base/limits.ts'
import { explainEvaluation } from '../../../../src/evaluation/compile/explain/explanation.ts'
import type { EvaluationContext } from '../../../../src/evaluation/model/model.ts'
import { rulesetOf } from '../../testbed.ts'

const on = { variation: 'on' }
const fallthrough = { kind: 'serve', at: 'fallthrough', outcome: 'off' }
const others = [
  { key: 'on', enabled: true },
  { key: 'disabled', enabled: false },
  { key: 'failing', enabled: true, fallthrough: { jsonLogic: { '+': [{ var: 'x' }, 1] } } },
]

function explain(flag: object, context: EvaluationContext = {}, nowMs = 0) {
  const definition = { key: 'f', enabled: true, fallthrough: { variation: 'off' }, ...flag }
  const found = rulesetOf([definition, ...others]).find('default', 'default', 'f')
  if (!found) throw new Error('the flag is not there')
  return explainEvaluation(found, context, nowMs)
}

const ruled = (condition: object) => ({ rules: [{ if: condition, serve: on }] })
const rule = (outcome: boolean) => ({ kind: 'rule', at: 'rules[0]', outcome })
const weights = [
  { variation: 'on', weight: 0 },
  { variation: 'off', weight: 10_000 },
]
const hashed = { bucket: { salt: 's', below: 10_000 } }

test.each<[what: string, flag: object, context: EvaluationContext, steps: object[]]>([
  [
    'a prerequisite that is met',
    { prerequisites: [{ flag: 'on', variations: ['on'] }] },
    {},
    [
      { kind: 'prerequisite', at: 'prerequisites[0]', subject: 'on', actual: 'on', expected: ['on'], outcome: true },
      fallthrough,
    ],
  ],
  [
    'a prerequisite that is not met, after which nothing is asked',
    { prerequisites: [{ flag: 'on', variations: ['off'] }] },
    {},
    [{ kind: 'prerequisite', at: 'prerequisites[0]', subject: 'on', actual: 'on', expected: ['off'], outcome: false }],
  ],
  [
    'a prerequisite that a disabled flag cannot meet',
    { prerequisites: [{ flag: 'disabled', variations: ['off'], enabled: true }] },
    {},
    [
      {
        kind: 'prerequisite',
        at: 'prerequisites[0]',
        subject: 'disabled',
        actual: 'off',
        expected: ['off'],
        outcome: false,
        details: 'the flag is disabled',
      },
    ],
  ],
  [
    'a prerequisite that is not there',
    { prerequisites: [{ flag: 'gone', variations: ['on'] }] },
    {},
    [
      {
        kind: 'error',
        at: 'prerequisites',
        outcome: null,
        details: 'prerequisites[0].flag refers to the flag "gone", which does not exist',
      },
    ],
  ],
  [
    'an override that matches',
    { overrides: { group: { a: 'on' } } },
    { group: 'a' },
    [{ kind: 'override', at: 'overrides.group', subject: 'group', actual: 'a', outcome: 'on' }],
  ],
  [
    'a condition on another flag',
    ruled({ flag: 'on', variations: ['off'] }),
    {},
    [
      { kind: 'flag', at: 'rules[0].if', subject: 'on', actual: 'on', expected: ['off'], outcome: false },
      rule(false),
      fallthrough,
    ],
  ],
  [
    'a condition on a flag that cannot be answered',
    ruled({ flag: 'failing', variations: ['on'] }),
    { x: 'y' },
    [
      {
        kind: 'error',
        at: '',
        outcome: null,
        details: 'rules[0].if requires the flag "failing", which returns an error',
      },
    ],
  ],
  [
    'a share of the subjects, and an alternative',
    ruled({ any: [hashed] }),
    { targetingKey: 'u' },
    [
      {
        kind: 'condition',
        at: 'rules[0].if.any[0]',
        op: 'bucket',
        actual: 'u',
        expected: hashed.bucket,
        outcome: true,
      },
      { kind: 'any', at: 'rules[0].if', outcome: true },
      rule(true),
      { kind: 'serve', at: 'rules[0].serve', outcome: 'on' },
    ],
  ],
  [
    'a rollout with a coverage',
    { fallthrough: { rollout: { weights, coverage: 10_000 } } },
    { targetingKey: 'u' },
    [
      {
        kind: 'coverage',
        at: 'fallthrough.rollout.coverage',
        subject: 'targetingKey',
        actual: 'u',
        expected: 10_000,
        outcome: true,
      },
      {
        kind: 'rollout',
        at: 'fallthrough.rollout',
        subject: 'targetingKey',
        actual: 'u',
        expected: [0, 10_000],
        outcome: 'off',
        details: 'bucket 1768 of 10,000',
      },
    ],
  ],
  [
    'a rollout without a subject',
    { fallthrough: { rollout: { weights, bucketBy: 'org' } } },
    { targetingKey: 'u' },
    [
      {
        kind: 'rollout',
        at: 'fallthrough.rollout',
        subject: 'org',
        outcome: null,
        details: 'the subject is missing, so the last weight applies',
      },
    ],
  ],
  [
    'a rollout of another server without a subject',
    { rules: [{ id: 'r', if: { all: [] }, serve: { rollout: { weights, algorithm: 'goff' } } }] },
    {},
    [
      { kind: 'all', at: 'rules[0].if', outcome: true },
      { ...rule(true), subject: 'r' },
      {
        kind: 'rollout',
        at: 'rules[0].serve.rollout',
        subject: 'targetingKey',
        outcome: null,
        details: 'the subject is missing, so the fallthrough applies',
      },
      fallthrough,
    ],
  ],
  [
    'an expression that names the variation',
    { fallthrough: { jsonLogic: { var: 'wish' } } },
    { wish: 'on' },
    [{ kind: 'serve', at: 'fallthrough', op: 'jsonLogic', expected: { var: 'wish' }, outcome: 'on' }],
  ],
  [
    'an expression that names none',
    { fallthrough: { jsonLogic: { var: 'wish' } } },
    { wish: 'blue' },
    [
      { kind: 'serve', at: 'fallthrough', op: 'jsonLogic', expected: { var: 'wish' }, outcome: 'blue' },
      {
        kind: 'error',
        at: '',
        outcome: null,
        details: 'fallthrough.jsonLogic returns a variation that does not exist',
      },
    ],
  ],
])('an explanation shows %s', (_what, flag, context, steps) => {
  expect(explain(flag, context).steps).toEqual([{ kind: 'switch', at: 'enabled', outcome: true }, ...steps])
})

test('an explanation shows every rule that was asked, where an evaluation looks up those that may hold', () => {
  const rules = ['a', 'b', 'c', 'd', 'e'].map((plan) => ({
    if: { attribute: 'plan', op: 'eq', values: [plan] },
    serve: on,
  }))
  const { evaluation, steps } = explain({ rules }, { plan: 'd' })
  expect(evaluation.value).toBe(true)
  expect(steps.filter(({ kind }) => kind === 'rule').map(({ outcome }) => outcome)).toEqual([false, false, false, true])
})

test('an explanation contains the state of the switch schedule', () => {
  const flag = { switchSchedule: [{ at: '2026-01-02', enabled: false }] }
  const outcomes = ['2026-01-01', '2026-01-02'].map((day) => explain(flag, {}, Date.parse(day)).steps[0]?.outcome)
  expect(outcomes).toEqual([true, false])
})

test('a prerequisite that fails for a context gives the off variation and says why', () => {
  const flag = { prerequisites: [{ flag: 'failing', variations: ['on'] }] }
  const errorDetails = 'prerequisites[0] requires the flag "failing", which returns an error'
  const { evaluation, steps } = explain(flag, { x: 'y' })
  expect(evaluation).toEqual({
    value: false,
    variation: 'off',
    reason: 'ERROR',
    errorCode: 'PARSE_ERROR',
    errorDetails,
  })
  expect(steps.at(-1)).toEqual({ kind: 'error', at: 'prerequisites', outcome: null, details: errorDetails })
})

const numbers = (count: number) => Array.from({ length: count }, (_, i) => `v${i}`)
const compared = (values: unknown[], attribute: unknown) =>
  explain(ruled({ attribute: 'a', op: 'in', values }), { a: attribute }).steps[1]

test('of a long list an explanation shows the value that was met, or the first, and how many others there are', () => {
  expect(compared(numbers(10), 'v7')).toMatchObject({ expected: numbers(10) })
  expect(compared(numbers(10), 'v7')).not.toHaveProperty('others')
  expect(compared(numbers(11), 'v7')).toMatchObject({ actual: 'v7', expected: ['v7'], others: 10 })
  expect(compared(numbers(11), 'x')).toMatchObject({ actual: 'x', expected: ['v0'], others: 10 })
})

test('an explanation cuts long texts and large objects, and says how long they are', () => {
  const [fits, long] = ['x'.repeat(200), 'y'.repeat(201)]
  const cut = `${'y'.repeat(200)}… (201 characters)`
  expect(compared([fits, long], fits)).toMatchObject({ actual: fits, expected: [fits, cut] })
  expect(compared([fits], long)).toMatchObject({ actual: cut, expected: [fits] })
  expect(compared([long, ...numbers(10)], 'x')).toMatchObject({ expected: [cut] })
  const list = (characters: number) => ['z'.repeat(characters - 4)]
  expect(compared(['a'], list(2_000))).toMatchObject({ actual: list(2_000) })
  expect(compared(['a'], list(2_001))).toMatchObject({ actual: `["${'z'.repeat(198)}… (2001 characters)` })
})

test('an explanation ends after a thousand steps, and says how many are left out', () => {
  const steps = (conditions: number) =>
    explain(ruled({ any: Array(conditions).fill({ attribute: 'a', op: 'exists' }) })).steps
  // The other steps are the switch, `any`, the rule and the fallthrough.
  expect(steps(explainedStepsMax - 4)).toHaveLength(explainedStepsMax)
  expect(steps(explainedStepsMax - 4).at(-1)).toEqual(fallthrough)
  expect(steps(explainedStepsMax - 2)).toHaveLength(explainedStepsMax + 1)
  expect(steps(explainedStepsMax - 2).at(-1)).toEqual({
    kind: 'error',
    at: '',
    outcome: null,
    details: '2 more steps omitted',
  })
})
