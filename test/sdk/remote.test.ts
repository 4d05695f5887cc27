import { afterEach, expect, test } from 'vitest'
import { FlagsMeshWebProvider } from '../../src/sdk/openfeature-web.ts'
import { RemoteFlagsClient, type RemoteOptions } from '../../src/sdk/remote.ts'
import { startRealNode } from '../conformance/real-node.ts'
import { livePeer } from '../support/in-memory/node-view.ts'
import { connect, type ListeningTestbed, startTestbed, until } from './testbed.ts'

const context = { targetingKey: 'user-1', country: 'DE' }
const german = { attribute: 'country', op: 'eq', values: ['DE'] }
const flags = [
  {
    key: 'checkout',
    enabled: true,
    rules: [{ id: 'de', if: german, serve: { variation: 'on' } }],
    fallthrough: { variation: 'off' },
  },
  { key: 'limit', type: 'number', variations: { low: 10 }, enabled: true, fallthrough: { variation: 'low' } },
  { key: 'half', enabled: true, rolloutPercentage: 50, metadata: { team: 'shop' } },
  { key: 'off', variations: { x: 1 }, type: 'number', enabled: false },
]

const connected: RemoteFlagsClient[] = []
afterEach(async () => {
  await Promise.all(connected.splice(0).map((client) => client.close()))
})

async function connectRemote(options: Partial<RemoteOptions>): Promise<RemoteFlagsClient> {
  const client = await RemoteFlagsClient.connect({ context, ...options })
  connected.push(client)
  return client
}

async function startNode(): Promise<ListeningTestbed> {
  const bed = await startTestbed()
  await bed.send('POST', '/import', { flags })
  return bed
}

test('a remote client answers as a local one does for its user, without the rules', async () => {
  const { url } = await startNode()
  let received = ''
  const recording: typeof fetch = async (...asked) => {
    const response = await fetch(...asked)
    if (!String(asked[0]).includes('/stream')) received += await response.clone().text()
    return response
  }
  const [remote, local] = [await connectRemote({ urls: [url], fetch: recording }), await connect({ urls: [url] })]
  expect(remote.keys()).toEqual(['checkout', 'half', 'limit', 'off'])
  for (const key of [...remote.keys(), 'nope']) {
    expect(remote.evaluate(key)).toEqual(local.evaluate(key, context))
    expect(remote.getMetadata(key)).toEqual(local.getMetadata(key))
  }
  expect(remote.getValue('off', {}, 7)).toBe(7)
  expect(remote.status).toMatchObject({ state: 'ready', node: url, root: local.status.root })
  expect(received).toContain('checkout')
  expect(received).not.toContain('country')
})

test('a Date in the context matches the same rules in the process and at a node', async () => {
  const { url, send } = await startTestbed()
  const rules = ['after', 'startsWith'].map((op) => ({
    id: op,
    if: { attribute: op, op, values: ['2025-01-01'] },
    serve: { variation: 'on' },
  }))
  await send('POST', '/flags', { key: 'recent', enabled: true, rules, fallthrough: { variation: 'off' } })
  const local = await connect({ urls: [url] })
  for (const [attribute, date, isMatch] of [
    ['after', '2026-01-01', true],
    ['after', '2024-01-01', false],
    ['after', 'no date', false],
    ['startsWith', '2025-01-01', true],
  ] as const) {
    for (const value of [new Date(date), [new Date(date)]]) {
      const asked = { targetingKey: 'user-1', [attribute]: value }
      expect(local.isEnabled('recent', asked)).toBe(isMatch)
      expect((await connectRemote({ urls: [url], context: asked })).isEnabled('recent')).toBe(isMatch)
    }
  }
})

test('both clients return the fallback for the value null, as a node does, and null without one', async () => {
  const { url, send } = await startTestbed()
  const flag = { type: 'json', variations: { none: null }, enabled: true, fallthrough: { variation: 'none' } }
  await send('PUT', '/flags/layout', flag)
  for (const client of [await connect({ urls: [url] }), await connectRemote({ urls: [url] })]) {
    expect(client.getValue('layout', context, { columns: 2 })).toEqual({ columns: 2 })
    expect(client.getValue('layout', context)).toBeNull()
    expect(client.evaluate('layout', context)).toEqual({ value: null, variation: 'none', reason: 'STATIC' })
  }
})

