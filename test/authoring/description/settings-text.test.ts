import { expect, test } from 'vitest'
import {
  describeAudience,
  describeNextStep,
  describeSettings,
  describeSubjects,
} from '../../../src/authoring/description/settings-text.ts'
import type { FlagDefinition } from '../../../src/evaluation/model/model.ts'

const share = (weight: number) => [
  { variation: 'on', weight },
  { variation: 'off', weight: 10_000 - weight },
]
const flagWith = (settings: object): FlagDefinition => ({
  ...{ namespace: 'default', key: 'pay', type: 'boolean', variations: { on: true, off: false } },
  ...{ enabled: true, offVariation: 'off', fallthrough: { variation: 'on' }, ...settings },
})
const rule = { if: { segment: 'beta' }, serve: { variation: 'on' } }
const sizes = { type: 'number', variations: { small: 20, large: 40 }, offVariation: 'small' }
const halves = ['small', 'large'].map((variation) => ({ variation, weight: 5_000 }))

test.each([
  ['Off', { enabled: false, rules: [rule] }],
  ['On for everyone', {}],
  ['On for no one', { fallthrough: { variation: 'off' } }],
  ['On for 25%', { fallthrough: { rollout: { weights: share(2_500) } } }],
  ['On for 0.011%', { fallthrough: { rollout: { algorithm: 'launchdarkly', weights: share(1.1) } } }],
  ['On for 10%', { fallthrough: { rollout: { weights: share(10_000), coverage: 1_000 } } }],
  ['On for 80% of companies', { fallthrough: { rollout: { weights: share(8_000), bucketBy: 'company' } } }],
  ['On: 1 rule, otherwise off', { rules: [rule], fallthrough: { variation: 'off' } }],
  ['On: 2 rules, then 25%', { rules: [rule, rule], fallthrough: { rollout: { weights: share(2_500) } } }],
  ['On: 1 target, otherwise off', { overrides: { targetingKey: { ann: 'on' } }, fallthrough: { variation: 'off' } }],
  ['On: 1 prerequisite, then everyone', { prerequisites: [{ flag: 'cart', variations: ['on'] }] }],
  ['On: 2 conditions, then everyone', { rules: [rule], overrides: { targetingKey: { ann: 'off' } } }],
  ['On: large (40)', { ...sizes, fallthrough: { variation: 'large' } }],
  ['On: 50% small, 50% large', { ...sizes, fallthrough: { rollout: { weights: halves } } }],
  ['On: no value', { fallthrough: undefined }],
  ['On: a computed value', { fallthrough: { jsonLogic: { if: [true, 'on', 'off'] } } }],
])('a list says "%s"', (text, settings) => {
  const flag = flagWith(settings)
  expect(describeSettings(flag, 'default', 0)).toBe(text)
  if (flag.enabled) expect(text.replace(/^On(:| for) /, '')).toBe(describeAudience(flag, 'default', 0))
})

test('a summary shows what schedules have changed, and the next step', () => {
  const schedule = [
    { at: '2027-02-01T00:00:00Z', weights: share(5_000) },
    { at: '2027-03-01T00:00:00Z', weights: share(10_000) },
  ]
  const switchSchedule = [{ at: '2027-01-01T00:00:00Z', enabled: true }]
  const flag = flagWith({ enabled: false, switchSchedule, fallthrough: { rollout: { weights: share(100), schedule } } })
  const summaries = ['2026-12-02', '2027-01-02', '2027-02-02', '2027-03-02']
    .map(Date.parse)
    .map((nowMs) => [
      describeSettings(flag, 'default', nowMs),
      describeNextStep(flag, 'default', nowMs, (at) => at.slice(0, 10)),
    ])
  expect(summaries).toEqual([
    ['Off', 'on from 2027-01-01'],
    ['On for 1%', '50% from 2027-02-01'],
    ['On for 50%', '100% from 2027-03-01'],
    ['On for everyone', undefined],
  ])
})

test('a flag that stays off has no next step', () => {
  const schedule = [{ at: '2027-02-01T00:00:00Z', weights: share(10_000) }]
  const flag = flagWith({ enabled: false, fallthrough: { rollout: { weights: share(100), schedule } } })
  expect(describeNextStep(flag, 'default', 0, String)).toBeUndefined()
})

test('a percentage names what it counts', () => {
  const attributes = ['targetingKey', 'companyId', 'org_id', 'business', 'key', 'account.billingPlan']
  expect(attributes.map((bucketBy) => describeSubjects({ rollout: { weights: [], bucketBy } }))).toEqual([
    'users',
    'companies',
    'orgs',
    'businesses',
    'keys',
    'the values of account.billingPlan',
  ])
})
