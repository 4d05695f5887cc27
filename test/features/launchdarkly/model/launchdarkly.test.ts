import { expect, test } from 'vitest'
import type { FlagsError } from '../../../../src/base/errors.ts'
import { detectFormat } from '../../../../src/formats/detect-format.ts'
import { rulesetOf } from '../../../evaluation/testbed.ts'
import { vendorToDocument } from '../../../support/vendor-to-document.ts'

const clause = { contextKind: 'user', attribute: 'plan', op: 'in', values: ['pro'], negate: false }
const inBeta = { attribute: '', op: 'segmentMatch', values: ['beta'], negate: false }
const settings = {
  on: true,
  salt: 'c0ffee',
  offVariation: 1,
  prerequisites: [],
  targets: [{ variation: 0, values: ['ann', 'bob'] }],
  contextTargets: [],
  rules: [{ id: 'r1', clauses: [clause], variation: 0 }],
  fallthrough: {
    rollout: {
      contextKind: 'user',
      variations: [
        { variation: 0, weight: 33_333 },
        { variation: 1, weight: 66_667 },
      ],
    },
  },
}
const flag = (more: object = {}) => ({ key: 'shop', version: 3, variations: [true, false], ...settings, ...more })
const beta = (more: object = {}) => ({
  key: 'beta',
  version: 1,
  salt: 's',
  included: ['ann'],
  excluded: [],
  rules: [],
  ...more,
})

const imported = (body: object, skipInvalid = false) => {
  const { document, skipped } = vendorToDocument('launchdarkly', body, 'default', { skipInvalid })
  return { ...document, skipped } as { flags: Record<string, unknown>[]; segments: object[]; skipped: object[] }
}

test('a flag keeps its targets, rules and percentages, with the names of its values', () => {
  expect(imported({ flags: { shop: flag() }, segments: {} }).flags).toEqual([
    {
      key: 'shop',
      namespace: 'default',
      type: 'boolean',
      variations: { on: true, off: false },
      enabled: true,
      offVariation: 'off',
      overrides: { targetingKey: { ann: 'on', bob: 'on' } },
      rules: [{ id: 'r1', if: { attribute: 'plan', op: 'in', values: ['pro'] }, serve: { variation: 'on' } }],
      fallthrough: {
        rollout: {
          algorithm: 'launchdarkly',
          salt: 'shop.c0ffee',
          weights: [
            { variation: 'on', weight: 3_333.3 },
            { variation: 'off', weight: 6_666.7 },
          ],
        },
      },
    },
  ])
})

const twoEnvironments = {
  environments: {
    production: {
      flags: { shop: flag({ on: false, rules: [{ id: 'r2', clauses: [inBeta], variation: 0 }] }) },
      segments: { beta: beta(), staff: beta({ key: 'staff' }) },
    },
    staging: {
      flags: { shop: flag({ targets: [], rules: [] }) },
      segments: { beta: beta({ included: ['bob'] }), staff: beta({ key: 'staff', salt: 'other' }) },
    },
  },
  descriptions: {
    shop: {
      name: 'New shop',
      description: 'The shop of 2026',
      tags: ['web'],
      temporary: true,
      _maintainer: { email: 'ann@example.org' },
      variations: [{ value: true, name: 'Shown' }, { value: false }],
    },
  },
}

test('a project has all environments, of which the first is also the top level, and nothing is inherited', () => {
  const { flags, segments } = imported(twoEnvironments)
  const [shop] = flags
  expect(shop).toMatchObject({
    name: 'New shop',
    description: 'The shop of 2026',
    tags: ['web'],
    owner: 'ann@example.org',
    lifecycle: 'temporary',
    variations: { Shown: true, off: false },
    enabled: false,
    rules: [{ if: { segment: 'beta.production' } }],
    environments: {
      production: { enabled: false, rules: [{ if: { segment: 'beta.production' } }] },
      staging: { enabled: true, rules: [], overrides: {} },
    },
  })
  expect(segments).toEqual([
    { key: 'beta.production', namespace: 'default', included: ['ann'] },
    { key: 'beta.staging', namespace: 'default', included: ['bob'] },
    { key: 'staff', namespace: 'default', included: ['ann'] },
  ])
})

const rest = (more: object = {}) => ({
  items: [
    {
      key: 'shop',
      name: 'New shop',
      variations: [{ value: 'a' }, { value: '7' }, { value: 'a' }],
      environments: { production: settings, default: { ...settings, on: false } },
      ...more,
    },
  ],
})