test('ids as numbers, bigints and objects with toJSON match the same rules in the process and at a node', async () => {
  const { url, send } = await startTestbed()
  const onIf = (attribute: string, op: string) => ({
    enabled: true,
    rules: [{ if: { attribute, op, values: ['5'] }, serve: { variation: 'on' } }],
    fallthrough: { variation: 'off' },
  })
  const weights = [
    { variation: 'off', weight: 1 },
    { variation: 'on', weight: 9_999 },
  ]
  const documents = [
    { key: 'user', ...onIf('targetingKey', 'in') },
    { key: 'groups', ...onIf('groups', 'arrayContainsAny') },
    { key: 'company', ...onIf('company', 'arrayContainsAll') },
    { key: 'split', enabled: true, fallthrough: { rollout: { bucketBy: 'company', weights } } },
  ]
  await send('POST', '/import', { flags: documents })
  const local = await connect({ urls: [url] })
  const objectId = { toJSON: () => '5' }
  for (const [targetingKey, id] of [
    [5, 5n],
    [objectId, objectId],
  ]) {
    const asked = { targetingKey: targetingKey as never, groups: [id], company: id }
    const remote = await connectRemote({ urls: [url], context: asked })
    expect(remote.keys().map((key) => remote.isEnabled(key))).toEqual([true, true, true, true])
    for (const key of remote.keys()) expect(local.evaluate(key, asked), key).toEqual(remote.evaluate(key))
  }
})

test('the OpenFeature provider passes a Set as a list and a Map as an object', async () => {
  const { url, send } = await startTestbed()
  const all = ['roles', 'device.os'].map((attribute) => ({ attribute, op: 'in', values: ['a'] }))
  const rules = [{ if: { all }, serve: { variation: 'on' } }]
  await send('POST', '/flags', { key: 'both', enabled: true, rules, fallthrough: { variation: 'off' } })
  const provider = new FlagsMeshWebProvider(await connectRemote({ urls: [url] }))
  await provider.initialize({ roles: new Set(['a']), device: new Map([['os', 'a']]) } as never)
  expect(provider.resolveBooleanEvaluation('both', false, {}).value).toBe(true)
  await provider.onClose()
})

test('a Set and a Map match the same rules in the process and at a node', async () => {
  const { url, send } = await startTestbed()
  const all = ['roles', 'team.role'].map((attribute) => ({ attribute, op: 'in', values: ['admin'] }))
  const rules = [{ if: { all }, serve: { variation: 'on' } }]
  await send('PUT', '/flags/menu', { enabled: true, rules, fallthrough: { variation: 'off' } })
  const admin = { roles: new Set(['admin']), team: new Map([['role', 'admin']]) }
  const clients = [await connect({ urls: [url] }), await connectRemote({ urls: [url], context: admin })]
  expect(clients.map((client) => client.isEnabled('menu', admin))).toEqual([true, true])
})

test('a remote client with a bigint in its context follows changes', async () => {
  const { url, send } = await startNode()
  const client = await connectRemote({ urls: [url], context: { ...context, account: 9_007_199_254_740_993n } })
  expect(client.status).toMatchObject({ state: 'ready', error: undefined })
  await send('PATCH', '/flags/checkout', { enabled: false })
  await until(() => !client.isEnabled('checkout'))
})

test('without a targeting key, a rollout returns the default of the caller', async () => {
  const { url } = await startNode()
  const client = await connectRemote({ urls: [url], context: {} })
  expect(client.evaluate('half')).toMatchObject({ value: undefined, errorCode: 'TARGETING_KEY_MISSING' })
  expect(client.getValue('half', {}, true)).toBe(true)
  expect(client.getValue('limit', {}, 5)).toBe(10)
})

test('a remote client receives changes, and names the flags whose answers changed', async () => {
  const { url, send } = await startNode()
  const client = await connectRemote({ urls: [url] })
  const changes: (readonly string[])[] = []
  client.on('change', (keys) => changes.push(keys))
  await send('PATCH', '/flags/checkout', { enabled: false })
  await until(() => !client.isEnabled('checkout'))
  await send('DELETE', '/flags/limit')
  await until(() => client.evaluate('limit').errorCode === 'FLAG_NOT_FOUND')
  expect(changes).toEqual([['checkout'], ['limit']])
})

