import fc from 'fast-check'
import { expect, test } from 'vitest'
import { lintFlag, lintSegment } from '../../../src/authoring/warnings/warnings.ts'
import { parseFlag, parseSegment } from '../../../src/evaluation/compile/check/parse.ts'
import type { Condition } from '../../../src/evaluation/model/model.ts'
import { joinPath } from '../../../src/evaluation/model/values/well-formed.ts'
import { context, documents } from '../../evaluation/arbitraries.ts'
import { othersIn, rulesetOf } from '../../evaluation/testbed.ts'
import { inputCount } from '../../support/input-count.ts'

const numRuns = inputCount()

/** Flags with own variations have the type json, which accepts all values. */
const flagOf = (more: object) =>
  parseFlag('default', { key: 'f', enabled: true, ...('variations' in more && { type: 'json' }), ...more })

/** Returns the code and path of each warning. */
function warned(more: object, others: readonly object[] = []): string[] {
  const known = othersIn(others.map((other) => parseFlag('default', other)))
  return lintFlag(flagOf(more), known).map(({ code, path }) => `${code} ${path}`)
}

const on = { variation: 'on' }
const compare = (attribute: string, op: string, ...values: unknown[]) => ({ attribute, op, values })
const half = [
  { variation: 'on', weight: 5_000 },
  { variation: 'off', weight: 5_000 },
]

const [bare, some] = [{ a: 'x', b: 'y' }, [{ variation: 'a', weight: 10_000 }]]
const exists = { attribute: 'a', op: 'exists' }
const pros = compare('plan', 'eq', 'pro')
const off = { variation: 'off' }
const never = 'never matches, so the rule has no effect'
const hiding = (name: string) =>
  `has no effect: ${name} matches all users of this rule. Move this rule before it, or remove one of them.`

test.each<[what: string, flag: object, warning: string]>([
  ['nothing', { variations: bare }, 'NOTHING_SERVED fallthrough nothing is served: add a fallthrough'],
  [
    'a rule alone',
    { variations: bare, rules: [{ if: exists, serve: { variation: 'a' } }] },
    'NOTHING_SERVED fallthrough users without a matching rule or override get nothing: add a fallthrough',
  ],
  [
    'an override alone',
    { variations: bare, overrides: { group: { g: 'a' } } },
    'NOTHING_SERVED fallthrough users without a matching rule or override get nothing: add a fallthrough',
  ],
  [
    'a part of the subjects',
    { variations: bare, fallthrough: { rollout: { weights: some, coverage: 5 } } },
    'NOTHING_SERVED fallthrough.rollout.coverage users outside of the rollout get nothing: add an offVariation',
  ],
  [
    'a rollout of which nobody takes part',
    { rules: [{ if: exists, serve: { rollout: { weights: half, coverage: 0 } } }] },
    'ROLLOUT_SMALLER rules[0].serve.rollout.coverage the rollout includes no users, because its coverage is 0',
  ],
  [
    'weekly hours that end when they begin',
    { rules: [{ if: { not: { during: { from: '00:00', to: '00:00' } } }, serve: off }] },
    'HOURS_EMPTY rules[0].if has weekly hours from 00:00 to 00:00, which is an empty range. For the whole day, use 00:00 to 24:00.',
  ],
  ['a rule for nobody', { rules: [{ if: { any: [] }, serve: on }] }, `NEVER_HOLDS rules[0].if ${never}`],
  [
    'a rule that was there before',
    { rules: [pros, pros].map((condition) => ({ if: condition, serve: off })) },
    `RULE_HIDDEN rules[1] ${hiding('rules[0]')}`,
  ],
  [
    'a narrower rule behind one with a name',
    {
      environments: {
        qa: {
          rules: [
            { id: 'all', if: exists, serve: off },
            { if: { all: [exists, pros] }, serve: on },
          ],
        },
      },
    },
    `RULE_HIDDEN environments.qa.rules[1] ${hiding('environments.qa.rules[0] ("all")')}`,
  ],
])('a flag that serves %s says what will happen, and what to do', (_what, flag, warning) => {
  const reported = lintFlag(flagOf(flag), othersIn([])).map(({ code, path, message }) => `${code} ${path} ${message}`)
  expect(reported).toContain(warning)
  expect(reported).toHaveLength(1)
})

