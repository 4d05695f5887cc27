import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { FlagsClient, type RulesetCache } from '../../src/sdk/index.ts'
import { diskCache } from '../../src/sdk/node.ts'
import { RemoteFlagsClient } from '../../src/sdk/remote.ts'
import { temporaryFolder } from '../cli/temporary-folder.ts'
import { startGuardedTestbed } from '../http/access-keys.ts'
import { isGoodbye, rulesetOf, scriptedNode, streamOf } from './scripted-node.ts'
import { until } from './testbed.ts'

const urls = ['http://node']
const user = { targetingKey: 'user-1' }

afterEach(() => {
  vi.useRealTimers()
})

function memoryCache(): RulesetCache & { text: string | undefined } {
  return {
    text: undefined,
    async load() {
      return this.text
    },
    async save(text) {
      this.text = text
    },
  }
}

/** A network that can be down, and the reports that the node behind it has received. */
function startNetwork(scope = {}) {
  const node = scriptedNode({ ruleset: [rulesetOf('a', 'v', scope)], stream: [streamOf('retry: 1000\n\n')] })
  const network = {
    isDown: true,
    received: [] as { events?: { event: string }[]; counts?: { flag: string }[]; batch?: string }[],
    fetch: (async (url, request) => {
      if (network.isDown) throw new TypeError('fetch failed')
      if (String(url).includes('/ofrep/')) return new Response('{"flags":[],"metadata":{}}')
      if (isGoodbye(request)) return new Response('{}')
      if (request?.method !== 'POST') return node.fetch(url, request)
      network.received.push(JSON.parse(String(request.body)))
      return new Response('{}', { status: 202 })
    }) as typeof fetch,
  }
  return network
}

type Options = Parameters<typeof FlagsClient.connect>[0]
const clients = [
  ['FlagsClient', (options: Options) => FlagsClient.connect(options)],
  ['RemoteFlagsClient', (options: Options) => RemoteFlagsClient.connect({ urls, ...options, context: user } as never)],
] as const

test.each(clients)(
  'events of a %s that ends without a connection arrive after its next start, each once',
  async (_name, start) => {
    const [network, cache] = [startNetwork(), memoryCache()]
    const options = { urls, cache, fetch: network.fetch, timeoutMs: 1 }
    const errors: string[] = []
    for (const event of ['open', 'purchase']) {
      const offline = await start(options)
      offline.track(event, user)
      offline.on('error', ({ code }) => errors.push(code))
      await offline.close()
    }
    expect(errors).not.toContain('DROPPED')
    network.isDown = false
    const online = await start(options)
    await until(() => network.received.length === 2)
    expect(network.received.flatMap(({ events = [] }) => events.map(({ event }) => event))).toEqual([
      'open',
      'purchase',
    ])
    expect(new Set(network.received.map(({ batch }) => batch)).size).toBe(2)
    await online.close()
    await (await start(options)).close()
    expect(network.received).toHaveLength(2)
  },
)

test('events survive an app that ends without closing its client', async () => {
  vi.useFakeTimers()
  const [network, cache] = [startNetwork(), memoryCache()]
  network.isDown = false
  const client = await FlagsClient.connect({ urls, cache, fetch: network.fetch })
  await vi.advanceTimersByTimeAsync(1_000)
  network.isDown = true
  client.evaluate('flag', user)
  client.track('purchase', user)
  await expect(client.flush()).rejects.toMatchObject({ code: 'UNREACHABLE' })
  await vi.advanceTimersByTimeAsync(1_000)
  const saved = { ...memoryCache(), text: cache.text }
  network.isDown = false
  const next = await FlagsClient.connect({ urls, cache: saved, fetch: network.fetch })
  await vi.advanceTimersByTimeAsync(2_000)
  expect(network.received).toMatchObject([{ counts: [{ flag: 'flag' }] }, { events: [{ event: 'purchase' }] }])
  expect(next.status.root).toBe('a')
  await Promise.all([client.close(), next.close()])
})

