import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { freeTcpPort } from '../../../scripts/cluster/free-ports.ts'
import { ask } from '../../support/cluster/api.ts'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { untilTrue } from '../../support/cluster/until.ts'
import { installedLanguages, startService } from './client-service.ts'
import { startStubNode } from './stub-node.ts'

const adminKey = 'an-admin-key-for-the-tests-of-clients'
const users = Array.from({ length: 40 }, (_, index) => ({ targetingKey: `user-${index}` }))

/** Starts a node with a created environment, and a key for it. */
async function startProduction() {
  const args = ['--multicast', 'off', '--port', `${await freeTcpPort()}`]
  const options = { dataDir: makeDirectory(), cluster: uniqueCluster(), args, env: { FLAGS_ADMIN_KEY: adminKey } }
  const node = await startNode(options)
  async function call(method: string, path: string, body?: object) {
    const response = await ask(node, method, path, body, adminKey)
    expect(response?.status, JSON.stringify(response)).toBeLessThan(300)
    return response?.body ?? {}
  }
  await call('PUT', '/environments/production', {})
  const { secret } = await call('POST', '/keys', { name: 'shop', role: 'evaluate', environments: ['production'] })
  return {
    node,
    call,
    restart: () => startNode(options),
    client: { urls: [node.url], apiKey: String(secret) },
    put: (key: string, settings: object, flag = {}) =>
      call('PUT', `/flags/${key}`, { ...flag, environments: { production: { enabled: true, ...settings } } }),
  }
}

const onlyIf = (condition: object) => ({
  rules: [{ if: condition, serve: { variation: 'on' } }],
  fallthrough: { variation: 'off' },
})

/** An event that changes no flag, but the root. */
const smallChange = {
  root: 'root-3',
  ruleset: { format: 1, root: 'root-3', flags: [], removed: { flags: [], segments: [] } },
}