test('an ordinary flag warns of nothing', () => {
  expect(warned({})).toEqual([])
  expect(warned({ rolloutPercentage: 25, rules: [{ if: compare('plan', 'eq', 'pro'), serve: on }] })).toEqual([])
  expect(warned({ environments: { prod: { enabled: false } } })).toEqual([])
})

test('a flag without a value to serve has one warning for all environments that inherit it', () => {
  const variations = { a: 'x', b: 'y' }
  expect(warned({ variations, environments: { qa: {}, prod: {} } })).toEqual(['NOTHING_SERVED fallthrough'])
  const rule = { if: compare('a', 'exists'), serve: { variation: 'a' } }
  expect(warned({ variations, rules: [{ ...rule, if: { attribute: 'a', op: 'exists' } }] })).toEqual([
    'NOTHING_SERVED fallthrough',
  ])
  expect(warned({ variations: { a: 'x' }, rules: [{ if: { all: [] }, serve: { variation: 'a' } }] })).toEqual([])
})

test.each<[what: string, flag: object, unserved: string[]]>([
  ['serve the same as the fallthrough', { rules: [{ if: pros, serve: off }], fallthrough: off }, ['on']],
  ['hide the fallthrough', { rules: [pros, { all: [] }].map((condition) => ({ if: condition, serve: off })) }, ['on']],
  ['all serve a finished release', { rules: [{ if: pros, serve: on }] }, []],
  ['leave it to the off variation', { rules: [{ if: pros, serve: off }], fallthrough: off, offVariation: 'on' }, []],
  [
    'leave it to an override',
    { rules: [{ if: pros, serve: off }], fallthrough: off, overrides: { a: { b: 'on' } } },
    [],
  ],
  [
    'leave it to another environment',
    { rules: [{ if: pros, serve: off }], environments: { qa: { fallthrough: off } } },
    [],
  ],
  [
    'give it no weight',
    {
      rules: [{ if: pros, serve: off }],
      fallthrough: {
        rollout: {
          weights: [
            { ...off, weight: 10_000 },
            { ...on, weight: 0 },
          ],
        },
      },
    },
    ['on'],
  ],
  [
    'choose it in an expression',
    { rules: [{ if: pros, serve: { jsonLogic: { if: [{ var: 'a' }, 'on', 'off'] } } }], fallthrough: off },
    [],
  ],
  [
    'compare with it in an expression',
    { rules: [{ if: pros, serve: { jsonLogic: { if: [{ '==': ['on', 1] }, 'off'] } } }], fallthrough: off },
    ['on'],
  ],
  ['compute it', { rules: [{ if: pros, serve: { jsonLogic: { var: 'variation' } } }], fallthrough: off }, []],
  ['are missing', { fallthrough: off }, []],
  [
    'can be skipped',
    {
      rules: [
        { if: pros, serve: { jsonLogic: { fractional: [['off', 1]] } } },
        { if: { all: [] }, serve: off },
      ],
      fallthrough: on,
    },
    [],
  ],
])('a variation that no context can receive causes a warning: its rules %s', (_what, flag, unserved) => {
  expect(warned(flag)).toEqual(unserved.map((name) => `VARIATION_NEVER_SERVED variations.${name}`))
})

test('an environment that no other flag names causes a warning if others name some', () => {
  const others = [{ key: 'g', environments: { production: {} } }]
  expect(warned({ environments: { prodution: {} } }, others)).toEqual([
    'ENVIRONMENT_NAMED_ALONE environments.prodution',
  ])
  expect(warned({ environments: { production: {} } }, others)).toEqual([])
  // The stored version of the same flag does not count as another flag.
  const itself = { key: 'f', environments: { prodution: {} } }
  expect(warned({ environments: { prodution: {} } }, [itself])).toEqual([])
  expect(warned({ environments: { prodution: {} } }, [itself, ...others])).toHaveLength(1)
})

