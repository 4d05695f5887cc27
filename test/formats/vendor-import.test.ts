import fc from 'fast-check'
import { expect, test } from 'vitest'
import { FlagsError } from '../../src/base/errors.ts'
import type { Flag } from '../../src/evaluation/model/model.ts'
import type { Ruleset } from '../../src/evaluation/ruleset/ruleset.ts'
import { combineDocuments } from '../../src/formats/combine-documents.ts'
import type { VendorFormat } from '../../src/formats/vendor-import.ts'
import { states, unleashContexts } from '../conformance/unleash/arbitraries.ts'
import { contextOf, importUnleash } from '../conformance/unleash/unleash-results.ts'
import { rulesetOf } from '../evaluation/testbed.ts'
import { expressions, flagdContext, variants } from '../features/flagd/model/flagd-arbitraries.ts'
import { importFlagd } from '../features/flagd/model/flagd-twin.ts'
import { createTestbed } from '../http/testbed.ts'
import { heavy } from '../support/heavy.ts'
import { inputCount } from '../support/input-count.ts'
import { vendorToDocument } from '../support/vendor-to-document.ts'

const numRuns = inputCount()

function rejection(format: VendorFormat, body: unknown): unknown {
  try {
    vendorToDocument(format, body, 'default')
  } catch (error) {
    if (error instanceof FlagsError)
      return [error.code, ...error.faults.map(({ path, message }) => `${path} ${message}`)]
    throw error
  }
  return 'taken'
}

const flag = (more: object) => ({ flags: { 'new|cart': { state: 'ENABLED', variants: { on: true }, ...more } } })
const feature = (more: object) => ({
  features: [{ name: 'f', enabled: true, strategies: [{ name: 'default' }], ...more }],
})
const hugeWeights = [
  { name: 'a', weight: 9_000 },
  { name: 'b', weight: 9_000 },
]

test.each<[VendorFormat, what: string, body: unknown, code: string, fault: string]>([
  ['flagd', 'a list', [], 'MALFORMED', ' expected object'],
  ['flagd', 'no flags', {}, 'MALFORMED', 'flags '],
  ['flagd', 'a state that there is not', flag({ state: 'MAYBE' }), 'MALFORMED', 'flags["new|cart"].state '],
  ['flagd', 'a key that cannot be one', flag({}), 'INVALID', 'flags["new|cart"] (imported as key) must be'],
  [
    'flagd',
    'a default variant that is none',
    { flags: { f: { state: 'ENABLED', variants: {}, defaultVariant: 'x' } } },
    'INVALID',
    'flags.f (imported as fallthrough.variation) refers to the variation "x"',
  ],
  [
    'flagd',
    'a branch that gives a variant that is none',
    { flags: { f: { state: 'ENABLED', variants: {}, targeting: { if: [true, 'x'] } } } },
    'INVALID',
    'flags.f (imported as fallthrough.variation) refers to the variation "x"',
  ],
  [
    'flagd',
    'an evaluator that is missing',
    { flags: { f: { state: 'ENABLED', variants: {}, targeting: { if: [{ $ref: 'e' }, 'on'] } } } },
    'INVALID',
    'flags.f.targeting.if[0] names the evaluator "e", which does not exist',
  ],
  [
    'flagd',
    'evaluators in a circle',
    {
      $evaluators: { e: { '!': { $ref: 'e' } } },
      flags: { f: { state: 'ENABLED', variants: {}, targeting: { $ref: 'e' } } },
    },
    'INVALID',
    '$evaluators.e["!"] names the evaluator "e", whose evaluators are circular',
  ],
  [
    'flagd',
    'an operator that nobody knows',
    { flags: { f: { state: 'ENABLED', variants: {}, targeting: { nope: [] } } } },
    'INVALID',
    'flags.f (imported as rules[0].serve.jsonLogic) "nope" is not an operator',
  ],
  [
    'flagd',
    'a number that JSON parsers round',
    { flags: { f: { state: 'ENABLED', variants: { a: 9007199254740993n } } } },
    'INVALID',
    'flags.f (imported as variations.a) is 9007199254740993, which',
  ],
  ['unleash', 'a feature without a name', { features: [{ enabled: true }] }, 'MALFORMED', 'features[0].name '],
  [
    'unleash',
    'a name that cannot be a key',
    feature({ name: 'new|cart' }),
    'INVALID',
    'features[0] (imported as key) must be',
  ],
  [
    'unleash',
    'weights beyond measure',
    feature({ variants: hugeWeights }),
    'INVALID',
    'features[0].variants have weights',
  ],
  ['unleash', 'nesting without end', JSON.parse('['.repeat(200) + ']'.repeat(200)), 'MALFORMED', '[0]'],
])('%s: %s is rejected, and the issue has its path in the document that was sent', (format, _, body, code, issue) => {
  expect(rejection(format, body)).toEqual([code, expect.stringContaining(issue)])
})

