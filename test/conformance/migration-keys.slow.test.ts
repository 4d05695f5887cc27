import { expect, test } from 'vitest'
import { adminKey } from '../http/access-keys.ts'
import { ask } from '../support/cluster/api.ts'
import { clients, unleash } from './experiments/clients.ts'
import { startRealNode } from './real-node.ts'

const sdks = [...clients.filter(([name]) => /launchdarkly|unleash/.test(name)), ['unleash-client', unleash] as const]

test.each(sdks)('%s evaluates and reports with the key from its migration guide', async (name, connect) => {
  const node = await startRealNode({}, { FLAGS_ADMIN_KEY: adminKey })
  const call = async (method: string, path: string, body?: object) =>
    (await ask(node, method, path, body, adminKey))?.body
  await call('POST', '/flags?namespace=shop', { key: 'pay', environments: { production: { enabled: true } } })
  const usesId = name.endsWith('js-client-sdk')
  const browser = usesId || name === 'unleash-proxy-client'
  const scope = { namespaces: ['shop'], environments: ['production'] }
  const key = await call('POST', '/keys', { name: 'shop', role: 'evaluate', browser, ...scope })

  const client = await connect(node.url, undefined, String(usesId ? key?.id : key?.secret))
  expect(await client.evaluate('pay', 'user-0')).toBe(true)
  await client.flush()
  const readUsage = () => call('GET', '/flags/pay/usage?namespace=shop&environment=production')
  await expect.poll(async () => (await readUsage())?.evaluations, { timeout: 60_000 }).toBeGreaterThan(0)
  expect((await readUsage())?.uncounted).toEqual(
    name.includes('unleash') ? undefined : [expect.stringContaining('LaunchDarkly')],
  )
})
