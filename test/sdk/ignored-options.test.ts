import { expect, onTestFinished, test, vi } from 'vitest'
import { FlagsClient } from '../../src/sdk/index.ts'
import { RemoteFlagsClient } from '../../src/sdk/remote.ts'

const result = { format: 1, takenAt: '2026-12-24T12:00:00Z', namespace: 'default', environment: 'default', flags: {} }
const urls = ['http://node']
const fetch = async () => new Response('{}', { status: 503 })

/** Connects a client as a program in JavaScript, and returns what it prints. */
async function printed(connect: () => Promise<{ close(): Promise<void> }>): Promise<unknown[]> {
  const warn = vi.spyOn(console, 'warn').mockReturnValue()
  onTestFinished(() => warn.mockRestore())
  const client = await connect()
  await client.close()
  return warn.mock.calls.flat()
}

test.for([
  ['a misspelled option', { enviroment: 'qa' }, 'enviroment'],
  ['a misspelled selection', { only: { tags: 'shop' } }, 'only.tags'],
  ['several', { enviroment: 'qa', apikey: 'x' }, 'enviroment, apikey'],
])('a client names %s, which it ignores', async ([, options, names]) => {
  const connect = () => FlagsClient.connect({ bootstrap: { flags: [] }, ...(options as object) })
  expect(await printed(connect)).toEqual([`The flags client ignores unknown options: ${names}.`])
})

test('a client whose flags a node evaluates names the options that it lacks', async () => {
  const options = { urls, fetch, context: {}, bootstrap: result, overrides: { a: 'on' }, private: true }
  expect(await printed(() => RemoteFlagsClient.connect(options))).toEqual([
    'The flags client ignores unknown options: overrides, private.',
  ])
})

test('a client prints nothing about valid options, or in production', async () => {
  const only = { keys: ['a'], prefix: 'b', tag: 'c' }
  const options = { bootstrap: { flags: [] }, only, cache: undefined, context: undefined }
  expect(await printed(() => FlagsClient.connect({ ...options, overrides: {}, reportMs: 0 }))).toEqual([])
  vi.stubEnv('NODE_ENV', 'production')
  onTestFinished(() => void vi.unstubAllEnvs())
  expect(await printed(() => FlagsClient.connect({ ...options, enviroment: 'qa' } as never))).toEqual([])
})

test('a client names each call without the intended effect once', async () => {
  const text = {
    type: 'string' as const,
    variations: { none: 'off' },
    fallthrough: { variation: 'none' },
    enabled: true,
  }
  const flags = [
    { key: 'a', enabled: true },
    { key: 'b', ...text },
    { key: 'd', rolloutPercentage: 50 },
  ]
  const connect = async () => {
    const client = await FlagsClient.connect({ bootstrap: { flags } })
    for (const context of [{ targetingKey: '7', userId: '7' }, { plan: 'pro' }, { userId: '7' }, { userId: '8' }]) {
      expect(client.isEnabled('a', context)).toBe(true)
      expect(client.isEnabled('b', context)).toBe(true)
      expect(client.getValue('a', context, false)).toBe(true)
      expect(client.getValue('b', context, false as never)).toBe(false)
      expect(client.isEnabled('c', context)).toBe(false)
      // No JSON, so the message would throw.
      expect(client.getValue('a', context, 1n as never)).toBe(1n)
      expect(client.isEnabled('d', { plan: 'pro' })).toBe(false)
    }
    return client
  }
  expect((await printed(connect)).sort()).toEqual([
    'The flags client evaluated without a user: userId is an attribute, and targetingKey is missing.',
    'The flags client has no flag "c".',
    'The percentage of "d" has no effect in a context without targetingKey.',
    'getValue("b") returns the fallback, because the types differ: the value is "off", and the fallback false.',
    'isEnabled("b") is true for the text "off". Use getValue.',
  ])
})

const misread = [
  'Rules cannot read the Promise in the attribute roles. Use an array or a plain object.',
  'Rules cannot read the WeakMap in the attribute device.labels. Use an array or a plain object.',
  'The attribute createdAt looks like seconds, but before and after read milliseconds. Use a Date, or multiply it by 1000.',
]
const unusual = {
  targetingKey: '1750000000',
  roles: Promise.resolve(['admin']),
  device: { labels: new WeakMap(), seenAt: new Date(), empty: {} },
  createdAt: 1_750_000_000,
}

test('a client names objects without JSON, and seconds that a rule reads as milliseconds, also after many calls', async () => {
  const rule = (attribute: string, op: 'after' | 'gt') => ({
    if: { attribute, op, values: [1_700_000_000_000] },
    serve: { variation: 'on' },
  })
  const rules = [rule('createdAt', 'after'), rule('paidAt', 'gt'), rule('seen', 'after')]
  const connect = async () => {
    const client = await FlagsClient.connect({ bootstrap: { flags: [{ key: 'a', enabled: true, rules }] } })
    const circular: Record<string, unknown> = { paidAt: 1_750_000_000, seen: 1_750_000_000_000 }
    circular.self = circular
    client.isEnabled('a', circular)
    for (let calls = 0; calls < 2_000; calls++) client.isEnabled('a', calls < 1_500 ? {} : unusual)
    return client
  }
  expect(await printed(connect)).toEqual(misread)
})

test('a client whose flags a node evaluates names them in the context of its user', async () => {
  const connect = async () => {
    const bootstrap = { ...result, flags: { a: { value: true, variation: 'on', reason: 'STATIC' as const } } }
    const client = await RemoteFlagsClient.connect({ urls, fetch, context: unusual, bootstrap })
    client.isEnabled('a')
    return client
  }
  expect(await printed(connect)).toEqual(misread)
})

test('a client names the overrides without an effect', async () => {
  const bootstrap = { flags: [{ key: 'a' }, { key: 'b' }] }
  const connect = (environment: string) => () =>
    FlagsClient.connect({ bootstrap, environment, overrides: { a: 'on', b: 'onn', c: 'on' } })
  expect(await printed(connect('qa'))).toEqual([
    'The flags client ignores the overrides b:onn, c:on. The environment "qa" has no such flags or variations, or allows no overrides.',
  ])
  expect((await printed(connect('production'))).slice(1)).toEqual([
    expect.stringContaining('overrides a:on, b:onn, c:on. The'),
  ])
})

test('a client whose flags a node evaluates names a call for another user', async () => {
  const connect = async () => {
    const context = { targetingKey: '7' }
    const client = await RemoteFlagsClient.connect({ urls, fetch, context, bootstrap: result })
    for (const asked of [undefined, {}, context, { targetingKey: 7 as never }]) client.evaluate('a', asked)
    void client.setContext({ targetingKey: '8' }).catch(() => undefined)
    for (const targetingKey of ['8', '9', '10']) client.isEnabled('a', { targetingKey })
    return client
  }
  expect(await printed(connect)).toEqual([
    'The flags client has no flag "a".',
    'RemoteFlagsClient ignores the user "9" of a call. Use setContext, or FlagsClient for many users.',
  ])
})
