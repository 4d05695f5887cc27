import { expect, test } from 'vitest'
import { clients, flagd, freePort, unleash } from '../../conformance/experiments/clients.ts'
import { startRealNode } from '../../conformance/real-node.ts'

const users = Array.from({ length: 2_000 }, (_, i) => `user-${i}`)
const weights = [
  { variation: 'on', weight: 5_000 },
  { variation: 'off', weight: 5_000 },
]
const experiment = { control: 'off', events: [{ name: 'error', kind: 'conversion', better: 'down' }] }
/** The linter rejects it as the name of a property. */
const action = 'then'
const guards = [{ event: 'error', against: 'off', [action]: 'off' }]
/** The only algorithm that all clients support. */
const algorithm = 'launchdarkly'

test.each(clients)(
  '%s enrolls every user in an experiment, and a guard stops a harmful rollout',
  async (_name, connect) => {
    const node = await startRealNode()
    await expect.poll(async () => (await fetch(`${node.url}/health/ready`)).status).toBe(200)
    const rollout = { algorithm, weights }
    // The program evaluates it only as a prerequisite.
    const everyone = { rollout: { algorithm, weights: [{ variation: 'on', weight: 10_000 }] } }
    await node.call('POST', '/flags', { key: 'holdout', enabled: true, fallthrough: everyone, experiment })
    const prerequisites = [{ flag: 'holdout', variations: ['on'] }]
    const compared = { key: 'compared', enabled: true, prerequisites, fallthrough: { rollout }, experiment }
    await node.call('POST', '/flags', compared)
    await node.call('POST', '/flags', {
      key: 'guarded',
      enabled: true,
      fallthrough: { rollout: { ...rollout, guards } },
    })
    const client = await connect(node.url)
    let harmed = 0
    for (const user of users) {
      await client.evaluate('compared', user)
      if ((await client.evaluate('guarded', user)) && harmed++ % 2 === 0) await client.track('error', user)
    }
    await client.flush()
    const read = (path: string) => node.call('GET', path) as Promise<Record<string, unknown>>
    for (const key of ['compared', 'holdout']) {
      await expect.poll(async () => (await read(`/flags/${key}/experiment`)).subjects).toBe(users.length)
      await expect
        .poll(async () => (await read(`/flags/${key}/usage`)).evaluations)
        .toBeGreaterThanOrEqual(users.length)
    }
    await expect.poll(async () => (await read('/flags/guarded')).enabled).toBe(false)
  },
)

test.each([
  ['SDKs of Unleash for servers', 'unleash', unleash],
  ['providers of flagd', 'flagd', flagd],
])('%s cannot report who got a variation, and the flag says that its guard lacks data', async (name, own, connect) => {
  const flagdPort = await freePort()
  const node = await startRealNode({ '--flagd-port': String(flagdPort) })
  await expect.poll(async () => (await fetch(`${node.url}/health/ready`)).status).toBe(200)
  const fallthrough = { rollout: { algorithm: own, weights, guards } }
  await node.call('POST', '/flags', { key: 'guarded', enabled: true, fallthrough })
  const client = await connect(node.url, flagdPort)
  for (const user of users) if (await client.evaluate('guarded', user)) await client.track('error', user)
  await client.flush()
  const read = async () => ((await node.call('GET', '/flags/guarded/guards')) as { warnings: string[] }).warnings
  const cause = name.includes('flagd') ? 'do not report their evaluations' : 'cannot report it'
  await expect.poll(read).toEqual([expect.stringContaining(cause)])
  expect(await node.call('GET', '/flags/guarded')).toMatchObject({ enabled: true })
})
