import fc from 'fast-check'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { Ruleset } from '../../../src/evaluation/ruleset/ruleset.ts'
import { type ExportedFeature, exportFeature } from '../../../src/features/unleash/model/export-feature.ts'
import { resultOfEvaluation } from '../../../src/features/unleash/model/variant-result.ts'
import { context, documents } from '../../evaluation/arbitraries.ts'
import { rulesetOf } from '../../evaluation/testbed.ts'
import { inputCount } from '../../support/input-count.ts'
import { states, unleashContexts } from './arbitraries.ts'
import { specifications } from './specification.ts'
import { importUnleash } from './unleash-results.ts'
import { createUnleashClient } from './unleash-twin.ts'

const numRuns = inputCount()
const scope = { namespace: 'default', environment: 'default' }

beforeEach(() => {
  vi.setSystemTime(Date.UTC(2026, 2, 1))
})
afterEach(() => {
  vi.useRealTimers()
})

function exported(ruleset: Ruleset): { features: ExportedFeature[]; refused: Map<string, string> } {
  const source = {
    nowMs: Date.now(),
    flag: (key: string) => ruleset.flag('default', key),
    segment: (key: string) => ruleset.segment('default', key),
  }
  const features: ExportedFeature[] = []
  const refused = new Map<string, string>()
  for (const flag of ruleset.flags('default')) {
    const feature = exportFeature(flag, scope, source)
    if (typeof feature === 'string') refused.set(flag.key, feature)
    else features.push(feature)
  }
  return { features, refused }
}

test('what came from Unleash answers its clients as it did there', () => {
  fc.assert(
    fc.property(states, fc.array(unleashContexts, { minLength: 1, maxLength: 4 }), (state, contexts) => {
      const { features, refused } = exported(importUnleash(state))
      const [before, after] = [createUnleashClient(state), createUnleashClient({ features })]
      for (const { name } of state.features) {
        if (
          refused.has(name) ||
          features.find((one) => one.name === name)?.dependencies?.some(({ feature }) => refused.has(feature))
        )
          continue
        for (const context of contexts) {
          const at = `${name} for ${JSON.stringify(context)}: ${JSON.stringify(features.find((one) => one.name === name))}`
          expect(after.isEnabled(name, context), at).toBe(before.isEnabled(name, context))
          expect(after.getVariant(name, context), at).toEqual(before.getVariant(name, context))
        }
      }
    }),
    { numRuns },
  )
})

test('flags that were made here answer Unleash’s clients as a node answers texts', () => {
  let compared = 0
  fc.assert(
    fc.property(documents, fc.array(context, { minLength: 1, maxLength: 4 }), ({ flags, segments }, contexts) => {
      const ruleset = rulesetOf(flags, segments)
      const { features } = exported(ruleset)
      const client = createUnleashClient({ features })
      for (const given of contexts) {
        const texts = Object.entries(given).flatMap(([name, value]) =>
          typeof value === 'string' ? [[name, value]] : [],
        )
        const { targetingKey: userId, ...properties } = Object.fromEntries(texts) as Record<string, string>
        for (const { name, dependencies } of features) {
          // The export omits a parent without an equivalent in Unleash, which turns its child off.
          if (dependencies?.some(({ feature }) => !features.some((one) => one.name === feature))) continue
          const evaluation = ruleset.find('default', 'default', name)!.evaluate(Object.fromEntries(texts), Date.now())
          const at = `${name} ${JSON.stringify(ruleset.flag('default', name))} for ${JSON.stringify(texts)}`
          expect(client.isEnabled(name, { userId, properties }), at).toBe(resultOfEvaluation(evaluation).enabled)
          compared++
        }
      }
    }),
    { numRuns },
  )
  expect(compared).toBeGreaterThan(numRuns / 10)
})

test.each(['flagd', 'goff'])(
  'a %s rollout of one variation cannot be exported if Unleash would treat subjects without an id differently',
  (algorithm) => {
    const fallthrough = { rollout: { algorithm, weights: [{ variation: 'on', weight: 10_000 }] } }
    const variations = { on: true, off: false }
    const flag = { key: 'f', variations, enabled: true, fallthrough }
    expect(exported(rulesetOf([flag], [])).refused.has('f')).toBe(true)
  },
)

test('a flag that is off and serves true is enabled in Unleash', () => {
  const flag = { key: 'f', variations: { on: true, off: false }, enabled: false, offVariation: 'on' }
  expect(createUnleashClient({ features: exported(rulesetOf([flag], [])).features }).isEnabled('f', {})).toBe(true)
})

