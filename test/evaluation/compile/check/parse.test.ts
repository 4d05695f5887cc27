import { expect, test } from 'vitest'
import { z } from 'zod'
import { FlagsError } from '../../../../src/base/errors.ts'
import { environmentsMax } from '../../../../src/base/limits.ts'
import { parseFlag, parseSegment } from '../../../../src/evaluation/compile/check/parse.ts'
import { flagDocumentSchema, segmentDocumentSchema } from '../../../../src/evaluation/model/schema.ts'
import { rulesetOf } from '../../testbed.ts'

const everything = {
  key: 'new-checkout',
  namespace: 'default',
  type: 'boolean',
  description: 'The one-page checkout',
  tags: ['checkout'],
  owner: 'payments',
  variations: { on: true, off: false },
  enabled: true,
  offVariation: 'off',
  overrides: { group: { g1: 'off' }, targetingKey: { 'user-7': 'on' } },
  rules: [
    {
      id: 'dach-pro',
      if: {
        all: [
          { attribute: 'country', op: 'in', values: ['DE', 'AT', 'CH'] },
          { attribute: 'plan', op: 'eq', values: ['pro'] },
        ],
      },
      serve: { variation: 'on' },
    },
  ],
  fallthrough: {
    rollout: {
      bucketBy: 'targetingKey',
      weights: [
        { variation: 'on', weight: 2500 },
        { variation: 'off', weight: 7500 },
      ],
    },
  },
  environments: { qa: { enabled: true, fallthrough: { variation: 'on' } } },
  prerequisites: [{ flag: 'new-cart', variations: ['on'] }],
}

function rejection(parse: () => unknown): { code: string; status: number; paths: string[] } {
  try {
    parse()
  } catch (error) {
    if (!(error instanceof FlagsError)) throw error
    return { code: error.code, status: error.status, paths: error.faults.map(({ path }) => path) }
  }
  throw new Error('it was accepted')
}

const flagRejection = (body: unknown) => rejection(() => parseFlag('default', body))
const ruled = (condition: unknown, more: object = {}) => ({
  key: 'a',
  rules: [{ if: condition, serve: { variation: 'on' } }],
  ...more,
})

test('the documented example flag is accepted', () => {
  expect(parseFlag('default', everything)).toEqual(everything)
})

test('a flag that is read and written again keeps its meaning', () => {
  const ruleset = rulesetOf([{ key: 'new-cart' }, everything])
  const flag = ruleset.flag('default', 'new-checkout')
  expect(flag).toMatchObject(everything)
  expect(flag?.version).toMatch(/^[0-9a-f]{32}$/)
  expect(parseFlag('default', JSON.parse(JSON.stringify(flag)))).toEqual(everything)
})

test('a key is all that is needed', () => {
  expect(parseFlag('team-a', { key: 'a' })).toEqual({
    key: 'a',
    namespace: 'team-a',
    type: 'boolean',
    variations: { on: true, off: false },
    enabled: false,
    offVariation: 'off',
    fallthrough: { variation: 'on' },
  })
})

test('rolloutPercentage is a rollout of on against off, in either spelling, in any environment', () => {
  const rollout = (on: number) => ({
    rollout: {
      weights: [
        { variation: 'on', weight: on },
        { variation: 'off', weight: 10_000 - on },
      ],
    },
  })
  expect(parseFlag('default', { key: 'a', rolloutPercentage: 25 })).toMatchObject({
    enabled: true,
    fallthrough: rollout(2_500),
  })
  expect(parseFlag('default', { key: 'a', enabled: false, rollout_percentage: 0.01 })).toMatchObject({
    enabled: false,
    fallthrough: rollout(1),
  })
  expect(parseFlag('default', { key: 'a', environments: { qa: { rolloutPercentage: 100 } } }).environments).toEqual({
    qa: { fallthrough: rollout(10_000) },
  })
  expect(flagRejection({ key: 'a', rolloutPercentage: 0.005 })).toMatchObject({
    code: 'MALFORMED',
    paths: ['rolloutPercentage'],
  })
  expect(flagRejection({ key: 'a', rolloutPercentage: 101 })).toMatchObject({
    code: 'MALFORMED',
    paths: ['rolloutPercentage'],
  })
  const colors = { red: 1, green: 2 }
  expect(flagRejection({ key: 'a', variations: colors, rolloutPercentage: 1 })).toMatchObject({
    code: 'INVALID',
    paths: ['rolloutPercentage'],
  })
})

