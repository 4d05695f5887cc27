import { isDeepStrictEqual } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { connectSdk, type Mode, modes, type NodeSdk } from '../../../scripts/unleash/sdk.ts'
import { adminKey, createGuardedTestbed } from '../../http/access-keys.ts'
import { createTestbed } from '../../http/testbed.ts'
import { startRealNode } from '../real-node.ts'
import { type Case, specifications } from './specification.ts'

async function connect(url: string, mode: Mode, namespace = 'default'): Promise<NodeSdk> {
  const sdk = await connectSdk(url, { mode, headers: { 'Flags-Namespace': namespace } })
  onTestFinished(() => sdk.destroy())
  return sdk
}

/** Removes a duplicate field of the SDK. */
function responseOf(sdk: NodeSdk, { toggleName, context }: Case<unknown>): object {
  const { featureEnabled: _, ...response } = sdk.getVariant(toggleName, context) as { featureEnabled?: boolean }
  return response
}

test.each(modes)(
  'all 279 cases of the client specification hold for the SDK that gets the features from a node, by %s',
  async (_name, mode) => {
    const node = await startRealNode()
    // Each specification has its own namespace and SDK on one node.
    const responses = await Promise.all(
      specifications.map(async ({ name, state, tests = [], variantTests = [] }, index) => {
        const namespace = `spec-${index}`
        await node.call('POST', `/import?format=unleash&namespace=${namespace}`, state)
        const sdk = await connect(node.url, mode, namespace)
        const wrong = [
          ...tests.filter((one) => sdk.isEnabled(one.toggleName, one.context) !== one.expectedResult),
          ...variantTests.filter((one) => !isDeepStrictEqual(responseOf(sdk, one), one.expectedResult)),
        ]
        return {
          asked: tests.length + variantTests.length,
          wrong: wrong.map(({ description }) => `${name}: ${description}`),
        }
      }),
    )
    expect(responses.flatMap(({ wrong }) => wrong)).toEqual([])
    expect(responses.reduce((sum, { asked }) => sum + asked, 0)).toBe(279)
  },
)

test('the SDK receives changes by stream, and its reports count as use', async () => {
  const node = await startRealNode()
  await node.call('POST', '/flags', { key: 'a', enabled: true })
  const sdk = await connect(node.url, { type: 'streaming' })
  expect(sdk.isEnabled('a', {})).toBe(true)
  await node.call('PATCH', '/flags/a', { enabled: false })
  await expect.poll(() => sdk.isEnabled('a', {})).toBe(false)
  await sdk.flushMetrics()
  await expect
    .poll(async () => ((await node.call('GET', '/flags/a/usage')) as { evaluations: number }).evaluations)
    .toBeGreaterThan(1)
})

test('a flag that the SDK does not support is approximated and named in a header and the log', async () => {
  const { send, log } = await createTestbed()
  await send('POST', '/flags', { key: 'shared', rolloutPercentage: 25 })
  await send('POST', '/flags', { key: 'plain', enabled: true })
  const response = await send('GET', '/api/client/features')
  expect(response.json).toMatchObject({ version: 2, features: [{ name: 'plain' }, { name: 'shared', enabled: false }] })
  expect(response.headers['flags-warning']).toContain('shared')
  const flags = { shared: expect.stringContaining('Unleash needs "unleash"') }
  expect(log).toContainEqual(expect.objectContaining({ flags }))
  const { etag } = response.headers as { etag: string }
  expect((await send('GET', '/api/client/features', undefined, { 'if-none-match': etag })).status).toBe(304)
})

test("an SDK applies the percentage of a rollout with Unleash's bucketing, also after an increase", async () => {
  const node = await startRealNode()
  const weights = [25, 75].map((percent, i) => ({ variation: i === 0 ? 'on' : 'off', weight: percent * 100 }))
  const rollout = { algorithm: 'unleash', weights }
  await node.call('POST', '/flags', { key: 'a', enabled: true, fallthrough: { rollout } })
  const enabled = async () => {
    const sdk = await connect(node.url, undefined)
    return Array.from({ length: 400 }, (_, i) => `u${i}`).filter((userId) => sdk.isEnabled('a', { userId }))
  }
  const before = await enabled()
  expect(Math.abs(before.length - 100)).toBeLessThan(30)
  await node.call('POST', '/flags/a/rollout', { percentage: 50 })
  const after = await enabled()
  expect(Math.abs(after.length - 200)).toBeLessThan(40)
  expect(after).toEqual(expect.arrayContaining(before))
})

test('the key that an SDK sends, bare or as a bearer, decides the environment', async () => {
  const { as, send } = await createGuardedTestbed()
  await as(adminKey, 'POST', '/flags', { key: 'a', environments: { qa: { enabled: true } } })
  const wanted = { name: 'sdk', role: 'evaluate', environments: ['qa'] }
  const { secret } = (await as(adminKey, 'POST', '/keys', wanted)).json as { secret: string }
  for (const authorization of [secret, `Bearer ${secret}`]) {
    const response = await send('GET', '/api/client/features', undefined, { authorization })
    expect(response.json).toMatchObject({ features: [{ name: 'a', enabled: true }] })
  }
  expect((await send('GET', '/api/client/features', undefined, { authorization: 'none' })).status).toBe(401)
})
