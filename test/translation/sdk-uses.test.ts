import { expect, onTestFinished, test, vi } from 'vitest'
import { prepareFlagd } from '../../src/features/flagd/prepare-flagd.ts'
import { adminKey, createGuardedTestbed } from '../http/access-keys.ts'
import { createNewTestbed } from '../http/testbed.ts'
import { heavy } from '../support/heavy.ts'

const fetches = [
  ['unleash', 'GET', '/api/client/features', 'Unleash'],
  ['launchdarkly', 'GET', '/ld/sdk/latest-all', 'LaunchDarkly'],
  ['goff', 'POST', '/v1/flag/configuration', 'GO Feature Flag'],
  ['flagd', 'GET', '/export?format=flagd', 'flagd'],
] as const

test.each(fetches)(
  'a percentage that SDKs of %s cannot evaluate comes with a warning and its solution',
  heavy,
  async (algorithm, method, path, server) => {
    const node = await createNewTestbed()
    const warningsOf = async (request: Parameters<typeof node.send>) => {
      const { json } = await node.send(...request)
      const { warnings = [] } = json as {
        readonly warnings?: readonly { code: string; path: string; message: string }[]
      }
      return warnings.filter(({ code }) => code === 'SDK_UNSUPPORTED').map(({ path, message }) => `${path} ${message}`)
    }
    await node.send('POST', '/flags', { key: 'checkout', enabled: true })
    const rollout = (key: string, percentage: number): Parameters<typeof node.send> => [
      'POST',
      `/flags/${key}/rollout`,
      { percentage },
    ]
    // Without such an SDK, the algorithm does not matter.
    expect(await warningsOf(rollout('checkout', 20))).toEqual([])
    expect((await node.send(method, path, method === 'POST' ? {} : undefined)).status).toBe(200)
    // The flag is still off, so these SDKs would receive it.
    await node.send('POST', '/flags', { key: 'search' })
    const [warning, ...others] = await warningsOf(rollout('search', 20))
    expect(others).toEqual([])
    expect(warning).toMatch(`fallthrough Services that use ${server} SDKs will not receive search in default`)
    expect(warning).toContain(`use the algorithm "${algorithm}"`)
    const draft = { key: 'checkout', patch: { description: 'x' }, contexts: [] }
    expect(await warningsOf(['POST', '/whatif', draft])).toHaveLength(1)
    // Only a change to the targeting repeats the warning, and the solution ends it.
    expect(await warningsOf(rollout('search', 30))).toEqual([expect.stringContaining('still not fully supported')])
    expect(await warningsOf(['PATCH', '/flags/search', { description: 'x' }])).toEqual([])
    const solution = { fallthrough: { rollout: { algorithm } } }
    expect(await warningsOf(['PATCH', '/flags/search', solution])).toEqual([])
    expect(await warningsOf(['POST', '/whatif', { key: 'search', patch: {}, contexts: [] }])).toEqual([])
  },
)

test('a stale flag names providers of flagd as its clients, because they do not report evaluations', async () => {
  const { send } = await createNewTestbed()
  for (const namespace of ['shop', 'ops'])
    await send('POST', `/flags?namespace=${namespace}`, { key: 'sale', expectedUntil: '2026-01-31T00:00:00Z' })
  await send('GET', '/export?format=flagd&namespace=shop')
  const { json } = await send('GET', '/reports/stale')
  const { flags } = json as { readonly flags: readonly { namespace: string; blockedBy: { clients: string[] } }[] }
  const clientsOf = (name: string) => flags.find(({ namespace }) => namespace === name)?.blockedBy.clients
  expect(clientsOf('shop')).toEqual(['providers of flagd (not counted)'])
  expect(clientsOf('ops')).toEqual([])
})

test('two kinds of SDKs cause one warning, which recommends no algorithm that breaks the other kind', async () => {
  const { send } = await createNewTestbed()
  await send('POST', '/flags', { key: 'pay', enabled: true })
  for (const path of ['/api/client/features', '/ld/sdk/latest-all']) await send('GET', path)
  const message = expect.stringMatching(
    /No bucketing algorithm works for the Unleash and LaunchDarkly SDKs.*"unleash" or "launchdarkly".*own namespace/,
  )
  const warnings = [{ code: 'SDK_UNSUPPORTED', path: 'fallthrough', message }]
  expect((await send('POST', '/flags/pay/rollout', { percentage: 20 })).json).toHaveProperty('warnings', warnings)
  const forOne = await send('PATCH', '/flags/pay', { fallthrough: { rollout: { algorithm: 'launchdarkly' } } })
  expect(forOne.json).toMatchObject({ warnings: [...warnings, { code: 'USERS_REASSIGNED' }] })
})