test.each(['unleash', 'flags'])(
  'a %s rollout at 100% is off for contexts without an ID in Unleash too',
  (algorithm) => {
    const weights = [
      { variation: 'on', weight: 10_000 },
      { variation: 'off', weight: 0 },
    ]
    const fallthrough = { rollout: { algorithm, bucketBy: 'targetingKey', weights } }
    const flag = { key: 'f', variations: { on: true, off: false }, enabled: true, fallthrough }
    const client = createUnleashClient({ features: exported(rulesetOf([flag], [])).features })
    expect([client.isEnabled('f', { userId: 'ann' }), client.isEnabled('f', {})]).toEqual([true, false])
  },
)

test.each([
  ['serves something while it is off', { offVariation: 'on' }, 'on'],
  ['may serve nothing', {}, 'off'],
])('a flag has no form there whose parent %s', (_why, served, wanted) => {
  const parent = { key: 'parent', variations: { on: true, off: false }, enabled: false, ...served }
  const prerequisites = [{ flag: 'parent', variations: [wanted] }]
  const child = {
    key: 'child',
    variations: { on: true },
    enabled: true,
    fallthrough: { variation: 'on' },
    prerequisites,
  }
  const { refused } = exported(rulesetOf([parent, child], []))
  expect([...refused.keys()]).toEqual(['child'])
})

test('segments that name each other by the hundred, or in a circle, have no form there', () => {
  const names = (next: string) => ({ all: Array.from({ length: 900 }, () => ({ segment: next })) })
  const chain = ['a', 'b', 'c', 'd'].map((key, i) => ({ key, if: names(['b', 'c', 'd', 'e'][i] as string) }))
  const segments = [...chain, { key: 'e', included: ['me'] }, { key: 'self', if: { segment: 'self' } }]
  const flags = ['a', 'self'].map((key) => ({
    key,
    variations: { on: true },
    enabled: true,
    rules: [{ if: { segment: key }, serve: { variation: 'on' } }],
  }))
  const { refused } = exported(rulesetOf(flags, segments))
  expect(refused.get('a')).toBe('it would need more than 1000 constraints')
  expect(refused.get('self')).toBe('the segment "self" refers to itself')
})

test('features pass the client specification after an import and an export', () => {
  const failures: string[] = []
  for (const { name, state, tests = [], variantTests = [] } of specifications) {
    const { features, refused } = exported(importUnleash(state))
    for (const [key, why] of refused) failures.push(`${name}: ${key}: ${why}`)
    const client = createUnleashClient({ features })
    for (const { toggleName, context, expectedResult } of tests)
      if (!refused.has(toggleName) && client.isEnabled(toggleName, context) !== expectedResult)
        failures.push(`${name}: ${toggleName} ${JSON.stringify(context)}`)
    for (const { toggleName, context, expectedResult } of variantTests)
      if (!refused.has(toggleName)) expect(client.getVariant(toggleName, context)).toEqual(expectedResult)
  }
  expect(failures).toEqual([])
})

test('what decides no response comes back as it was, and so does a share that gets a variant', () => {
  const feature = {
    name: 'f',
    description: 'The one-page checkout',
    type: 'experiment',
    project: 'shop',
    stale: true,
    impressionData: true,
    enabled: true,
    strategies: [
      {
        name: 'flexibleRollout',
        parameters: { groupId: 'f', rollout: '82', stickiness: 'default' },
        constraints: [],
        variants: [{ name: 'blue', weight: 1_000, stickiness: 'default', payload: { type: 'string', value: 'b' } }],
      },
    ],
    variants: [],
  }
  expect(exported(importUnleash({ features: [feature] })).features).toEqual([feature])
})

test.each([
  ['gt', [false, false, true]],
  ['gte', [false, true, true]],
  ['lt', [true, false, false]],
  ['lte', [true, true, false]],
])('clients of Unleash compare numbers by %s', (op, expected) => {
  const rules = [{ if: { attribute: 'age', op, values: [18] }, serve: { variation: 'on' } }]
  const flag = { key: 'f', enabled: true, rules, fallthrough: { variation: 'off' } }
  const client = createUnleashClient({ features: exported(rulesetOf([flag], [])).features })
  expect(['17', '18', '19'].map((age) => client.isEnabled('f', { properties: { age } }))).toEqual(expected)
})

test('a version that Unleash cannot read does not slip past a rule that excludes it', () => {
  const rules = [{ if: { attribute: 'app', op: 'semverLt', values: ['2.0.0'] }, serve: { variation: 'off' } }]
  const client = createUnleashClient(exported(rulesetOf([{ key: 'f', enabled: true, rules }], [])))
  const isEnabled = (app: string) => client.isEnabled('f', { properties: { app } })
  expect(['1.9', 'v1.9.0', '1.9.0', '2.0.0', '2.0.1'].filter(isEnabled)).toEqual(['2.0.0', '2.0.1'])
  expect(client.isEnabled('f', {})).toBe(true)
})