test('a flag without client-side availability is for servers, and no flag of a page can need it', () => {
  const server = { clientSideAvailability: { usingEnvironmentId: false, usingMobileKey: false } }
  const page = { clientSideAvailability: { usingEnvironmentId: false, usingMobileKey: true } }
  const needing = { key: 'needing', prerequisites: [{ key: 'shop', variation: 0 }] }
  const flags = { shop: flag(server), needing: flag({ ...server, ...needing }), page: flag({ ...page, key: 'page' }) }
  expect(imported({ flags }).flags.map(({ availableTo }) => availableTo)).toEqual([['server'], ['server'], undefined])
  expect(imported({ flags: { ...flags, needing: flag({ ...page, ...needing }) } }, true).skipped).toEqual([
    { path: 'flags.needing', message: expect.stringContaining('but not its prerequisite "shop"') },
  ])
})

test('the REST API gives all environments, of which `default` is the top level', () => {
  const [shop] = imported(rest()).flags
  expect(shop).toMatchObject({
    type: 'string',
    variations: { a: 'a', 'variation-2': '7', 'a-2': 'a' },
    enabled: false,
    environments: { production: { enabled: true } },
  })
  expect(Object.keys((shop?.environments ?? {}) as object)).toEqual(['production'])
})

test('an archived flag returns the default of its caller, as in LaunchDarkly', () => {
  const { flags } = imported(rest({ archived: true }))
  expect(flags[0]).toMatchObject({ tags: ['archived'], environments: { production: { enabled: false } } })
  for (const environment of ['default', 'production'])
    expect(rulesetOf(flags).find('default', environment, 'shop')?.evaluate({ targetingKey: 'ann' }, 0)).toMatchObject({
      value: undefined,
      reason: 'DISABLED',
    })
})

const many = Array.from({ length: 6_000 }, (_, i) => `user-${i}@example.org`)

test('thousands of targets move to segments, and keep their variation', () => {
  const targets = [{ variation: 1, values: many }]
  const { flags, segments } = imported({ flags: { shop: flag({ targets, rules: [] }) } })
  const shop = rulesetOf(flags, segments).find('default', 'default', 'shop')
  expect(segments.length).toBe(1)
  expect(shop?.evaluate({ targetingKey: many[5_999] ?? '' }, 0)).toMatchObject({
    value: false,
    reason: 'TARGETING_MATCH',
  })
})

test('targets of many environments move to segments if they are too many together', () => {
  const names = Array.from({ length: 24 }, (_, index) => `stage-${index}`)
  const targetsOf = (name: string) => many.slice(0, 90).map((id) => `${name}-${id}`)
  const settingsOf = (name: string) => flag({ targets: [{ variation: 1, values: targetsOf(name) }], rules: [] })
  const environments = Object.fromEntries(names.map((name) => [name, { flags: { shop: settingsOf(name) } }]))
  const { flags, segments } = imported({ environments, descriptions: {} })
  expect(segments.length).toBe(names.length)
  for (const name of names) {
    const shop = rulesetOf(flags, segments).find('default', name, 'shop')
    const isTarget = (id = '') => shop?.evaluate({ targetingKey: id }, 0).reason === 'TARGETING_MATCH'
    expect(targetsOf(name).every(isTarget)).toBe(true)
    expect(targetsOf('other').some(isTarget)).toBe(false)
  }
})

test('an issue that all environments share is listed once', () => {
  const rules = [{ clauses: [{ ...clause, op: 'matches', values: ['a(?=b)'] }], variation: 0 }]
  const environment = { flags: { shop: flag({ rules }) } }
  const body = { environments: { production: environment, 'eu.staging': environment }, descriptions: {} }
  expect(imported(body, true).skipped).toEqual([{ path: 'flags.shop', message: expect.stringContaining('RE2') }])
})

const faulty = { other: flag({ key: 'other' }) }