test('changing the percentage of a rollout keeps its salt and what it buckets by', () => {
  const before = {
    ...everything,
    fallthrough: { rollout: { salt: 's', bucketBy: 'org', weights: [{ variation: 'on', weight: 10_000 }] } },
  }
  expect(parseFlag('default', { ...before, rolloutPercentage: 50 }).fallthrough).toMatchObject({
    rollout: { salt: 's', bucketBy: 'org' },
  })
})

const named = (count: number) => Object.fromEntries(Array.from({ length: count }, (_, i) => [`e${i}`, {}]))
const arms = ['on', 'off'].map((variation) => ({ variation, weight: 5_000 }))
const bandit = (every: string) => ({ rollout: { weights: arms, bandit: { event: 'buy', every } } })

const malformed: [name: string, body: unknown, paths: string[]][] = [
  ['not an object', 'flag', ['']],
  ['null', null, ['']],
  ['no key', {}, ['key']],
  ['a key with a control character', { key: 'a\n' }, ['key']],
  ['a key that is too long', { key: 'a'.repeat(129) }, ['key']],
  ['an empty key', { key: '' }, ['key']],
  [
    'unknown properties',
    { key: 'a', enabeld: true, environments: { qa: { rule: [] } } },
    ['environments.qa.rule', 'enabeld'],
  ],
  ['a wrong type', { key: 'a', enabled: 'yes' }, ['enabled']],
  [
    'a wrong variation',
    { key: 'a', rules: [{ if: { all: [] }, serve: { variation: 1 } }] },
    ['rules[0].serve.variation'],
  ],
  [
    'an unknown property deep in a condition',
    ruled({ all: [{ attribute: 'a', op: 'eq', value: 1 }] }),
    ['rules[0].if.all[0].value'],
  ],
  [
    'half a weight',
    { key: 'a', fallthrough: { rollout: { weights: [{ variation: 'on', weight: 0.5 }] } } },
    ['fallthrough.rollout.weights[0].weight'],
  ],
  [
    '__proto__ as a property',
    JSON.parse('{"key": "a", "overrides": {"__proto__": {"x": "on"}}}'),
    ['overrides.__proto__'],
  ],
  [
    '__proto__ in a value',
    JSON.parse('{"key": "a", "variations": {"on": {"__proto__": 1}}}'),
    ['variations.on.__proto__'],
  ],
  ['half a surrogate pair', { key: 'a', description: '\ud800' }, ['description']],
  ['a number that overflows', JSON.parse('{"key": "a", "variations": {"on": [1e999]}}'), ['variations.on[0]']],
  ['NaN', { key: 'a', variations: { on: Number.NaN } }, ['variations.on']],
  ['an empty environment name', { key: 'a', environments: { '': {} } }, ['environments[""]']],
  ['a key of too many bytes', { key: 'ä'.repeat(65) }, ['key']],
  ['a percentage of thousandths', { key: 'a', rolloutPercentage: 0.005 }, ['rolloutPercentage']],
  ['too many environments', { key: 'a', environments: named(environmentsMax + 1) }, ['environments']],
  ['a bandit in too much of a hurry', { key: 'a', fallthrough: bandit('9m') }, ['fallthrough.rollout.bandit.every']],
]

test('a flag at all limits is accepted', () => {
  for (const body of [
    { key: 'ä'.repeat(64) },
    { key: 'a', environments: named(environmentsMax) },
    { key: 'a', fallthrough: bandit('10m') },
  ])
    expect(() => parseFlag('default', body)).not.toThrow()
})

test('a name is used as the key if it is a valid key', () => {
  expect(parseFlag('default', { name: 'new cart' })).toMatchObject({ key: 'new cart' })
  expect(parseFlag('default', { name: 'new cart' })).not.toHaveProperty('name')
  expect(parseFlag('default', { key: 'a', name: 'new cart' })).toMatchObject({ key: 'a', name: 'new cart' })
  expect(flagRejection({ name: ' cart' }).paths).toEqual(['key'])
})

test.each<[body: object, fault: string]>([
  [{ key: 'a', enabeld: true }, 'enabeld is not a known property (did you mean enabled?)'],
  [{ key: 'a', rolloutpercentage: 5 }, 'rolloutpercentage is not a known property (did you mean rolloutPercentage?)'],
  [{ key: 'a', off_variation: 'on' }, 'off_variation is not a known property (did you mean offVariation?)'],
  [{ key: 'a', colour: 'red' }, 'colour is not a known property'],
  [{ key: 'a', fallthrough: 7 }, 'fallthrough expected object, received number'],
  [
    {
      key: 'a',
      fallthrough: { rollout: { weights: ['on', 'off'].map((variation) => ({ variation, weight: '5000' })) } },
    },
    'fallthrough.rollout.weights[0].weight expected number, received string',
  ],
  [{ key: 'a', description: '\ud800' }, 'description contains half of a surrogate pair, which is not a character'],
  [
    { key: 'a', overrides: { 'g\n': {} } },
    'overrides["g\\n"] has an invalid name: must be 1-256 characters without control characters',
  ],
  [
    ruled({ attribute: 'a', op: 'eq', caseInsensitiv: true, value: 7 }),
    'rules[0].if.caseInsensitiv is not a known property (did you mean caseInsensitive?)',
  ],
])('the error for %j names the first issue and states that nothing was stored', (body, issue) => {
  expect(() => parseFlag('default', body)).toThrow(`The flag has the wrong shape: ${issue}. Nothing was stored.`)
})

