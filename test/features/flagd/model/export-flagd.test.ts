import { MemoryStorage } from '@openfeature/flagd-core'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { EvaluationContext } from '../../../../src/evaluation/model/model.ts'
import { exportFlagd } from '../../../../src/features/flagd/model/export-flagd.ts'
import { rulesetOf } from '../../../evaluation/testbed.ts'
import { exportedContexts, exportedFlags } from '../../../formats/exported-arbitraries.ts'
import shop from '../../../support/data/shop.flagd.json' with { type: 'json' }
import { inputCount } from '../../../support/input-count.ts'
import { flagds, importFlagd, ours } from './flagd-twin.ts'

const numRuns = inputCount()
const variations = { on: true, off: false }
const silence = { error: () => {}, warn: () => {}, info: () => {}, debug: () => {} }

type Ruleset = ReturnType<typeof rulesetOf>

/** Exports a flag with its evaluators as a document, or returns the reason. */
function exported(ruleset: Ruleset, key = 'f', hasStrictIn = false) {
  const flag = ruleset.flag('default', key)
  if (!flag) throw new Error(`there is no flag "${key}"`)
  const result = exportFlagd(
    flag,
    { environment: 'default' },
    {
      nowMs: Date.now(),
      flag: (name) => ruleset.flag('default', name),
      segment: (name) => ruleset.segment('default', name),
    },
    { hasStrictIn },
  )
  return typeof result === 'string' ? result : { $evaluators: result.evaluators, flags: { [key]: result.flag } }
}

function ofFlag(flag: object, ...others: object[]) {
  return exported(rulesetOf([{ key: 'f', variations, enabled: true, ...flag }, ...others]))
}

/** Evaluates at a node and with another evaluator, by default that of flagd, and expects equal variations. */
function expectSame(
  ruleset: Ruleset,
  document: object,
  contexts: readonly EvaluationContext[],
  key = 'f',
  there = flagds(document),
) {
  for (const context of contexts) {
    const { variation, value } = ruleset.find('default', 'default', key)?.evaluate(context, Date.now()) ?? {}
    expect(there(key, context), JSON.stringify(context)).toEqual(
      variation === undefined ? 'nothing' : { variation, value },
    )
  }
}

test('flagd serves the same variations of random exported flags', () => {
  fc.assert(
    fc.property(exportedFlags, exportedContexts, ({ flags, segments }, contexts) => {
      const ruleset = rulesetOf(flags, segments)
      for (const hasStrictIn of [false, true]) {
        const document = exported(ruleset, 'f', hasStrictIn)
        expect(document).toBeTypeOf('object')
        expectSame(ruleset, document as object, contexts)
      }
    }),
    { numRuns },
  )
})

test('an import of random exported flags serves the same variations', () => {
  fc.assert(
    fc.property(exportedFlags, exportedContexts, ({ flags: [, flag], segments }, contexts) => {
      // An export contains the prerequisites and the overrides by lists, for which an import can be too expensive.
      const rules = flag?.rules.filter((rule) => !JSON.stringify(rule).includes('"flag"'))
      const ruleset = rulesetOf([{ ...flag, rules, overrides: {}, prerequisites: [] }], segments)
      for (const hasStrictIn of [false, true]) {
        const document = exported(ruleset, 'f', hasStrictIn) as object
        expectSame(ruleset, document, contexts, 'f', ours(document))
      }
    }),
    { numRuns },
  )
})

test.each([false, true])('an import restores the conditions of an export (short: %s)', (hasStrictIn) => {
  const all = [
    { attribute: 'country', op: 'in', values: ['DE', 'AT'] },
    { attribute: 'plan', op: 'in', values: ['pro'] },
    { attribute: 'age', op: 'between', values: [18, 65] },
    { attribute: 'visits', op: 'gt', values: [3] },
    { attribute: 'email', op: 'endsWith', values: ['@example.org'] },
    { attribute: 'isStaff', op: 'in', values: [true] },
  ]
  const rules = [{ if: { all }, serve: { variation: 'on' } }]
  const ruleset = rulesetOf([{ key: 'f', variations, enabled: true, rules, fallthrough: { variation: 'off' } }])
  const imported = importFlagd(exported(ruleset, 'f', hasStrictIn)).flag('default', 'f')
  expect(imported?.rules?.[0]).toMatchObject(rules[0] as object)
})

