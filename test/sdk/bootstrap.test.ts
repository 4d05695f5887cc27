import { expect, test } from 'vitest'
import { FlagsClient } from '../../src/sdk/index.ts'
import { connect } from './testbed.ts'

test('a bootstrap accepts flags as flags-mesh apply does', async () => {
  const client = await connect({
    bootstrap: {
      flags: [
        { key: 'new-checkout', enabled: true },
        { key: 'new-search' },
        { key: 'for-all', rolloutPercentage: 100 },
        { key: 'in-staging', environments: { staging: { enabled: true, rolloutPercentage: 100 } } },
      ],
    },
    environment: 'staging',
  })
  expect(client.keys().map((key) => [key, client.isEnabled(key, { targetingKey: 'ann' })])).toEqual([
    ['for-all', true],
    ['in-staging', true],
    ['new-checkout', true],
    ['new-search', false],
  ])
  expect(client.status.error).toBeUndefined()
})

test.for([
  ['of a snapshot', { format: 1, flags: { a: { value: true } } }, /FlagsSnapshot/],
  ['without a list of flags', [{ key: 'a', enabled: true }], /`flags` must be a list/],
  ['with a misspelled property', { flags: [{ key: 'a', enable: true }] }, /"a" is invalid: enable is not a known/],
  ['without a key', { flags: [{ enabled: true }] }, /`key`/],
  ['with a wrong percentage', { flags: [{ key: 'a', variations: { x: 1 }, rolloutPercentage: 5 }] }, /"a" is invalid/],
])('a bootstrap %s is rejected with the reason', async ([, bootstrap, reason]) => {
  const connecting = FlagsClient.connect({ bootstrap: bootstrap as never })
  await expect(connecting).rejects.toThrow(TypeError)
  await expect(connecting).rejects.toThrow(reason as RegExp)
  await expect(connecting).rejects.toThrow('`bootstrap`')
})

test('a bootstrap accepts a percentage beside variations, in both spellings', async () => {
  const variations = { on: true, off: false }
  const flags = [
    { key: 'a', variations, rolloutPercentage: 100 },
    { key: 'b', variations, rollout_percentage: 100 },
  ]
  const client = await connect({ bootstrap: { flags } })
  expect(flags.map(({ key }) => client.isEnabled(key, { targetingKey: 'ann' }))).toEqual([true, true])
})

test('a client takes the flags and segments of its namespace from an export of several', async () => {
  const variations = { on: true, off: false }
  const inSegment = [{ if: { segment: 'beta' }, serve: { variation: 'on' } }]
  const defined = (namespace: string, variation: string) => [
    { key: 'a', namespace, variations, enabled: true, fallthrough: { variation } },
    { key: 'b', namespace, variations, enabled: true, rules: inSegment, fallthrough: { variation: 'off' } },
  ]
  const flags = [...defined('default', 'on'), ...defined('shop', 'off')]
  const segments = [
    { key: 'beta', namespace: 'default', included: ['ann'] },
    { key: 'beta', namespace: 'shop', included: ['bob'] },
  ]
  const read = async (options: object) => {
    const client = await connect({ bootstrap: { flags, segments }, ...options })
    return ['ann', 'bob'].map((targetingKey) => ['a', 'b'].map((key) => client.isEnabled(key, { targetingKey })))
  }
  const inDefault = [
    [true, true],
    [true, false],
  ]
  expect(await read({})).toEqual(inDefault)
  expect(await read({ namespace: 'default' })).toEqual(inDefault)
  expect(await read({ namespace: 'shop' })).toEqual([
    [false, false],
    [false, true],
  ])
})

const complete = { key: 'a', variations: { on: true, off: false }, fallthrough: { variation: 'on' } }

test.for([
  ['without a value', { flags: [{ ...complete, fallthrough: { variation: 'onn' } }] }, 'The flag "a" is invalid'],
  ['with a text as its switch', { flags: [{ ...complete, enabled: 'false' }] }, 'enabled must be true or false'],
  [
    'without a value, after one with a note',
    {
      flags: [
        { ...complete, jira: 'X-1' },
        { ...complete, key: 'b', fallthrough: { variation: 'onn' } },
      ],
    },
    'The flag "b" is invalid',
  ],
])('the status names what is invalid in a bootstrap with a flag %s', async ([, bootstrap, reason]) => {
  const { status } = await connect({ bootstrap: bootstrap as never })
  expect(status).toMatchObject({ state: 'ready', error: { message: expect.stringContaining(reason as string) } })
})

test.for([
  ['rolloutPercentage', { rolloutPercentage: null }],
  ['rolloutPercentage', { ...complete, rolloutPercentage: Number.NaN }],
  ['rollout_percentage', { rollout_percentage: null }],
  ['environments.qa.rolloutPercentage', { environments: { qa: { enabled: true, rolloutPercentage: '' } } }],
] as const)('a flag with an empty %s is not served, and the other flags are', async ([path, settings]) => {
  const flags = [
    { key: 'a', enabled: true, ...settings },
    { key: 'b', enabled: true },
  ]
  const client = await connect({ bootstrap: { flags } as never, environment: 'qa' })
  expect(['a', 'b'].map((key) => client.isEnabled(key, { targetingKey: 'ann' }))).toEqual([false, true])
  expect(client.status.error?.message).toBe(`The flag "a" is invalid: ${path} must be a number.`)
})

test.for([
  ['with a misspelled property', { flags: [{ ...complete, enabeld: true }] }, 'enabeld is not a known property'],
  [
    'with a misspelled property in an environment',
    { flags: [{ ...complete, environments: { qa: { enabeld: true } } }] },
    'environments.qa.enabeld is not a known property',
  ],
  [
    'with a misspelled segment',
    { flags: [{ ...complete, enabled: true }], segments: [{ key: 'beta', include: ['ann'] }] },
    'In the segment "beta", include is not a known property',
  ],
])('a bootstrap with a flag %s has a warning, and no error', async ([, bootstrap, reason]) => {
  const { status } = await connect({ bootstrap: bootstrap as never })
  expect(status).toMatchObject({
    state: 'ready',
    error: undefined,
    warning: { message: expect.stringContaining(reason as string) },
  })
})

test('rules read a subclass of String', async () => {
  const rules = [{ if: { attribute: 'plan', op: 'in', values: ['pro'] }, serve: { variation: 'off' } }] as const
  const client = await connect({ bootstrap: { flags: [{ key: 'ads', enabled: true, rules }] } })
  expect(client.getVariation('ads', { plan: new (class extends String {})('pro') })).toBe('off')
})