test.each([
  ['Production', 'production', true],
  ['prodcution', 'production', true],
  ['producton', 'production', true],
  ['prod', 'production', true],
  ['staging', 'production', false],
  ['eu-1', 'eu-2', false],
  ['staging', 'staging2', false],
])('the only flag with environments has %s and %s: a warning that they are similar is %s', (one, other, isExpected) => {
  const environments = { [one]: {}, [other]: {} }
  expect(warned({ environments })).toEqual(
    isExpected ? [one, other].map((name) => `ENVIRONMENT_NAMED_ALONE environments.${name}`) : [],
  )
})

const hidden: [name: string, earlier: object, later: object][] = [
  ['the same condition', compare('plan', 'eq', 'pro'), compare('plan', 'in', 'pro')],
  ['fewer values', compare('plan', 'in', 'pro', 'team'), compare('plan', 'eq', 'team')],
  ['more values of a negative operator', compare('plan', 'neq', 'pro'), compare('plan', 'notIn', 'pro', 'team')],
  ['a higher end', compare('age', 'gte', 18), compare('age', 'gte', 21)],
  [
    'one condition more',
    compare('plan', 'eq', 'pro'),
    { all: [compare('age', 'gt', 3), compare('plan', 'eq', 'pro')] },
  ],
  ['one alternative less', { any: [compare('a', 'eq', 1), { segment: 's' }] }, { segment: 's' }],
  ['a double negation', { segment: 's' }, { not: { not: { segment: 's' } } }],
  ['a negative twin', { not: compare('plan', 'eq', 'pro') }, compare('plan', 'neq', 'pro')],
  ['everybody', { all: [] }, compare('plan', 'eq', 'pro')],
  ['everybody in other words', { any: [{ segment: 's' }, { not: { segment: 's' } }] }, compare('plan', 'eq', 'pro')],
]

test.each(hidden)('an earlier rule with %s hides a rule', (_, earlier, later) => {
  const rules = [
    { if: earlier, serve: on },
    { if: later, serve: { variation: 'off' } },
  ]
  expect(warned({ rules })).toEqual(['RULE_HIDDEN rules[1]'])
  const partly = { rollout: { coverage: 9_999, weights: [{ variation: 'on', weight: 10_000 }] } }
  expect(warned({ rules: [{ if: earlier, serve: partly }, rules[1]] })).toEqual([])
})

test('rules that only look alike hide nothing', () => {
  const pairs: [object, object][] = [
    [compare('plan', 'eq', 'team'), compare('plan', 'in', 'pro', 'team')],
    [compare('plan', 'eq', 'pro'), compare('tier', 'eq', 'pro')],
    [compare('age', 'gte', 21), compare('age', 'gte', 18)],
    [compare('age', 'gt', 3), compare('age', 'lt', 9)],
    [{ all: [compare('a', 'eq', 1), { segment: 's' }] }, { segment: 's' }],
    [{ segment: 's' }, { not: { segment: 's' } }],
    [{ ...compare('plan', 'eq', 'pro'), caseInsensitive: true }, compare('plan', 'eq', 'pro')],
  ]
  for (const [earlier, later] of pairs)
    expect(warned({ rules: [earlier, later].map((condition) => ({ if: condition, serve: on })) })).toEqual([])
})

