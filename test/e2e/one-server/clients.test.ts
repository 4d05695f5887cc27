import { expect, onTestFinished, test } from 'vitest'
import { connect } from '../../sdk/testbed.ts'
import { runMain } from '../../support/cluster/node-process.ts'
import { heavy } from '../../support/heavy.ts'
import { adminKey, call, cutOff, startService } from './testbed.ts'

interface Service {
  readonly url: string
}

const clientsOf = async (service: Service) => (await call(service, 'GET', '/flags/pay/reach')).body.clients

/** Calls `onEvent` for the events of a stream, one at a time. */
async function follow({ url }: Service, path: string, onEvent: () => Promise<unknown>, more = {}): Promise<void> {
  const ended = new AbortController()
  onTestFinished(() => ended.abort())
  const { body } = await fetch(url + path, { headers: { 'x-api-key': adminKey, ...more }, signal: ended.signal })
  async function read(): Promise<void> {
    for await (const bytes of body ?? []) if (Buffer.from(bytes).includes('data:')) await onEvent()
  }
  read().catch(() => undefined)
}

test.each([
  ['their own names', (index: number) => ({ instance: `shop-${index}` })],
  ['no names', () => ({})],
])(
  'off --wait counts each of 12 clients with %s once, also after a node has stopped',
  heavy,
  async (_names, nameOf) => {
    const { mesh, balancer } = await startService({ delayMs: () => 20 })
    const clients = []
    for (let i = 0; i < 12; i++) clients.push(await connect({ urls: [balancer.url], apiKey: adminKey, ...nameOf(i) }))
    for (const client of clients) client.on('error', () => undefined)
    const env = { FLAGS_URL: balancer.url, FLAGS_API_KEY: adminKey }
    const users = Array.from({ length: 100 }, () => [crypto.randomUUID(), 'on'])
    const steps = [
      ['off', async () => undefined],
      ['on', () => call(balancer, 'PATCH', '/flags/pay', { overrides: { targetingKey: Object.fromEntries(users) } })],
      ['off', () => mesh.node(1).end('SIGTERM')],
      ['on', () => mesh.startNode(1)],
    ] as const
    for (const [command, prepare] of steps) {
      await prepare()
      const { code, out, err } = await runMain([command, 'pay', '--wait', '--timeout', '15s'], env)
      expect([code, out + err]).toEqual([0, expect.stringContaining('12 of 12')])
      expect(clients.map((client) => client.isEnabled('pay'))).toEqual(clients.map(() => command === 'on'))
    }
  },
)

test('an SDK that polls counts once, and confirms with a poll at any node', async () => {
  const { mesh, balancer } = await startService()
  const headers = { 'unleash-connection-id': 'one', 'unleash-interval': '120000' }
  const poll = (index: number) => call(mesh.node(index), 'GET', '/api/client/features', undefined, headers)
  for (const index of [0, 1, 2]) await poll(index)
  await call(balancer, 'PATCH', '/flags/pay', { enabled: false })
  expect(await clientsOf(balancer)).toMatchObject({ total: 1, confirmed: 0 })
  await mesh.node(2).end('SIGTERM')
  expect(await clientsOf(balancer)).toMatchObject({ total: 1, confirmed: 0 })
  await poll(0)
  expect(await clientsOf(balancer)).toMatchObject({ total: 1, confirmed: 1 })
})

test('an SDK of LaunchDarkly confirms its stream with a report at another node', async () => {
  const { mesh, balancer } = await startService()
  const headers = { 'x-launchdarkly-instance-id': 'one' }
  await follow(mesh.node(0), '/ld/all', async () => undefined, headers)
  await call(balancer, 'PATCH', '/flags/pay', { enabled: false })
  expect(await clientsOf(balancer)).toMatchObject({ total: 1, confirmed: 0 })
  const afterReport = () => call(mesh.node(1), 'POST', '/ld/bulk', [], headers).then(() => clientsOf(balancer))
  await expect.poll(afterReport).toMatchObject({ total: 1, confirmed: 1 })
})

test('clients that load after an event reach the newest state through a slow node and a lost one', heavy, async () => {
  const { mesh } = await startService()
  const values: Record<string, unknown> = {}
  const paths = ['/ofrep/v1/stream', '/ld/mping', '/stream']
  for (const path of paths)
    await follow(mesh.node(0), path, async () => {
      values[path] = (await call(mesh.node(2), 'GET', '/flags/pay')).body.description
    })
  /** Changes so many flags that `/stream` names none. */
  function describeAll(description: string) {
    const keys = ['pay', ...Array.from({ length: 150 }, (_, i) => `f${i}`)]
    return call(mesh.node(1), 'POST', '/import', { flags: keys.map((key) => ({ key, description })) })
  }
  const untilAllHave = (description: string) =>
    expect
      .poll(() => values, { timeout: 120_000 })
      .toEqual(Object.fromEntries(paths.map((path) => [path, description])))

  mesh.delayMs = (_from, to) => (to === 2 ? 300 : 0)
  await describeAll('slow')
  await untilAllHave('slow')

  mesh.delayMs = cutOff(2)
  await expect
    .poll(async () => (await describeAll('lost')).headers['flags-unreachable'], { timeout: 120_000 })
    .toBe('1')
  mesh.delayMs = () => 0
  await untilAllHave('lost')
})