test.each(malformed)('%s is malformed, and the issue is named by its path', (_name, body, paths) => {
  expect(flagRejection(body)).toEqual({ code: 'MALFORMED', status: 400, paths })
})

test('extreme nesting is rejected without a stack overflow', () => {
  let deep: unknown = []
  for (let i = 0; i < 100_000; i++) deep = [deep]
  expect(flagRejection({ key: 'a', variations: { on: deep } }).code).toBe('MALFORMED')
  let condition: object = { all: [] }
  for (let i = 0; i < 33; i++) condition = { not: condition }
  expect(flagRejection(ruled(condition)).code).toBe('INVALID')
})

test('all errors are reported together', () => {
  const body = {
    ...ruled({ attribute: 'a', op: 'like', values: [] }),
    offVariation: 'x',
    fallthrough: { variation: 'y' },
    environments: { qa: { offVariation: 'z' } },
  }
  expect(new Set(flagRejection(body).paths)).toEqual(
    new Set(['rules[0].if.op', 'offVariation', 'fallthrough.variation', 'environments.qa.offVariation']),
  )
})

test('names that objects inherit are ordinary names', () => {
  const body = {
    key: 'constructor',
    variations: { constructor: 1, toString: 2 },
    offVariation: 'toString',
    environments: { constructor: { enabled: true } },
  }
  const flag = rulesetOf([body]).find('default', 'constructor', 'constructor')
  expect(flag?.evaluate({}, 0).reason).toBe('DEFAULT')
  expect(rulesetOf([body]).find('default', 'toString', 'constructor')?.evaluate({}, 0)).toMatchObject({
    value: 2,
    reason: 'DISABLED',
  })
  expect(flagRejection({ key: 'a', fallthrough: { variation: 'constructor' } }).paths).toEqual([
    'fallthrough.variation',
  ])
})

test('a segment is checked like a flag', () => {
  const condition = { attribute: 'plan', op: 'eq', values: ['pro'] }
  const segment = { key: 's', description: 'd', included: ['a'], excluded: ['b'], if: condition }
  expect(parseSegment('default', segment)).toEqual({ namespace: 'default', ...segment })
  const segmentRejection = (body: unknown) => rejection(() => parseSegment('default', body))
  expect(segmentRejection({ key: 's', includes: [] })).toEqual({ code: 'MALFORMED', status: 400, paths: ['includes'] })
  expect(segmentRejection({ key: 's', if: { attribute: 'a', op: 'matches', values: ['('] } })).toEqual({
    code: 'INVALID',
    status: 422,
    paths: ['if.values[0]'],
  })
  expect(segmentRejection({ key: 's', if: { flag: 'f', variations: ['on'] } })).toEqual({
    code: 'INVALID',
    status: 422,
    paths: ['if.flag'],
  })
  expect(() => parseSegment('default', { key: 's', if: { segment: 't', not: {} } })).toThrow(
    'The segment has the wrong',
  )
  expect(() => parseSegment('default', { key: 's', if: { flag: 'f', variations: ['on'] } })).toThrow(
    'The segment "s" is invalid: if.flag is not allowed in segments, because the result of a flag depends on the environment. Nothing',
  )
  expect(
    segmentRejection({ key: 's', included: Array.from({ length: 90_000 }, (_, i) => `user-${i}-abc`) }),
  ).toMatchObject({ code: 'INVALID', paths: [''] })
  expect(() =>
    parseSegment('default', { key: 's', included: Array.from({ length: 10_000 }, (_, i) => `user-${i}`) }),
  ).not.toThrow()
})

test('the schemas can be written down as JSON Schema', () => {
  const flag = JSON.stringify(z.toJSONSchema(flagDocumentSchema, { io: 'input' }))
  expect(flag).toContain('"additionalProperties":false')
  expect(flag).toContain('"semverRange"')
  expect(JSON.stringify(z.toJSONSchema(segmentDocumentSchema, { io: 'input' }))).toContain('"required":["key"]')
})
