import { expect, onTestFinished, test } from 'vitest'
import { type RealNode, startRealNode } from '../real-node.ts'
import { changeOf, connectServerSdk, type LDClient } from './server-sdk.ts'

async function connect(url: string, options?: object): Promise<LDClient> {
  const client = await connectServerSdk(`${url}/ld`, 'none', options)
  onTestFinished(() => client.close())
  return client
}

/** A node without peers waits a moment for them. Until then, SDKs receive 503 and retry, for polling after 30 s. */
async function startReadyNode(): Promise<RealNode> {
  const node = await startRealNode()
  await expect.poll(async () => (await fetch(`${node.url}/health/ready`)).status).toBe(200)
  return node
}

const ann = { kind: 'user', key: 'ann' }

/** Selects the newer protocol (FDv2). */
const newer = (dataSourceOptionsType: string) => ({ dataSystem: { dataSource: { dataSourceOptionsType } } })

test.each([
  ['the older protocol', {}],
  ['the newer protocol after a poll', newer('standard')],
  ['the newer protocol alone', newer('streamingOnly')],
])(
  'the published SDK for Node.js follows changes by stream with %s, and its events count as usage',
  async (_, options) => {
    const node = await startReadyNode()
    await node.call('POST', '/segments', { key: 'beta', included: ['ann'] })
    const rules = [{ if: { segment: 'beta' }, serve: { variation: 'on' } }]
    await node.call('POST', '/flags', { key: 'a', enabled: true, rules, fallthrough: { variation: 'off' } })
    const client = await connect(node.url, options)
    expect(await client.variation('a', ann, null)).toBe(true)

    const changed = changeOf(client, 'a')
    await node.call('PUT', '/segments/beta', { key: 'beta', included: ['bob'] })
    await changed
    expect(await client.variation('a', ann, null)).toBe(false)
    expect(await client.variation('a', { kind: 'user', key: 'bob' }, null)).toBe(true)

    const removed = changeOf(client, 'a')
    await node.call('DELETE', '/flags/a')
    await removed
    expect(await client.variation('a', ann, 'default')).toBe('default')
    const created = changeOf(client, 'a')
    await node.call('POST', '/flags', { key: 'a', enabled: true })
    await created
    expect(await client.variation('a', ann, 'default')).toBe(true)

    await client.flush()
    const usage = async () => ((await node.call('GET', '/flags/a/usage')) as { evaluations: number }).evaluations
    await expect.poll(usage).toBeGreaterThan(3)
  },
)

test.each([
  ['older', { stream: false }],
  ['newer', newer('pollingOnly')],
])('the published SDK for Node.js polls with the %s protocol', async (_, options) => {
  const node = await startReadyNode()
  await node.call('POST', '/flags', { key: 'a', enabled: true })
  const client = await connect(node.url, options)
  expect(await client.variation('a', ann, null)).toBe(true)
})

test('a guard stops a rollout at the latest when it harms 10 % of the users of the published SDK', async () => {
  const node = await startReadyNode()
  const weights = ['on', 'off'].map((variation) => ({ variation, weight: 5_000 }))
  const guards = [{ event: 'error', against: 'off', ...{ ['then' as string]: 'off' } }]
  const fallthrough = { rollout: { algorithm: 'launchdarkly', weights, guards } }
  await node.call('POST', '/flags', { key: 'guarded', enabled: true, fallthrough })
  const client = await connect(node.url)
  let harmed = 0
  for (let i = 0; i < 600; i++) {
    const user = { kind: 'user', key: `user-${i}` }
    if ((await client.variation('guarded', user, false)) && harmed < 60) {
      client.track('error', user)
      harmed++
    }
  }
  await client.flush()
  await expect
    .poll(async () => ((await node.call('GET', '/flags/guarded')) as { enabled: boolean }).enabled)
    .toBe(false)
})