test('evaluators that double each other, or go on and on, cannot fill the memory or the stack', heavy, () => {
  const doubling = (i: number) => ({ and: [{ $ref: `e${i + 1}` }, { $ref: `e${i + 1}` }] })
  const going = (i: number) => ({ '!': { $ref: `e${i + 1}` } })
  const rejected = (count: number, evaluator: (i: number) => object, last: object) => {
    const named = Array.from({ length: count }, (_, i) => [`e${i}`, evaluator(i)])
    const $evaluators = { ...Object.fromEntries(named), [`e${count}`]: last }
    return rejection('flagd', {
      $evaluators,
      flags: { f: { state: 'ENABLED', variants: {}, targeting: { $ref: 'e0' } } },
    })
  }
  expect(rejected(15, doubling, { and: [1, 2, 3, 4] })).toEqual([
    'INVALID',
    expect.stringContaining('becomes too large'),
  ])
  expect(rejected(50_000, going, {})).toEqual(['INVALID', expect.stringContaining('circular or nested too deeply')])
})

test('any input is accepted, or rejected with a code', () => {
  const format = fc.constantFrom<VendorFormat[]>('flagd', 'unleash')
  const thing = fc.oneof(fc.jsonValue(), fc.constant({}), fc.constant([]))
  const body = fc.oneof(
    thing,
    fc.record(
      { flags: fc.dictionary(fc.constantFrom('f', 'toString'), thing), $evaluators: thing },
      { requiredKeys: [] },
    ),
    fc.record({ features: fc.array(thing), segments: thing }, { requiredKeys: [] }),
    thing.map((targeting) => ({ flags: { f: { state: 'ENABLED', variants: { a: 1 }, targeting } } })),
  )
  fc.assert(
    fc.property(format, body, (which, sent) => {
      expect(['taken', 'MALFORMED', 'INVALID']).toContain([rejection(which, sent)].flat()[0])
    }),
    { numRuns },
  )
})

/** Exports a ruleset and imports the result. */
function again(ruleset: Ruleset): Ruleset {
  const copy = JSON.parse(JSON.stringify({ flags: ruleset.flags('default'), segments: ruleset.segments('default') }))
  return rulesetOf(copy.flags, copy.segments)
}

function withoutInstants({ version: _, createdAt: __, updatedAt: ___, ...definition }: Flag) {
  return definition
}

test('what was imported from flagd is exported and imported again as it was', () => {
  fc.assert(
    fc.property(expressions, flagdContext, (targeting, context) => {
      const metadata = { team: 'shop' }
      const first = importFlagd({ flags: { f: { state: 'ENABLED', variants, targeting, metadata } } })
      const second = again(first)
      expect(second.flags('default').map(withoutInstants)).toEqual(first.flags('default').map(withoutInstants))
      const responses = [first, second].map((rules) => rules.find('default', 'default', 'f')?.evaluate(context, 0))
      expect(responses[1]).toEqual(responses[0])
    }),
    { numRuns },
  )
})

test('what was imported from Unleash is exported and imported again as it was', () => {
  fc.assert(
    fc.property(states, unleashContexts, (state, context) => {
      const first = importUnleash(state)
      const second = again(first)
      expect(second.flags('default').map(withoutInstants)).toEqual(first.flags('default').map(withoutInstants))
      for (const { name } of state.features) {
        const responses = [first, second].map((rules) =>
          rules.find('default', 'default', name)?.evaluate(contextOf(context), 0),
        )
        expect(responses[1]).toEqual(responses[0])
      }
    }),
    { numRuns },
  )
})