test('a rule with two conditions is short for engines with a strict `in`', () => {
  const all = [
    { attribute: 'country', op: 'in', values: ['DE', 'AT'] },
    { attribute: 'plan', op: 'eq', values: ['pro'] },
  ]
  const rules = [{ if: { all }, serve: { variation: 'on' } }]
  const ruleset = rulesetOf([{ key: 'f', variations, enabled: true, rules, fallthrough: { variation: 'off' } }])
  const isCountry = { some: [{ merge: [{ var: 'country' }] }, { in: [{ var: '' }, ['DE', 'AT']] }] }
  const isPlan = { in: ['pro', { merge: [{ var: 'plan' }] }] }
  expect(exported(ruleset, 'f', true)).toMatchObject({
    flags: { f: { defaultVariant: 'off', targeting: { if: [{ and: [isCountry, isPlan] }, 'on'] } } },
  })
})

test('a flag that schedules have released to all users needs no percentages', () => {
  const schedule = [{ at: '2026-01-02T00:00:00Z', weights: [{ variation: 'on', weight: 10_000 }] }]
  const weights = [{ variation: 'off', weight: 10_000 }]
  const switchSchedule = [{ at: '2026-01-01T00:00:00Z', enabled: true }]
  const flag = { enabled: false, switchSchedule, fallthrough: { rollout: { weights, schedule } } }
  expect(ofFlag(flag)).toMatchObject({ flags: { f: { state: 'ENABLED', defaultVariant: 'on' } } })
})

test('flagd finds an empty text in every text', () => {
  const rules = [{ if: { attribute: 'plan', op: 'contains', values: [''] }, serve: { variation: 'on' } }]
  const ruleset = rulesetOf([{ key: 'f', variations, enabled: true, rules, fallthrough: { variation: 'off' } }])
  expectSame(ruleset, exported(ruleset) as object, [{ plan: '' }, { plan: 'a' }, { plan: 7 }, {}])
})

const users = Array.from({ length: 200 }, (_, index) => ({
  targetingKey: `user-${index}`,
  email: `${index}@example.org`,
}))

test('the flags of a shop survive an import and an export', () => {
  const ruleset = importFlagd(shop)
  for (const key of Object.keys(shop.flags)) {
    const document = exported(ruleset, key)
    expect(document, key).toBeTypeOf('object')
    expectSame(ruleset, document as object, [{}, ...users.slice(0, 20), { product_id: 'lamp-7' }], key)
  }
})

const half = [
  { variation: 'on', weight: 2_500 },
  { variation: 'off', weight: 7_500 },
]

test.each<[name: string, rollout: object]>([
  ['without more settings', {}],
  ['by an attribute', { bucketBy: 'email' }],
  ['with a salt', { salt: 'other' }],
  ['with another sum of weights', { buckets: 3 }],
  [
    'with a schedule',
    {
      schedule: [
        { at: '2020-01-01T00:00:00Z', weights: half.toReversed() },
        { at: '2090-01-01T00:00:00Z', weights: half },
      ],
    },
  ],
])('percentages %s reach the same users', (_name, settings) => {
  const rollout = { algorithm: 'flagd', weights: half, ...settings }
  const rules = [{ if: { attribute: 'email', op: 'startsWith', values: ['1'] }, serve: { rollout } }]
  const child = { key: 'child', variations, enabled: true, fallthrough: { variation: 'on' }, offVariation: 'off' }
  const ruleset = rulesetOf([
    { key: 'f', variations, enabled: true, rules, fallthrough: { variation: 'off' } },
    { ...child, prerequisites: [{ flag: 'f', variations: ['on'] }] },
  ])
  expectSame(ruleset, exported(ruleset) as object, [{}, ...users])
  expectSame(ruleset, exported(ruleset, 'child') as object, [{}, ...users], 'child')
})

