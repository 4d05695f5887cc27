import { expect, onTestFinished, test } from 'vitest'
import { RemoteFlagsClient } from '../../src/sdk/remote.ts'
import { connect, startTestbed, until } from '../sdk/testbed.ts'

const document = {
  flags: [
    { key: 'checkout-new', enabled: true, prerequisites: [{ flag: 'payments', variations: ['on'] }] },
    { key: 'checkout-old', enabled: true, tags: ['web'] },
    { key: 'payments', enabled: true },
    {
      key: 'search',
      enabled: true,
      tags: ['web', 'app'],
      rules: [{ if: { segment: 'beta' }, serve: { variation: 'off' } }],
    },
  ],
  segments: [{ key: 'beta', if: { segment: 'staff' } }, { key: 'staff', included: ['s'] }, { key: 'other' }],
}

interface Keyed {
  readonly key: string
}
const keysOf = (found: readonly Keyed[]) => found.map(({ key }) => key)

test.each([
  ['keys=search,checkout-old,nope', ['checkout-old', 'search']],
  ['prefix=checkout-', ['checkout-new', 'checkout-old']],
  ['tag=web', ['checkout-old', 'search']],
  ['tag=web&prefix=s', ['search']],
  ['keys=', []],
])('a bulk evaluation and the list of features with %s contain only these flags', async (query, expected) => {
  const { send } = await startTestbed()
  await send('POST', '/import', document)
  const bulk = await send('POST', `/ofrep/v1/evaluate/flags?${query}`, {})
  expect(keysOf((bulk.json as { flags: Keyed[] }).flags)).toEqual(expected)
  expect((await send('GET', `/features?${query}`)).json).toEqual({ features: expected })
  const etag = { 'if-none-match': String(bulk.headers.etag) }
  expect((await send('POST', `/ofrep/v1/evaluate/flags?${query}`, {}, etag)).status).toBe(304)
  expect((await send('POST', '/ofrep/v1/evaluate/flags', {}, etag)).status).toBe(200)
})

test('a ruleset for some flags contains everything that they refer to', async () => {
  const { send } = await startTestbed()
  await send('POST', '/import', document)
  const read = async (query: string) => {
    const { flags, segments } = (await send('GET', `/ruleset?${query}`)).json as Record<string, Keyed[]>
    return [keysOf(flags ?? []), keysOf(segments ?? [])]
  }
  expect(await read('keys=checkout-new')).toEqual([['checkout-new', 'payments'], []])
  expect(await read('tag=app&private=true')).toEqual([['search'], ['beta', 'staff']])
})

test('a client learns that no flag matches its selection, until one does', async () => {
  const { send, url } = await startTestbed()
  await send('POST', '/import', document)
  const selections = [{ prefix: 'checkuot-' }, { keys: ['serach'] }, { tag: 'wbe' }]
  for (const only of selections) {
    const [name] = Object.keys(only)
    const message = `The node warns: no flag matches the ${name} of the request.`
    const { status } = await connect({ urls: [url], only })
    expect(status).toMatchObject({ state: 'ready', error: undefined, warning: { code: 'WARNING', message } })
    const remote = await RemoteFlagsClient.connect({ urls: [url], only, context: {} })
    onTestFinished(() => remote.close())
    expect(remote.status.warning?.message).toBe(message)
  }
  const client = await connect({ urls: [url], only: { keys: ['new', 'newer'] } })
  await send('POST', '/flags', { key: 'new' })
  await until(() => client.keys().length === 1 && client.status.warning === undefined)
})

test('a client with a selection of flags follows the changes of these flags', async () => {
  const { send, url } = await startTestbed()
  await send('POST', '/import', document)
  const client = await connect({ urls: [url], only: { tag: 'app' } })
  expect(client.keys()).toEqual(['search'])
  expect([client.isEnabled('search', { targetingKey: 's' }), client.isEnabled('search')]).toEqual([false, true])

  await send('PATCH', '/flags/checkout-new', { tags: ['app'] })
  await until(() => client.isEnabled('checkout-new'))
  expect(client.keys()).toEqual(['checkout-new', 'payments', 'search'])
  await send('PATCH', '/flags/payments', { enabled: false })
  await until(() => !client.isEnabled('checkout-new'))
  await send('PATCH', '/flags/search', { tags: [] })
  await until(() => !client.keys().includes('search'))
  expect(client.evaluate('search').errorCode).toBe('FLAG_NOT_FOUND')
})

test('a client ignores a saved ruleset with another selection of flags', async () => {
  const { send, url } = await startTestbed()
  await send('POST', '/import', document)
  let saved: string | undefined
  const cache = {
    load: async () => saved,
    save: async (text: string) => {
      saved = text
    },
  }
  const some = await connect({ urls: [url], cache, only: { prefix: 'checkout-' } })
  await some.close()
  const all = await connect({ urls: [url], cache })
  expect([some.keys().length, all.keys().length]).toEqual([3, 4])
})
