import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { FlagsError } from '../../../../src/base/errors.ts'
import type { EvaluationContext } from '../../../../src/evaluation/model/model.ts'
import { detectFormat } from '../../../../src/formats/detect-format.ts'
import { rulesetOf } from '../../../evaluation/testbed.ts'
import { vendorToDocument } from '../../../support/vendor-to-document.ts'

type Context = EvaluationContext & { readonly gofeatureflag: { readonly currentDateTime: string } }
type Results = Readonly<Record<string, readonly (string | null)[]>>

interface Vectors {
  readonly contexts: readonly Context[]
  readonly flags: Readonly<Record<string, object>>
  readonly answers: Results
  readonly subjects: readonly Context[]
  readonly splitAnswers: Results
  readonly progressive: Readonly<Record<string, object>>
  readonly progressiveAnswers: Results
}

const vectors: Vectors = JSON.parse(
  readFileSync(new URL('../../../support/data/goff-vectors.json', import.meta.url), 'utf8'),
)

/** Returns the contexts for which imported GO Feature Flag flags differ from the original evaluation. */
function differences(document: Readonly<Record<string, object>>, results: Results, contexts: readonly Context[]) {
  const { document: imported } = vendorToDocument('goff', document, 'default')
  const ruleset = rulesetOf(imported.flags as object[])
  return Object.entries(results).flatMap(([key, theirs]) =>
    contexts.flatMap((context, index) => {
      const nowMs = Date.parse(context.gofeatureflag.currentDateTime)
      const { variation = null, errorCode } = ruleset.find('default', 'default', key)?.evaluate(context, nowMs) ?? {}
      if (errorCode === undefined && variation === theirs[index]) return []
      return [
        {
          flag: JSON.stringify(document[key]),
          context: JSON.stringify(context),
          theirs: theirs[index],
          variation,
          errorCode,
        },
      ]
    }),
  )
}

test('every context gets of each imported flag what GO Feature Flag gives it', () => {
  expect(Object.keys(vectors.answers).length).toBeGreaterThan(250)
  expect(differences(vectors.flags, vectors.answers, vectors.contexts)).toEqual([])
})

test('every subject stays in its share', () => {
  expect(differences(vectors.flags, vectors.splitAnswers, vectors.subjects)).toEqual([])
})

test('a progressive rollout has given its variation to the same subjects at the same time, to 0.01 %', () => {
  const count = Object.keys(vectors.progressive).length * vectors.subjects.length
  const found = differences(vectors.progressive, vectors.progressiveAnswers, vectors.subjects)
  expect(found.length / count).toBeLessThan(0.002)
})

function rejection(flag: object): readonly string[] {
  try {
    vendorToDocument(
      'goff',
      { 'new cart': { variations: { a: 1, b: 2 }, defaultRule: { variation: 'a' }, ...flag } },
      'default',
    )
  } catch (error) {
    if (error instanceof FlagsError) return error.faults.map(({ path, message }) => `${path} ${message}`)
    throw error
  }
  return []
}

const withQuery = (query: string) => ({ targeting: [{ query, variation: 'a' }] })
const progress = (initial: object, end: object) => ({ defaultRule: { progressiveRollout: { initial, end } } })