test(
  'a rule with 10,000 values becomes a segment in each format, with the same key in each import',
  heavy,
  async () => {
    const { send } = await createTestbed()
    const ids = Array.from({ length: 10_000 }, (_, index) => `user-${index}`)
    const targeting = { if: [{ in: [{ var: 'targetingKey' }, ids] }, 'on', null] }
    const flag = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'off', targeting }
    const strategies = [{ name: 'userWithId', parameters: { userIds: ids.join(',') } }]
    const unleash = { version: 2, features: [{ name: 'vip', enabled: true, strategies }] }
    const goff = (query: string) => {
      const rest = { variations: { on: true, off: false }, defaultRule: { variation: 'off' } }
      return { vip: { ...rest, targeting: [{ query, variation: 'on' }] } }
    }
    const queries = [`targetingKey in ${JSON.stringify(ids)}`, JSON.stringify(targeting.if[0])]
    const clauses = [{ attribute: 'key', op: 'in', values: ids, negate: false }]
    const launchDarkly = {
      flags: {
        vip: {
          key: 'vip',
          version: 1,
          on: true,
          salt: 's',
          variations: [true, false],
          offVariation: 1,
          fallthrough: { variation: 1 },
          rules: [{ id: 'r', variation: 0, clauses }],
        },
      },
      segments: {},
    }
    for (const document of [{ flags: { vip: flag } }, unleash, ...queries.map(goff), launchDarkly]) {
      expect((await send('POST', '/import?mode=replace', document)).json).toMatchObject({ flags: { deleted: 0 } })
      expect((await send('POST', '/import', document)).json).toMatchObject({ segments: { unchanged: 1 } })
      for (const [user, value] of [
        ['user-9999', true],
        ['user-10000', false],
      ])
        expect((await send('GET', `/flags/vip/evaluate?user_id=${user}`)).json).toMatchObject({ value })
    }
  },
)

test('a large flag keeps its values, and the segment of its list gets a valid key', () => {
  const values = Array.from({ length: 5_000 }, (_, index) => `user-${index}@example.com`)
  const variants = { wide: { attribute: 'size', values: values.slice(0, 200) }, none: {} }
  const targeting = { if: [{ in: [{ var: 'email' }, values.map((email) => `a-${email}`)] }, 'none'] }
  const flag = { state: 'ENABLED', variants, targeting }
  const { document, skipped } = vendorToDocument('flagd', { flags: { größe: flag } }, 'default')
  const [key] = document.segments.map((segment) => (segment as { key: string }).key)
  expect(key).toMatch(/^[0-9a-f]+-list-1$/)
  expect(skipped).toEqual([])
  expect(document.flags).toMatchObject([{ variations: variants, rules: [{ if: { segment: key } }] }])
})

test('an import can skip flags with half a character and flags of the wrong shape', () => {
  const feature = { name: 'f', enabled: true }
  const broken = { ...feature, description: 'A smile \ud83d' }
  const misnamed = { ...feature, name: 'a|b' }
  const features = [
    broken,
    { name: 'g', enabled: 'yes' },
    feature,
    { ...feature, type: '\ud83d' },
    { ...feature, name: 7 },
    misnamed,
  ]
  const { document, skipped, origins } = vendorToDocument('unleash', { features }, 'default', { skipInvalid: true })
  expect(document.flags).toMatchObject([{ key: 'f' }])
  expect(origins.flags).toEqual(['features[2]'])
  expect(skipped.map(({ path }) => path).sort()).toEqual([
    'features[0].description',
    'features[1].enabled',
    'features[3].type',
    'features[4].name',
    'features[5]',
  ])
})

test('an issue in a list of flags of flagd names the flag, whose key can continue that of another', () => {
  const flag = { state: 'ENABLED', variants: { on: true }, defaultVariant: 'on' }
  const flags = [
    { key: 'cart', ...flag },
    { key: 'cart-new', ...flag, state: 'MAYBE' },
    { key: 'cart.old', ...flag, defaultVariant: 'x' },
  ]
  const { document, skipped } = vendorToDocument('flagd', { flags }, 'default', { skipInvalid: true })
  expect(document.flags).toMatchObject([{ key: 'cart' }])
  expect(skipped.map(({ path }) => path)).toEqual(['flags[1].state', 'flags[2]'])
})

test('several documents of flagd become one, and their flags keep the metadata', () => {
  const flag = { state: 'ENABLED', variants: { on: true }, defaultVariant: 'on' }
  const body = combineDocuments([
    { flags: { a: { ...flag, metadata: { team: 'a' } }, b: flag }, metadata: { team: 'web', version: 1 } },
    { flags: { c: flag } },
  ])
  const { flags } = vendorToDocument('flagd', body, 'default').document
  expect(flags.map((one) => (one as Flag).metadata)).toEqual([
    { team: 'a', version: 1 },
    { team: 'web', version: 1 },
    undefined,
  ])
})

test('an import warns of a response of Unleash that has only the latest changes', () => {
  const feature = { name: 'a', enabled: true }
  const warningsOf = (...events: object[]) =>
    vendorToDocument('unleash', { events }, 'default').warnings.map(({ code, path }) => [code, path])
  const updated = { type: 'feature-updated', feature }
  expect(warningsOf(updated)).toEqual([['DOCUMENT_INCOMPLETE', 'events']])
  expect(warningsOf({ type: 'hydration', features: [] }, updated)).toEqual([])
})