test.each<[what: string, body: object, path: string, message: string]>([
  [
    'an unknown operator',
    { flags: { shop: flag({ rules: [{ clauses: [{ ...clause, op: 'near' }], variation: 0 }] }), ...faulty } },
    'flags.shop.rules[0].clauses[0].op',
    '"near" is not a known operator',
  ],
  [
    'a migration flag',
    { flags: { shop: flag({ migration: { checkRatio: 1 } }), ...faulty } },
    'flags.shop',
    'is a migration flag',
  ],
  ['a holdout', rest({ purpose: 'holdout' }), 'items.shop', 'is a holdout flag'],
  [
    'a missing variation',
    { flags: { shop: flag({ offVariation: 7 }), ...faulty } },
    'flags.shop.offVariation',
    'refers to the variation 7',
  ],
  [
    'a missing prerequisite',
    { flags: { shop: flag({ prerequisites: [{ key: 'gone', variation: 0 }] }), ...faulty } },
    'flags.shop.prerequisites[0]',
    'requires the variation 0 of "gone"',
  ],
  [
    'a rollout without variations',
    { flags: { shop: flag({ fallthrough: { rollout: {} } }), ...faulty } },
    'flags.shop.fallthrough',
    'has neither',
  ],
  [
    'a hidden attribute',
    {
      flags: { shop: flag({ rules: [{ clauses: [{ ...clause, attribute: '/_meta/x' }], variation: 0 }] }), ...faulty },
    },
    'flags.shop.rules[0].clauses[0].attribute',
    'no equivalent',
  ],
  [
    'a lookahead',
    {
      flags: {
        shop: flag({ rules: [{ clauses: [{ ...clause, op: 'matches', values: ['a(?=b)'] }], variation: 0 }] }),
        ...faulty,
      },
    },
    'flags.shop',
    'RE2',
  ],
  ['a big segment', { flags: {}, segments: { beta: beta({ unbounded: true }) } }, 'segments.beta', 'is a big segment'],
  [
    'an off variation in one environment only',
    rest({ environments: { default: settings, production: { ...settings, offVariation: null } } }),
    'items.shop',
    'no off variation in production',
  ],
  [
    'a flag that one environment lacks',
    { ...twoEnvironments, environments: { ...twoEnvironments.environments, empty: { flags: {} } } },
    'flags.shop',
    'is missing in empty',
  ],
])('%s is rejected by name, or left out', (_what, body, path, message) => {
  const issuesOf = () => {
    try {
      imported(body)
    } catch (error) {
      return (error as FlagsError).faults
    }
    return []
  }
  const [issue] = issuesOf()
  expect(issue?.path).toBe(path)
  expect(issue?.message).toContain(message)
  const left = imported(body, true)
  expect(left.skipped.length).toBeGreaterThan(0)
  expect(left.flags.map(({ key }) => key)).not.toContain('shop')
  expect(left.flags.length).toBe('flags' in body && 'other' in (body.flags as object) ? 1 : 0)
})

test.each([
  ['summary=0', { items: [{ key: 'a', variations: [], environments: { test: { on: true, _summary: {} } } }] }],
  ['/sdk/latest-all', { sourceEnvironmentKey: 'test', flagsState: { a: { value: true, version: 1 } } }],
])('a document without rules is rejected with what to request instead: %s', (advice, body) => {
  expect(detectFormat(body)).toBe('launchdarkly')
  expect(() => imported(body)).toThrow(advice)
  expect(() => imported(body, true)).toThrow(advice)
})

test('documents are recognized by their content', () => {
  expect([{ flags: { shop: flag() } }, rest(), twoEnvironments].map(detectFormat)).toEqual(
    Array(3).fill('launchdarkly'),
  )
  expect(detectFormat({ flags: { gone: { version: 9, deleted: true }, shop: flag() } })).toBe('launchdarkly')
  expect(detectFormat({ flags: { a: { state: 'ENABLED', variants: {} } } })).toBe('flagd')
})

test('an import warns of further pages of the REST API, and of experiments, whose metrics are missing', () => {
  const rollout = { kind: 'experiment', seed: 7, variations: [{ variation: 0, weight: 100_000 }] }
  const item = (key: string, more: object = {}) => ({
    key,
    variations: [{ value: true }, { value: false }],
    environments: { production: { ...settings, ...more } },
  })
  const items = [item('plain'), item('measured', { fallthrough: { rollout } })]
  const warningsOf = (totalCount: number) =>
    vendorToDocument('launchdarkly', { items, totalCount }, 'default').warnings.map(({ code, path }) => [code, path])
  const measured = ['EXPERIMENT_WITHOUT_EVENTS', 'items.measured']
  expect(warningsOf(2)).toEqual([measured])
  expect(warningsOf(41)).toEqual([['DOCUMENT_INCOMPLETE', 'items'], measured])
})