describe.for(installedLanguages)('the client for %s', (language) => {
  const start = (options: Parameters<typeof startService>[1]) => startService(language, options, onTestFinished)

  test('follows small and large changes, also of the segments and flags that a flag refers to', async () => {
    const { call, put, client } = await startProduction()
    await call('PUT', '/segments/staff', { included: ['bob'] })
    await put('menu', onlyIf({ segment: 'staff' }))
    await put('button', { prerequisites: [{ flag: 'menu', variations: ['on'] }] })
    const service = await start(client)
    const button = () => service.evaluate('button', { targetingKey: 'ann' })
    await expect.poll(button).toMatchObject({ value: false })
    await call('PUT', '/segments/staff', { included: ['ann', ...Array.from({ length: 5_000 }, (_, i) => `id-${i}`)] })
    await expect.poll(button).toMatchObject({ value: true })
    await put('menu', { enabled: false })
    await expect.poll(button).toMatchObject({ value: false })
    await call('DELETE', '/flags/button')
    await expect.poll(button).toMatchObject({ errorCode: 'FLAG_NOT_FOUND' })
  })

  test('reports evaluations, exposures and events, each once, also after an outage', async () => {
    const { node, restart, call, put, client } = await startProduction()
    const weights = ['on', 'off'].map((variation) => ({ variation, weight: 5_000 }))
    const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }
    await put('checkout', { fallthrough: { rollout: { weights } } }, { experiment })
    await put('button', { prerequisites: [{ flag: 'checkout', variations: ['on'] }] })
    const service = await start(client)
    await expect.poll(service.status).toMatchObject({ state: 'ready' })
    await node.end('SIGTERM')
    let buyers = 0
    for (const user of users) {
      await service.evaluate('checkout', user)
      if ((await service.evaluate('button', user)).value !== true) continue
      await service.track('purchase', user, 9.5)
      buyers++
    }
    await restart()
    const usage = () => call('GET', '/flags/checkout/usage')
    await expect.poll(usage).toMatchObject({ evaluations: 2 * users.length, clients: [`flags-mesh-${language}`] })
    const variations = [
      { variation: 'on', subjects: buyers, outcomes: buyers },
      { variation: 'off', subjects: users.length - buyers, outcomes: 0 },
    ]
    const results = () => call('GET', '/flags/checkout/experiment?environment=production')
    await expect.poll(results).toMatchObject({ events: [{ variations }] })
  })

  test('asks a node for a flag with JsonLogic, and keeps its last results', async () => {
    const { node, put, client } = await startProduction()
    const forPlan = (plan: string) => put('menu', onlyIf({ jsonLogic: { '==': [{ var: 'plan' }, plan] } }))
    await forPlan('free')
    const service = await start(client)
    const menu = () => service.evaluate('menu', { plan: 'pro' })
    await expect.poll(menu).toMatchObject({ value: false })
    await forPlan('pro')
    await expect.poll(menu).toMatchObject({ value: true })
    await node.end('SIGKILL')
    // The client is stale after 5 s, and the result is then no longer fresh.
    await expect.poll(service.status).toMatchObject({ state: 'stale', remoteFlags: ['menu'] })
    expect(await menu()).toMatchObject({ value: true })
    expect(await service.evaluate('menu', { plan: 'team' })).toMatchObject({ errorCode: 'GENERAL' })
  })

  test('starts from its cache without a node, and replaces a damaged cache', async () => {
    const { node, restart, put, client } = await startProduction()
    await put('menu', {})
    const cache = join(makeDirectory(), 'flags.json')
    writeFileSync(cache, '{"flags": [')
    const first = await start({ ...client, cache })
    await expect.poll(first.status).toMatchObject({ state: 'ready' })
    await untilTrue('the cache has the flag', () => readFileSync(cache, 'utf8').includes('menu'))
    first.stop()
    await node.end('SIGTERM')
    const second = await start({ ...client, cache })
    expect([await second.evaluate('menu'), await second.status()]).toMatchObject([{ value: true }, { state: 'stale' }])
    await restart()
    await put('menu', { enabled: false })
    await expect.poll(() => second.evaluate('menu')).toMatchObject({ value: false })
  })

  test('names a rejected key in its status', async () => {
    const { client } = await startProduction()
    const service = await start({ ...client, apiKey: 'wrong' })
    await expect.poll(service.status).toMatchObject({ state: 'starting', error: expect.stringContaining('401') })
    expect(await service.evaluate('menu')).toMatchObject({ errorCode: 'PROVIDER_NOT_READY' })
  })

  test.for([
    ['an older version', { version: 1 }],
    ['no such flag', {}],
  ] as const)('keeps its flag at a node with %s, until no other node can have it', async ([, state]) => {
    const behind = await startStubNode({ ...state, headers: { 'flags-peers': 'missing' } })
    const current = await startStubNode({ version: 2, headers: { 'flags-nodes': behind.url } })
    const service = await start({ urls: [current.url] })
    await expect.poll(() => service.evaluate('limit')).toMatchObject({ value: 2 })
    current.stop()
    await untilTrue('the client has loaded the flags of the other node', () => behind.loads() >= service.clients * 2)
    expect(await service.evaluate('limit')).toMatchObject({ value: 2 })
    behind.state.headers = {}
    await expect.poll(() => service.evaluate('limit')).toMatchObject({ value: 'version' in state ? 1 : null })
  })

  test.for([
    ['no event follows', ''],
    ['a small change follows', `event: change\ndata: ${JSON.stringify(smallChange)}\n\n`],
  ] as const)('gets a change that its stream has announced before other nodes had it, if %s', async ([, later]) => {
    const node = await startStubNode({ version: 1, headers: { 'flags-peers': 'agree' } })
    const service = await start({ urls: [node.url] })
    await untilTrue('the client follows its node', () => node.streams.size === service.clients)
    const loads = node.loads()
    node.send(`event: resync\ndata: {"root":"root-2"}\n\n${later}`)
    await untilTrue('the client has loaded the earlier flags', () => node.loads() >= loads + service.clients)
    node.state.version = later ? 3 : 2
    await expect.poll(() => service.evaluate('limit')).toMatchObject({ value: node.state.version })
  })

  test('leaves an isolated node', async () => {
    const other = await startStubNode({ version: 2 })
    const isolated = await startStubNode({ version: 1, headers: { 'flags-nodes': other.url } })
    const service = await start({ urls: [isolated.url] })
    await untilTrue('the client follows a node', () => isolated.streams.size + other.streams.size >= service.clients)
    isolated.state.headers = { 'flags-stale': 'true' }
    isolated.send('event: isolated\ndata: {}\n\n')
    await expect.poll(() => service.evaluate('limit')).toMatchObject({ value: 2 })
    await expect.poll(service.status).toMatchObject({ state: 'ready', node: other.url })
  })

  test('moves to a node of its region first', async () => {
    const near = await startStubNode({ version: 2 })
    const distant = await Promise.all([3, 4, 5, 6].map((version) => startStubNode({ version })))
    const distantUrls = distant.map(({ url }) => url).join(', ')
    const headers = { 'flags-nodes': `${near.url}, ${distantUrls}`, 'flags-distant-nodes': distantUrls }
    const first = await startStubNode({ version: 1, headers })
    const service = await start({ urls: [first.url] })
    await untilTrue('the client follows its node', () => first.streams.size === service.clients)
    first.stop()
    await expect.poll(() => service.evaluate('limit')).not.toMatchObject({ value: 1 })
    expect(near.loads()).toBeGreaterThan(0)
  })

  test('polls if a proxy holds streams back', async () => {
    const node = await startStubNode({ version: 1, hasStreams: false })
    const service = await start({ urls: [node.url] })
    await expect.poll(() => service.evaluate('limit')).toMatchObject({ value: 1 })
    node.state.version = 2
    await expect.poll(() => service.evaluate('limit')).toMatchObject({ value: 2 })
  })
})
