import { describe, expect, onTestFinished, test, vi } from 'vitest'
import type { ClientOptions, FlagsClient } from '../../src/sdk/index.ts'
import { RemoteFlagsClient } from '../../src/sdk/remote.ts'
import { livePeer } from '../support/in-memory/node-view.ts'
import { connect, type ListeningTestbed, startTestbed, until } from './testbed.ts'

const context = { targetingKey: 'ann' }
const flags = [
  { key: 'pay', enabled: true },
  { key: 'child', enabled: true, prerequisites: [{ flag: 'pay', variations: ['on'] }] },
  { key: 'old', enabled: true },
]

/** Starts two nodes with the same flags, which do not replicate. `route` selects the one behind a load balancer. */
async function startPartition() {
  const [current, behind] = [await startTestbed({}, { instrument: undefined }), await startTestbed({}, {})]
  await behind.send('POST', '/import', { flags })
  const { version } = (await behind.send('GET', '/flags/pay')).json as { readonly version: string }
  await until(() => Date.now() > Number.parseInt(version.slice(0, 12), 16))
  await current.send('POST', '/import', { flags })
  let target = current
  let connections = new AbortController()
  const balanced: typeof fetch = (url, init) =>
    fetch(String(url).replace('http://balancer', target.url), {
      ...init,
      signal: AbortSignal.any([init?.signal as AbortSignal, connections.signal]),
    })
  function route(bed: ListeningTestbed): void {
    target = bed
    connections.abort()
    connections = new AbortController()
  }
  return { current, behind, route, options: { urls: ['http://balancer'], fetch: balanced, discover: false } }
}

async function connectRemote(options: ClientOptions): Promise<RemoteFlagsClient> {
  const { bootstrap: _, ...others } = options
  const client = await RemoteFlagsClient.connect({ context, ...others })
  onTestFinished(() => client.close())
  return client
}

const turnOff = (bed: ListeningTestbed) => bed.send('PATCH', '/flags/pay', { enabled: false })

describe.each([
  ['FlagsClient', connect],
  ['RemoteFlagsClient', connectRemote],
] as const)('%s', (_, start) => {
  type Client = FlagsClient | RemoteFlagsClient
  const valuesOf = (client: Client) => client.keys().map((key) => `${key} ${client.isEnabled(key, context)}`)

  test('keeps a switch-off, a deletion and a new flag at an isolated node, and is stale there', async () => {
    const { current, behind, route, options } = await startPartition()
    const client = await start(options)
    await turnOff(current)
    await until(() => !client.isEnabled('pay', context))
    await current.send('DELETE', '/flags/old')
    await current.send('POST', '/flags', { key: 'new', enabled: true })
    const expected = ['child false', 'new true', 'pay false']
    await expect.poll(() => valuesOf(client)).toEqual(expected)
    behind.node.isolated = true
    await behind.send('POST', '/flags', { key: 'there', enabled: true })
    route(behind)
    await until(() => client.keys().includes('there'))
    expect(valuesOf(client)).toEqual([...expected, 'there true'])
    expect(client.status.state).toBe('stale')
  })

  test('keeps a switch-off while its node lacks a peer, and goes back when a restored mesh has agreed', async () => {
    const { current, behind, route, options } = await startPartition()
    await turnOff(current)
    const client = await start(options)
    vi.useFakeTimers({ toFake: ['Date'], shouldAdvanceTime: true })
    onTestFinished(() => void vi.useRealTimers())
    async function isOnAfter(ms: number): Promise<boolean> {
      vi.setSystemTime(Date.now() + ms)
      await client.refresh()
      return client.isEnabled('pay', context)
    }
    route(behind)
    for (const peer of [{ state: 'dead' }, { state: 'suspect' }, { behindMs: 60_000 }] as const) {
      behind.node.members = [livePeer(peer)]
      expect([await isOnAfter(0), await isOnAfter(11_000)]).toEqual([false, false])
    }
    behind.node.members = [livePeer()]
    expect([await isOnAfter(0), await isOnAfter(11_000)]).toEqual([false, true])
    expect(client.status.state).toBe('ready')
  })

  test('takes the older flags of a restored node without peers at once', async () => {
    const { current, behind, route, options } = await startPartition()
    await turnOff(current)
    const client = await start(options)
    route(behind)
    await client.refresh()
    expect(valuesOf(client)).toEqual(['child true', 'old true', 'pay true'])
  })

  test('keeps the newer versions of its cache after a restart', async () => {
    const { current, behind, route, options } = await startPartition()
    let saved: string | undefined
    const cache = {
      load: async () => saved,
      async save(text: string) {
        saved = text
      },
    }
    const first = await start({ ...options, cache })
    await turnOff(current)
    await until(() => !first.isEnabled('pay', context))
    await current.send('DELETE', '/flags/old')
    await until(() => !first.keys().includes('old'))
    await first.close()
    behind.node.isolated = true
    route(behind)
    const second = await start({ ...options, cache })
    await second.refresh()
    expect(valuesOf(second)).toEqual(['child false', 'pay false'])
    await second.close()
    // The cache has the root of this node now, whose flags have become the only ones.
    behind.node.isolated = false
    const third = await start({ ...options, cache })
    await expect.poll(() => valuesOf(third)).toEqual(['child true', 'old true', 'pay true'])
  })

  test('leaves a node that becomes isolated for one that is not', async () => {
    const { current, behind } = await startPartition()
    let isReachable = false
    const partitioned: typeof fetch = (url, init) =>
      isReachable || String(url).startsWith(behind.url) ? fetch(url, init) : Promise.reject(new TypeError('no route'))
    const client = await start({ urls: [behind.url, current.url], fetch: partitioned })
    client.on('error', () => undefined)
    await behind.send('POST', '/flags', { key: 'streamed' })
    await until(() => client.keys().includes('streamed'))
    const states: string[] = []
    for (const state of ['stale', 'ready'] as const) client.on(state, () => states.push(state))
    await turnOff(current)
    isReachable = true
    behind.node.isolated = true
    await until(() => !client.isEnabled('pay', context))
    await current.send('POST', '/flags', { key: 'later' })
    await until(() => client.keys().includes('later'))
    expect({ states, node: client.status.node }).toEqual({ states: ['ready', 'stale', 'ready'], node: current.url })
  })

  test('follows the changes of an isolated node if no other responds', async () => {
    const { behind } = await startPartition()
    behind.node.isolated = true
    const client = await start({ urls: [behind.url] })
    expect(client.status.state).toBe('stale')
    await turnOff(behind)
    await until(() => !client.isEnabled('pay', context))
    await behind.send('DELETE', '/flags/old')
    await expect.poll(() => valuesOf(client)).toEqual(['child false', 'pay false'])
    behind.node.isolated = false
    await until(() => client.status.state === 'ready')
  })
})

test('a client keeps the newer version of a segment', async () => {
  const { current, behind, route, options } = await startPartition()
  const beta = { key: 'beta', enabled: true, fallthrough: { variation: 'off' } }
  const rules = [{ id: 'beta', if: { segment: 'testers' }, serve: { variation: 'on' } }]
  for (const { send } of [behind, current]) {
    await send('PUT', '/segments/testers', { included: ['ann'] })
    expect((await send('POST', '/flags', { ...beta, rules })).status).toBe(201)
  }
  await current.send('PUT', '/segments/testers', { included: ['bob'] })
  const client = await connect(options)
  behind.node.isolated = true
  route(behind)
  await client.refresh()
  expect([client.status.state, client.isEnabled('beta', context)]).toEqual(['stale', false])
})