test('a client that replaces the saved events of another one in the same file emits an error', async () => {
  const file = join(temporaryFolder(), 'flags.json')
  const { fetch } = startNetwork()
  const errors: string[] = []
  const start = async (path: string) => {
    const client = await FlagsClient.connect({ urls, cache: diskCache(path), fetch, timeoutMs: 1 })
    client.on('error', ({ code, message }) => code === 'CACHE' && errors.push(message))
    client.track('purchase', user)
    return client
  }
  const [one, other, alone] = [await start(file), await start(file), await start(`${file}.own`)]
  await Promise.all([one.close(), alone.close()])
  expect(errors).toEqual([])
  await other.close()
  expect(errors).toEqual([
    `Cannot use the cache: ${file} had events of another client, which are lost. Give each client a file of its own.`,
  ])
  errors.length = 0
  await (await start(file)).close()
  expect(errors).toEqual([])
})

test('saving events offline does not make an unverified cache look verified', async () => {
  const [network, cache] = [startNetwork(), memoryCache()]
  cache.text = JSON.stringify({
    format: 1,
    root: 'a',
    namespace: 'default',
    environment: 'default',
    flags: [],
    segments: [],
  })
  for (const event of ['open', 'purchase']) {
    const client = await FlagsClient.connect({ urls, cache, apiKey: 'key', fetch: network.fetch })
    expect(client.status.warning?.message, event).toContain('may belong to another API key')
    client.track(event, user)
    await client.close()
  }
})

test.each([
  [{ environment: 'production' }, ['new', 'old'], []],
  [{ environment: 'staging' }, ['new'], ['DROPPED']],
  [{ environment: 'production', namespace: 'team' }, ['new'], ['DROPPED']],
])('events saved with another API key wait until a node names the scope %o', async (scope, delivered, codes) => {
  const [before, after, cache] = [startNetwork({ environment: 'production' }), startNetwork(scope), memoryCache()]
  before.isDown = false
  await (await FlagsClient.connect({ urls, cache, apiKey: 'old', fetch: before.fetch })).close()
  for (const apiKey of ['old', 'new']) {
    const offline = await FlagsClient.connect({ urls, cache, apiKey, fetch: after.fetch, timeoutMs: 1 })
    offline.track(apiKey, user)
    await offline.close()
  }
  after.isDown = false
  const online = await FlagsClient.connect({ urls, cache, apiKey: 'new', fetch: after.fetch })
  const errors: string[] = []
  online.on('error', ({ code }) => errors.push(code))
  await online.close()
  expect(after.received.flatMap(({ events = [] }) => events.map(({ event }) => event))).toEqual(delivered)
  expect(errors).toEqual(codes)
  expect(cache.text).not.toContain('events')
})

test.each(clients)('a %s delivers its saved events only if the next key has the same scope', async (_name, start) => {
  const bed = await startGuardedTestbed()
  const [cache, sent] = [memoryCache(), vi.fn(fetch)]
  const optionsFor = async (name: string, environment: string) => ({
    urls: [bed.url],
    apiKey: await bed.makeKey({ name, role: 'evaluate', environments: [environment] }),
  })
  const old = { ...(await optionsFor('old', 'production')), cache }
  await (await start(old)).close()
  const offline = await start({ ...old, fetch: startNetwork().fetch })
  offline.track('purchase', user)
  await offline.close()
  for (const environment of ['staging', 'production']) {
    await (await start({ ...(await optionsFor(environment, environment)), cache: { ...cache }, fetch: sent })).close()
    expect(JSON.stringify(sent.mock.calls).includes('purchase')).toBe(environment === 'production')
  }
})

test('a bigint event value is sent as a number', async () => {
  const network = Object.assign(startNetwork(), { isDown: false })
  const client = await FlagsClient.connect({ urls, fetch: network.fetch })
  client.track('purchase', user, 5n as never)
  await client.close()
  expect(network.received).toMatchObject([{ events: [{ value: 5 }] }])
})
