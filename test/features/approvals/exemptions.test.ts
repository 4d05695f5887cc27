import { describe, expect, test } from 'vitest'
import { adminKey } from '../../http/access-keys.ts'
import { createPeopleTestbed } from '../../http/signed-in.ts'

const restrictions = { protections: { approvals: 1 }, freezes: { until: '2099-01-01T00:00:00Z' } }
const off = { environments: { production: { enabled: false } } }

/** `pay` is off in staging, and was turned on in production before the restriction. */
async function createNode(restriction: keyof typeof restrictions) {
  const node = await createPeopleTestbed()
  const admin = node.as.bind(null, adminKey)
  const versionOf = ({ json }: { json: unknown }) => ({ version: (json as { version: string }).version })
  for (const name of ['staging', 'production']) await admin('PUT', `/environments/${name}`)
  const created = versionOf(await admin('POST', '/flags', { key: 'pay' }))
  const turnedOn = versionOf(await admin('PATCH', '/flags/pay?environment=production', { enabled: true }))
  await admin('PUT', `/${restriction}/production`, restrictions[restriction])
  const isOn = () => node.catalog.ruleset.find('default', 'production', 'pay')?.isOn(Date.now())
  return { node, ada: node.as.bind(null, node.session('ada')), created, turnedOn, isOn }
}

describe.each(['protections', 'freezes'] as const)('with %s', (restriction) => {
  test.each([
    ['PATCH', '/flags/pay?environment=production', { enabled: false, rolloutPercentage: 0 }],
    ['PATCH', '/flags', { pay: off }],
    ['PUT', '/flags/pay?environment=production', { enabled: false }],
    ['PUT', '/flags/pay', off],
    ['POST', '/import', { flags: [{ key: 'pay', ...off }] }],
  ] as const)('%s %s with %j turns a flag off right away', async (method, url, body) => {
    const { ada, isOn } = await createNode(restriction)
    expect((await ada(method, url, body)).status).toBe(200)
    expect(isOn()).toBe(false)
  })

  test('a write that only happens to turn a flag off is not exempt', async () => {
    const { ada, created, turnedOn, isOn } = await createNode(restriction)
    const responses = [
      await ada('PATCH', '/flags?from=staging&environment=production', {}),
      await ada('POST', '/flags/pay/rollback', created),
      await ada('POST', '/undo', turnedOn),
      await ada('POST', '/import', { flags: [{ key: 'pay', owner: 'billing' }] }),
      await ada('PATCH', '/flags/pay', { environments: { production: null } }),
    ]
    expect(responses.map(({ status }) => status)).toEqual([403, 403, 403, 403, 403])
    expect(isOn()).toBe(true)
  })

  test('a new flag is exempt only if being off does not serve true', async () => {
    const { ada } = await createNode(restriction)
    expect((await ada('POST', '/flags', { key: 'fresh', offVariation: 'on' })).status).toBe(403)
    expect((await ada('POST', '/flags', { key: 'fresh' })).status).toBe(201)
  })
})

test('a proposed copy that turns a flag off needs another person', async () => {
  const { node, ada, isOn } = await createNode('protections')
  const { json } = await ada('PATCH', '/flags?from=staging&environment=production&propose=true', {})
  const path = `/proposals/${(json as { id: string }).id}`
  expect((await ada('POST', `${path}/apply`)).status).toBe(403)
  await node.as(node.session('bob'), 'POST', `${path}/approve`)
  expect(isOn()).toBe(false)
})