test('a condition that never matches causes a warning, in a rule and in a segment, and so does an empty segment', () => {
  const nobody: Condition[] = [
    { any: [] },
    { not: { all: [] } },
    { all: [{ segment: 's' }, { not: { segment: 's' } }] },
    { flag: 'g', variations: [] },
    { bucket: { salt: '', below: 0 } },
  ]
  for (const condition of nobody) {
    expect(warned({ rules: [{ if: condition, serve: on }] })).toEqual(['NEVER_HOLDS rules[0].if'])
  }
  const segment = (more: object) => lintSegment(parseSegment('default', { key: 's', ...more })).map(({ code }) => code)
  expect(segment({ if: { any: [] } })).toEqual(['NEVER_HOLDS'])
  expect(segment({ excluded: ['x'] })).toEqual(['SEGMENT_EMPTY'])
  expect(segment({ included: ['x'] })).toEqual([])
})

test('a variation whose value does not have the type of the flag causes a warning', () => {
  const variations = { small: '1.5', large: 10 }
  const fallthrough = {
    rollout: { weights: Object.keys(variations).map((variation) => ({ variation, weight: 5_000 })) },
  }
  const code = 'VALUE_OF_OTHER_TYPE variations'
  expect(warned({ type: 'number', variations, fallthrough })).toEqual([`${code}.small`])
  expect(warned({ type: 'string', variations, fallthrough })).toEqual([`${code}.large`])
  expect(warned({ type: 'json', variations, fallthrough })).toEqual([])
})

test('a rollout says how many get the variation where its coverage takes some away', () => {
  const fallthrough = { rollout: { coverage: 2_000, weights: half } }
  const [warning] = lintFlag(flagOf({ fallthrough }), othersIn([]))
  expect(warning).toEqual({
    code: 'ROLLOUT_SMALLER',
    path: 'fallthrough.rollout.coverage',
    message: '"on" goes to 10 % of the users, not to 50 %, because the rollout includes only 20 % of them',
  })
})

test.each([
  ['unleash', 10, { algorithm: 'unleash' }, '"on" goes to 1 % of the users, not to 0.1 %'],
  ['goff', 5_000, { algorithm: 'goff', buckets: 3 }, '"on" goes to 66.667 % of the users, not to 50 %'],
  ['goff', 3_333, { algorithm: 'goff', buckets: 3 }, undefined],
  ['unleash', 2_500, { algorithm: 'unleash' }, undefined],
])('a rollout by the hash of %s with the weight %d says how many get the variation', (_, weight, hash, message) => {
  const weights = [weight, 10_000 - weight].map((one, index) => ({
    variation: index === 0 ? 'on' : 'off',
    weight: one,
  }))
  const [warning] = lintFlag(flagOf({ fallthrough: { rollout: { ...hash, weights } } }), othersIn([]))
  expect(warning?.message).toEqual(message === undefined ? undefined : expect.stringContaining(message))
})

const prerequisites = [{ flag: 'g', variations: ['on'] }]

test('a coverage alone says how many take part, and makes no share smaller', () => {
  const weights = [10_000, 0].map((weight, i) => ({ variation: i === 0 ? 'on' : 'off', weight }))
  expect(warned({ fallthrough: { rollout: { coverage: 2_000, weights } } })).toEqual([])
})

test('a prerequisite that always fails causes a warning in its environment', () => {
  const g = { key: 'g', enabled: true, environments: { prod: { enabled: false } } }
  const others = othersIn([parseFlag('default', g)])
  expect(lintFlag(flagOf({ prerequisites, environments: { prod: {} } }), others)).toEqual([
    {
      code: 'PREREQUISITE_NEVER_MET',
      path: 'prerequisites[0]',
      message:
        'is never satisfied in the environment prod: all users get "off" of the flag "g", and therefore the off variation of this flag',
    },
  ])
})