test.each([
  ['on', 'off'],
  ['off', 'on'],
])('a finished rollout of any algorithm is exported: all %s', (first, last) => {
  const weights = [
    { variation: first, weight: 10_000 },
    { variation: last, weight: 0 },
  ]
  const ruleset = rulesetOf([{ key: 'f', variations, enabled: true, fallthrough: { rollout: { weights } } }])
  expectSame(ruleset, exported(ruleset) as object, [{}, { targetingKey: 'a' }])
})

test('a schedule turns a flag on in flagd too', () => {
  const switchSchedule = [
    { at: '2020-01-01T00:00:00Z', enabled: true },
    { at: '2090-01-01T00:00:00Z', enabled: false },
  ]
  const ruleset = rulesetOf([
    { key: 'f', variations, enabled: false, offVariation: 'off', fallthrough: { variation: 'on' }, switchSchedule },
  ])
  expectSame(ruleset, exported(ruleset) as object, [{}])
})

test('the document matches the schema of flagd, and contains each segment once', () => {
  const rules = [
    { if: { segment: 'staff' }, serve: { variation: 'on' } },
    { if: { all: [{ segment: 'staff' }, { attribute: 'age', op: 'gte', values: [18] }] }, serve: { variation: 'off' } },
  ]
  const included = Array.from({ length: 100 }, (_, index) => `user-${index}`)
  const segment = { key: 'staff', included, if: { attribute: 'email', op: 'endsWith', values: ['@x.org'] } }
  const rollout = { algorithm: 'flagd', weights: half }
  const ruleset = rulesetOf([{ key: 'f', variations, enabled: true, rules, fallthrough: { rollout } }], [segment])
  const document = exported(ruleset) as { $evaluators: object }
  expect(Object.keys(document.$evaluators)).toEqual(['segment-staff'])
  expect(new MemoryStorage(silence).setConfigurations(JSON.stringify(document), true)).toEqual(['f'])
})

const when = (condition: object) => ({ rules: [{ if: condition, serve: { variation: 'on' } }] })
const by = (op: string, values: unknown[], more = {}) => when({ attribute: 'plan', op, values, ...more })

test.each<[reason: string, flag: object]>([
  ['its values have several types', { variations: { on: true, off: 'no' } }],
  ['one of its values is a list or null', { variations: { on: [1] } }],
  ['it compares "plan" by matches', by('matches', ['a'])],
  ['it compares "plan" by cidr', by('cidr', ['10.0.0.0/8'])],
  ['it compares "plan" by before', by('before', ['2026-01-01'])],
  ['it compares "plan" by typeIs', by('typeIs', ['string'])],
  ['it compares "plan" by semverRange', by('semverRange', ['>=1.0.0 <2.0.0'])],
  ['it compares "plan" by goff:eq', by('goff:eq', ['a'])],
  ['it compares "plan" by unleash:IN', by('unleash:IN', ['a'])],
  ['it compares "plan" without regard to case', by('eq', ['a'], { caseInsensitive: true })],
  ['it reads the attribute "a.b", whose name means a path there', when({ attribute: 'a.b', op: 'exists' })],
  ['it has weekly hours', when({ during: { from: '09:00' } })],
  ['it tests the items of a list', when({ some: 'tags', if: { attribute: 'item', op: 'exists' } })],
  [
    'its percentages use the algorithm "flags", and flagd has only "flagd"',
    { fallthrough: { rollout: { weights: half } } },
  ],
  [
    'its percentages use the algorithm "goff", and flagd has only "flagd"',
    { fallthrough: { rollout: { algorithm: 'goff', weights: half } } },
  ],
  ['its schedule needs milliseconds', { switchSchedule: [{ at: '2090-01-01T00:00:00.5Z', enabled: false }] }],
])('the export explains: %s', (reason, flag) => {
  expect(ofFlag(flag)).toBe(reason)
})