test('a remote client receives scheduled changes when they take effect', async () => {
  const { url, call } = await startRealNode()
  const at = new Date(Date.now() + 1_000).toISOString()
  await call('POST', '/flags', { key: 'sale', enabled: false, switchSchedule: [{ at, enabled: true }] })
  const client = await connectRemote({ urls: [url] })
  await until(() => client.isEnabled('sale'))
})

test('a remote client can load some flags only', async () => {
  const { url } = await startNode()
  const client = await connectRemote({ urls: [url], only: { keys: ['limit', 'off'] } })
  expect(client.keys()).toEqual(['limit', 'off'])
})

test('a remote client continues at another node when its node stops', async () => {
  // A new API, because an older one can remember that it was alone.
  const [first, second] = [await startTestbed({}, {}), await startTestbed()]
  await first.send('POST', '/import', { flags })
  first.node.members.push(livePeer({ url: second.url }))
  await second.send('PUT', '/flags/here', { enabled: true })
  const client = await connectRemote({ urls: [first.url] })
  // The stream names the other nodes, and a change must not make the client forget them.
  await first.send('PATCH', '/flags/checkout', { enabled: false })
  await until(() => !client.isEnabled('checkout'))
  await first.app.close()
  await until(() => client.isEnabled('here'))
  expect(client.status).toMatchObject({ state: 'ready', node: second.url })
})

test('a remote client changes its user, and ignores late results for the former one', async () => {
  const { url } = await startNode()
  const held: (() => void)[] = []
  /** Delays the results for French users until the test releases them. */
  const holding: typeof fetch = async (...asked) => {
    const response = await fetch(...asked)
    if (String(asked[0]).includes('/ofrep') && String(asked[1]?.body).includes('FR'))
      await new Promise<void>((resolve) => held.push(resolve))
    return response
  }
  const client = await connectRemote({ urls: [url], fetch: holding })
  expect(client.isEnabled('checkout')).toBe(true)
  const french = client.setContext({ targetingKey: 'user-1', country: 'FR' })
  await until(() => held.length === 1)
  await client.setContext({ targetingKey: 'user-2', country: 'DE' })
  held[0]?.()
  await french
  expect(client.isEnabled('checkout')).toBe(true)
  const again = client.setContext({ targetingKey: 'user-2', country: 'FR' })
  await until(() => held.length === 2)
  held[1]?.()
  await again
  expect(client.isEnabled('checkout')).toBe(false)
})

test('a remote client reports the events of its user, and the node records the variations', async () => {
  // A new API, because the streams of earlier tests can still be closing.
  const { url, send } = await startTestbed({}, {})
  const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }
  await send('POST', '/flags', { key: 'compared', rolloutPercentage: 50, experiment })
  const client = await connectRemote({ urls: [url] })
  client.isEnabled('compared')
  client.track('purchase')
  await client.flush()
  const { json } = await send('GET', '/flags/compared/experiment')
  const { subjects, events } = json as { subjects: number; events: { variations: { outcomes: number }[] }[] }
  expect(subjects).toBe(1)
  expect(events[0]!.variations.reduce((sum, { outcomes }) => sum + outcomes, 0)).toBe(1)
})

test('the node stops evaluating for the former user of a remote client', async () => {
  const { url } = await startNode()
  const streams: RequestInit[] = []
  const noting: typeof fetch = (address, request = {}) => {
    if (String(address).includes('/stream/results')) streams.push(request)
    return fetch(address, request)
  }
  const client = await connectRemote({ urls: [url], fetch: noting })
  await until(() => streams.length === 1)
  await client.setContext({ targetingKey: 'user-2' })
  const open = () => streams.filter(({ signal }) => !signal?.aborted).map(({ body }) => body)
  await expect.poll(open).toEqual(['{"context":{"targetingKey":"user-2"}}'])
})

test('a login page instead of the results is an error, and the fallbacks apply', async () => {
  const fetching = async () => new Response('<title>Login</title>')
  const client = await connectRemote({ urls: ['http://node'], fetch: fetching, timeoutMs: 50 })
  await until(() => client.status.error)
  expect(client.status).toMatchObject({ state: 'starting', error: { code: 'MALFORMED' } })
  expect(client.getValue('limit', {}, 5)).toBe(5)
})

test('a remote client reports why a node rejects its context', async () => {
  const { url } = await startTestbed()
  const client = await connectRemote({ urls: [url], context: [] as never, timeoutMs: 50 })
  await until(() => client.status.error)
  expect(client.status.error?.message).toContain('The body must be {"context": {…}}.')
})

