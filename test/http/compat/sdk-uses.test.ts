import { expect, test } from 'vitest'
import { createNewTestbed } from '../testbed.ts'

const fetches = [
  ['unleash', 'GET', '/api/client/features', 'Unleash'],
  ['launchdarkly', 'GET', '/ld/sdk/latest-all', 'LaunchDarkly'],
  ['goff', 'POST', '/v1/flag/configuration', 'GO Feature Flag'],
  ['flagd', 'GET', '/export?format=flagd', 'flagd'],
] as const

test.each(fetches)(
  'a percentage that SDKs of %s cannot evaluate comes with a warning and its solution',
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
    expect(warning).toMatch(`fallthrough does not reach the SDKs of ${server} in default`)
    expect(warning).toContain(`Set fallthrough.rollout.algorithm to "${algorithm}"`)
    const draft = { key: 'checkout', patch: { description: 'x' }, contexts: [] }
    expect(await warningsOf(['POST', '/whatif', draft])).toHaveLength(1)
    // A later change of the percentage does not repeat the warning, and the solution ends it.
    expect(await warningsOf(rollout('search', 30))).toEqual([])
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