test.each<[what: string, flag: object, fault: string]>([
  ['no variations', { variations: undefined }, '["new cart"].variations '],
  [
    'a variation that there is not',
    { defaultRule: { variation: 'z' } },
    '["new cart"] (imported as fallthrough.variation) refers',
  ],
  ['a rule that serves nothing', { defaultRule: {} }, '["new cart"].defaultRule serves nothing'],
  [
    'shares finer than a bucket',
    { defaultRule: { percentage: { a: 0.001, b: 99.999 } } },
    '["new cart"].defaultRule.percentage has a share',
  ],
  [
    'shares of nothing',
    { defaultRule: { percentage: { a: 0, b: 0 } } },
    '["new cart"].defaultRule.percentage must sum',
  ],
  [
    'shares of more than all',
    { defaultRule: { percentage: { a: 90, b: 20 } } },
    '["new cart"].defaultRule.percentage must sum',
  ],
  [
    'a share below nothing',
    { defaultRule: { percentage: { a: -5, b: 105 } } },
    '["new cart"].defaultRule.percentage has a share below 0',
  ],
  [
    'a progress without an end',
    progress({ variation: 'a', date: '2026-01-01T00:00:00Z' }, {}),
    '["new cart"].defaultRule.progressiveRollout must have',
  ],
  [
    'a progress that goes back in time',
    progress({ variation: 'a', date: '2026-01-02T00:00:00Z' }, { variation: 'b', date: '2026-01-01T00:00:00Z' }),
    '["new cart"].defaultRule.progressiveRollout must end after',
  ],
  ['a date that is none', { experimentation: { start: 'soon' } }, '["new cart"] has an invalid date: "soon"'],
  [
    'an operator that there is not',
    withQuery('age ~ 5'),
    '["new cart"].targeting[0].query has invalid syntax at character 5',
  ],
  [
    'quotes of another language',
    withQuery("plan eq 'pro'"),
    '["new cart"].targeting[0].query has invalid syntax at character 9',
  ],
  [
    'a word of the language for an attribute',
    withQuery('pr eq 1'),
    '["new cart"].targeting[0].query needs an attribute name at character 1',
  ],
  [
    'something after the end',
    withQuery('age gt 5 please'),
    '["new cart"].targeting[0].query has unexpected text at character 10',
  ],
  ['a query cut off', withQuery('age gt'), '["new cart"].targeting[0].query ends before a value'],
  ['an open parenthesis', withQuery('(age gt 5'), '["new cart"].targeting[0].query ends before a closing'],
  ['an order of booleans', withQuery('beta gt true'), '["new cart"].targeting[0].query has a value at character 9'],
  ['an empty list', withQuery('age in []'), '["new cart"].targeting[0].query ends before'],
  ['JsonLogic that is no JSON', withQuery('{"==": [1}'), '["new cart"].targeting[0].query begins like JsonLogic'],
  [
    'JsonLogic with a number that JSON readers round',
    withQuery('{"==": [{"var": "id"}, 175928847299117050]}'),
    '["new cart"].targeting[0].query has a number that is 175928847299117050,',
  ],
  ['parentheses without end', withQuery('('.repeat(60_000)), '["new cart"].targeting[0].query nests deeper'],
  [
    'another value for a variation',
    { scheduledRollout: [{ date: '2026-01-01T00:00:00Z', variations: { a: 7 } }] },
    '["new cart"].scheduledRollout[0].variations gives "a" another value',
  ],
  [
    'a schedule without end',
    { scheduledRollout: Array.from({ length: 101 }, (_, day) => ({ date: `20${day + 100}-01-01T00:00:00Z` })) },
    '["new cart"].scheduledRollout is too long',
  ],
])('%s is rejected by its path', (_what, flag, issue) => {
  const [first = ''] = rejection(flag)
  expect(first.slice(0, issue.length)).toBe(issue)
})

test('a file of GO Feature Flag is recognised, and a flagd one is not taken for it', () => {
  expect(detectFormat(vectors.flags)).toBe('goff')
  expect(detectFormat({ flags: { variations: {}, defaultRule: {} } })).toBe('goff')
  expect(detectFormat({ flags: { a: { state: 'ENABLED', variants: {} } } })).toBe('flagd')
  expect(detectFormat({})).toBe('flags')
})

test('a plain flag stays one that people can edit', () => {
  const { document } = vendorToDocument(
    'goff',
    {
      f: {
        variations: { on: true, off: false },
        targeting: [{ name: 'beta', query: 'plan eq "pro"', variation: 'on' }],
        defaultRule: { variation: 'off' },
        version: 1.2,
        metadata: { owner: 'team', links: ['a'], none: null },
      },
    },
    'default',
  )
  expect(document.flags).toEqual([
    {
      key: 'f',
      namespace: 'default',
      type: 'boolean',
      metadata: { owner: 'team', links: '["a"]' },
      tags: ['version:1.2'],
      variations: { on: true, off: false },
      enabled: true,
      rules: [
        { description: 'beta', if: { attribute: 'plan', op: 'goff:eq', values: ['pro'] }, serve: { variation: 'on' } },
      ],
      fallthrough: { variation: 'off' },
    },
  ])
})

test('a query with more comparisons than a flag may have is rejected before it is read to its end', () => {
  const long = (count: number) => rejection(withQuery(Array.from({ length: count }, () => 'age gt 5').join(' or ')))
  expect(long(1_001)).toEqual(['["new cart"].targeting[0].query has more than 1000 comparisons'])
  expect(long(5_000)).toEqual(long(1_001))
  expect(long(100_000)).toEqual([
    '["new cart"].targeting[0].query is longer than 1000000 characters. Split its list into several rules',
  ])
})