/** Responds only after `answer()`. */
function withheldFetch() {
  const { promise, resolve } = Promise.withResolvers<void>()
  const waiting: typeof fetch = async (...asked) => {
    await promise
    return fetch(...asked)
  }
  return { fetch: waiting, answer: resolve }
}

test('a page starts with the values that its server has rendered, and follows changes', async () => {
  const { url, send } = await startNode()
  const snapshot = (await connect({ urls: [url] })).snapshot(context)
  const { fetch, answer } = withheldFetch()
  const client = await connectRemote({ urls: [url], fetch, bootstrap: JSON.parse(JSON.stringify(snapshot)) })
  const changes: (readonly string[])[] = []
  client.on('change', (keys) => changes.push(keys))
  expect(client.status.node).toBeUndefined()
  expect([client.isEnabled('checkout'), client.getValue('limit'), client.getVariation('half')]).toEqual([
    true,
    10,
    snapshot.flags.half?.variation,
  ])
  await send('PATCH', '/flags/limit', { variations: { low: 20 } })
  answer()
  await until(() => client.getValue('limit') === 20)
  expect(changes).toEqual([['limit']])
  await expect(connectRemote({ urls: [url], bootstrap: {} as never })).rejects.toThrow('not a snapshot')
})

test('an app without a connection starts with its last values, but not with those of another user', async () => {
  const { url } = await startNode()
  let saved: string | undefined
  const cache = {
    load: async () => saved,
    async save(text: string) {
      saved = text
    },
  }
  const online = await connectRemote({ urls: [url], cache })
  expect(online.isEnabled('checkout')).toBe(true)
  await online.close()
  expect(saved).not.toContain('user-1')
  const { fetch } = withheldFetch()
  const offline = await connectRemote({ urls: [url], cache, fetch })
  expect(offline.isEnabled('checkout')).toBe(true)
  expect(offline.getMetadata('half')).toEqual(online.getMetadata('half'))
  const other = await connectRemote({ urls: [url], cache, fetch, context: { targetingKey: 'user-2' }, timeoutMs: 10 })
  expect(other.keys()).toEqual([])
  saved = '<html>'
  expect((await connectRemote({ urls: [url], cache, fetch, timeoutMs: 10 })).status.error?.code).toBe('CACHE')
})

test('the OpenFeature provider for pages accepts a remote client, and passes the new user on', async () => {
  const { url } = await startNode()
  const { OpenFeature } = await import('@openfeature/web-sdk')
  const remote = await connectRemote({ urls: [url] })
  await OpenFeature.setProviderAndWait('remote-page', new FlagsMeshWebProvider(remote), context)
  const client = OpenFeature.getClient('remote-page')
  expect(client.getBooleanDetails('checkout', false)).toMatchObject({ value: true, reason: 'TARGETING_MATCH' })
  await OpenFeature.setContext('remote-page', { targetingKey: 'user-1', country: 'FR' })
  expect(client.getBooleanDetails('checkout', true)).toMatchObject({ value: false, reason: 'DEFAULT' })
  await OpenFeature.clearProviders()
  expect(remote.status.state).toBe('ready')
})

test('a remote client gets the user that OpenFeature knows before its provider', async () => {
  const { url } = await startNode()
  const { OpenFeature } = await import('@openfeature/web-sdk')
  let requests = 0
  const counting: typeof fetch = (...asked) => {
    if (String(asked[0]).includes('/ofrep/')) requests++
    return fetch(...asked)
  }
  const remote = await connectRemote({ urls: [url], context: {}, fetch: counting })
  await OpenFeature.setProviderAndWait('known-user', new FlagsMeshWebProvider(remote), context)
  const client = OpenFeature.getClient('known-user')
  expect(client.getBooleanDetails('checkout', false)).toMatchObject({ value: true, reason: 'TARGETING_MATCH' })
  expect(requests).toBe(2)
  await OpenFeature.setProviderAndWait('same-user', new FlagsMeshWebProvider(remote), { ...context })
  await OpenFeature.setProviderAndWait('no-user', new FlagsMeshWebProvider(remote), {})
  expect(remote.isEnabled('checkout')).toBe(true)
  expect(requests).toBe(2)
  await OpenFeature.clearProviders()
})