test.each<[what: string, flag: object, isReported: boolean]>([
  ['is off', { enabled: false }, true],
  [
    'is off until a schedule turns it on',
    { enabled: false, switchSchedule: [{ at: '2090-01-01', enabled: true }] },
    false,
  ],
  ['is off and has nothing to serve', { enabled: false, variations: { on: 1 } }, false],
  ['gives everybody another variation', { fallthrough: off }, true],
  ['gives everybody this one', {}, false],
  ['has a rule', { fallthrough: off, rules: [{ if: exists, serve: on }] }, false],
  ['has an override', { fallthrough: off, overrides: { group: { a: 'on' } } }, false],
  ['has no more than an empty override', { fallthrough: off, overrides: {} }, true],
  ['asks others itself', { fallthrough: off, prerequisites: [{ flag: 'h', variations: ['on'] }] }, false],
  ['splits subjects', { rolloutPercentage: 50 }, false],
  ['serves nothing', { variations: { on: 1 } }, false],
])('a prerequisite on a flag that %s can never be met: %j', (_what, flag, isReported) => {
  const reported = warned({ prerequisites }, [{ key: 'g', enabled: true, ...flag }])
  expect(reported).toEqual(isReported ? ['PREREQUISITE_NEVER_MET prerequisites[0]'] : [])
})

test('the warnings of an isolated environment and of an empty segment recommend a solution', () => {
  const others = othersIn([parseFlag('default', { key: 'g', environments: { production: {} } })])
  expect(lintFlag(flagOf({ environments: { prod: {} } }), others)[0]?.message).toBe(
    'is in no other flag, and is similar to production: check the spelling',
  )
  const segment = parseSegment('default', { key: 's' })
  expect(lintSegment(segment)).toEqual([
    {
      code: 'SEGMENT_EMPTY',
      path: '',
      message: 'the segment is empty: add users or a condition',
    },
  ])
  expect(lintSegment({ ...segment, if: { any: [] } })).toEqual([
    { code: 'NEVER_HOLDS', path: 'if', message: 'never matches, so the segment is empty' },
  ])
  expect(lintSegment({ ...segment, if: { all: [] } })).toEqual([])
})

test('warnings hold for every context: a hidden rule never decides, and an unserved variation is never returned', () => {
  fc.assert(
    fc.property(documents, fc.array(context, { minLength: 1, maxLength: 8 }), ({ flags, segments }, contexts) => {
      const ruleset = rulesetOf(
        flags.map((flag) => ({
          ...flag,
          environments: undefined,
          rules: withIds((flag as { rules?: object[] }).rules),
        })),
        segments,
      )
      for (const flag of ruleset.flags('default')) {
        const warnings = lintFlag(flag, ruleset.others('default'))
        const suspects = warnings
          .filter(({ code }) => code === 'RULE_HIDDEN' || code === 'NEVER_HOLDS')
          .map(({ path }) => `rule-${/^rules\[(\d+)\]/.exec(path)?.[1]}`)
        const unserved = warnings.filter(({ code }) => code === 'VARIATION_NEVER_SERVED').map(({ path }) => path)
        for (const asked of contexts) {
          const { ruleId, variation } = ruleset.find('default', 'default', flag.key)?.evaluate(asked, 0) ?? {}
          expect(suspects).not.toContain(ruleId)
          expect(unserved).not.toContain(joinPath('variations', variation ?? ''))
        }
      }
    }),
    { numRuns },
  )
})

function withIds(rules: readonly object[] = []): object[] {
  // Repeats the rules, so that some are certainly hidden.
  return [...rules, ...rules].map((rule, index) => ({ ...rule, id: `rule-${index}` }))
}

test('conditions that could be compared without end are given up: nothing is said of them', () => {
  const nest = (depth: number): object =>
    depth === 0
      ? compare('a', 'eq', 1)
      : { [depth % 2 === 0 ? 'all' : 'any']: [nest(depth - 1), compare(`b${depth}`, 'eq', 2)] }
  const rules = Array.from({ length: 15 }, (_, i) => ({
    if: { all: [nest(24), compare(`c${i}`, 'eq', i)] },
    serve: on,
  }))
  expect(warned({ rules })).toEqual([])
  // Equal conditions are still detected.
  const same = { if: compare('a', 'eq', 7), serve: on }
  expect(warned({ rules: [same, ...rules, same] })).toEqual(['RULE_HIDDEN rules[16]'])
})