test('the requests with which a node prepares flags for flagd do not count as a provider', async () => {
  const { app, catalog, send } = await createNewTestbed()
  await send('POST', '/flags', { key: 'pay', enabled: true })
  const inject = vi.spyOn(app, 'inject')
  onTestFinished(prepareFlagd(app, { catalog, adminKey: undefined }))
  await expect.poll(() => inject.mock.calls.length).toBeGreaterThan(1)
  expect((await send('POST', '/flags/pay/rollout', { percentage: 20 })).json).not.toHaveProperty('warnings')
})

test.each([
  ['environment', 'default'],
  ['namespace', 'shop'],
])('the write that creates the %s of a running SDK has the warning', async (_, namespace) => {
  const { send } = await createNewTestbed()
  await send('POST', '/flags', { key: 'other' })
  await send('GET', `/ld/sdk/latest-all?namespace=${namespace}&environment=staging`)
  await send('POST', `/flags?namespace=${namespace}`, { key: 'pay', enabled: true })
  const { json } = await send('POST', `/flags/pay/rollout?namespace=${namespace}&environment=staging`, {
    percentage: 20,
  })
  expect(JSON.stringify(json)).toContain('LaunchDarkly SDKs will not receive pay in staging')
})

test('beyond 20 unknown environments, SDKs count for the settings that they receive', async () => {
  const { send } = await createNewTestbed()
  await send('POST', '/flags', { key: 'pay', enabled: true })
  for (let i = 0; i < 30; i++) await send('GET', `/ld/sdk/latest-all?environment=pr-${i}`)
  const message = expect.stringContaining('LaunchDarkly SDKs will not receive pay in default')
  expect((await send('POST', '/flags/pay/rollout', { percentage: 20 })).json).toMatchObject({
    warnings: [...Array(20).fill({}), { message }],
  })
})

test('the write that removes the last settings of an environment warns if its SDKs then lose the flag', async () => {
  const { send } = await createNewTestbed()
  await send('POST', '/flags', { key: 'pay', rolloutPercentage: 20, environments: { staging: { enabled: false } } })
  await send('GET', '/ld/sdk/latest-all?environment=staging')
  const { json } = await send('PATCH', '/flags/pay', { environments: null })
  expect(JSON.stringify(json)).toContain('LaunchDarkly SDKs will not receive pay in staging')
})

test('an environment that exists by now leaves its place to another unknown one', async () => {
  const { send } = await createNewTestbed()
  await send('POST', '/flags', { key: 'pay', enabled: true })
  const poll = (environment: string) => send('GET', `/ld/sdk/latest-all?environment=${environment}`)
  for (let i = 0; i < 20; i++) await poll(`pr-${i}`)
  await send('PUT', '/environments/pr-0?inherit=true')
  for (const environment of ['pr-0', 'staging']) await poll(environment)
  const { json } = await send('POST', '/flags/pay/rollout?environment=staging', { percentage: 20 })
  expect(JSON.stringify(json)).toContain('will not receive pay in staging')
})

test('a key for `default` gets one warning for SDKs that inherit its settings, without their environments', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  await as(adminKey, 'POST', '/flags', { key: 'pay', enabled: true })
  for (const name of ['pr-1', 'pr-2']) await as(adminKey, 'GET', `/ld/sdk/latest-all?environment=${name}`)
  const key = await makeKey({ role: 'write', environments: ['default'] })
  const message = expect.stringContaining('LaunchDarkly SDKs will not receive pay in default')
  expect((await as(key, 'POST', '/flags/pay/rollout', { percentage: 20 })).json).toMatchObject({
    warnings: [{ code: 'SDK_UNSUPPORTED', message }],
  })
})

test("flagd providers get a finished rollout that uses LaunchDarkly's algorithm", async () => {
  const { send } = await createNewTestbed()
  const weights = [
    { variation: 'on', weight: 10_000 },
    { variation: 'off', weight: 0 },
  ]
  await send('POST', '/flags', {
    key: 'pay',
    enabled: true,
    fallthrough: { rollout: { algorithm: 'launchdarkly', weights } },
  })
  expect((await send('GET', '/export?format=flagd')).json).toHaveProperty('flags.pay.defaultVariant', 'on')
})
