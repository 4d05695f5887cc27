import { expect, test } from 'vitest'
import { FlagsClient } from '../../src/sdk/index.ts'
import { until } from '../sdk/testbed.ts'
import { adminKey, createGuardedTestbed } from './access-keys.ts'
import { recordingFetch } from './recording-fetch.ts'

const secret = 'db-pool-size'
const flags = [
  { key: secret, availableTo: ['server'], enabled: true },
  { key: 'banner', enabled: true },
  { key: 'both', availableTo: ['server', 'page'], enabled: true },
]

async function startShop() {
  const bed = await createGuardedTestbed()
  await bed.as(adminKey, 'POST', '/import', { flags })
  const pageKey = await bed.makeKey({ name: 'page', role: 'evaluate', browser: true })
  return { ...bed, pageKey, serverKey: await bed.makeKey({ name: 'server', role: 'evaluate' }) }
}

const single = { flagKey: secret, default: false }

const lists = [
  ['POST', '/ofrep/v1/evaluate/flags', {}],
  ['POST', `/ofrep/v1/evaluate/flags?keys=${secret}`, {}],
  ['GET', '/features', undefined],
  ['GET', '/ruleset', undefined],
  ['GET', `/ruleset?keys=${secret}`, undefined],
  ['GET', '/api/frontend/all', undefined],
] as const

test('lists contain a flag for servers only for server keys', async () => {
  const { as, serverKey, pageKey } = await startShop()
  for (const [method, path, body] of lists) {
    const [forServer, forPage] = [await as(serverKey, method, path, body), await as(pageKey, method, path, body)]
    expect([path, forServer.status, forPage.status]).toEqual([path, 200, 200])
    expect([path, forServer.text.includes(secret), forPage.text.includes(secret)]).toEqual([path, true, false])
    const etag = { 'if-none-match': String(forServer.headers.etag) }
    if (method === 'POST') expect((await as(pageKey, method, path, body, etag)).status).toBe(200)
  }
})

test('pages receive only segments of their own flags', async () => {
  const { as, serverKey, pageKey } = await startShop()
  const inSegment = (segment: string) => ({ rules: [{ if: { segment }, serve: { variation: 'on' } }] })
  const segments = ['staff', 'secret-customers', 'partners'].map((key) => ({ key, included: ['ann'] }))
  const nested = { key: 'visitors', if: { segment: 'partners' } }
  const rules = [
    { ...flags[0], ...inSegment('secret-customers') },
    { ...flags[1], ...inSegment('visitors') },
  ]
  await as(adminKey, 'POST', '/import', { segments: [...segments, nested], flags: rules })
  const keysFor = async (key: string) => {
    const { segments: sent } = (await as(key, 'GET', '/ruleset')).json as { segments: { key: string }[] }
    return sent.map((segment) => segment.key).sort()
  }
  expect(await keysFor(serverKey)).toEqual(['partners', 'secret-customers', 'staff', 'visitors'])
  expect(await keysFor(pageKey)).toEqual(['partners', 'visitors'])
})

const evaluations = [
  ['POST', `/ofrep/v1/evaluate/flags/${secret}`, {}],
  ['GET', `/flags/${secret}/evaluate?default=false`, undefined],
  ['POST', '/evaluate', single],
  ['POST', '/evaluate/batch', { requests: [single] }],
  ['GET', `/api/frontend/features/${secret}`, undefined],
] as const

test('browser keys do not find a flag for servers only', async () => {
  const { as, serverKey, pageKey } = await startShop()
  for (const [method, path, body] of evaluations) {
    expect((await as(serverKey, method, path, body)).text).toMatch(/true/)
    const { text } = await as(pageKey, method, path, body)
    expect(text).toContain('FLAG_NOT_FOUND')
    expect(text).not.toContain('true')
  }
})

test('the stream of a page never contains the key of a flag for servers only, or of its segments', async () => {
  const bed = await startShop()
  const { pageKey } = bed
  const url = await bed.app.listen({ host: '127.0.0.1', port: 0 })
  const { fetch: recording, received: seen } = recordingFetch()
  const client = await FlagsClient.connect({ urls: [url], apiKey: pageKey, fetch: recording })
  const patch = (key: string, body: object) => bed.as(adminKey, 'PATCH', `/flags/${key}`, body)
  await patch(secret, { enabled: false })
  await patch(secret, { owner: 'db' })
  const withSegment = (segment: string) => ({ rules: [{ if: { segment }, serve: { variation: 'on' } }] })
  await bed.as(adminKey, 'POST', '/segments', { key: `${secret}-users`, included: ['ann'] })
  await patch(secret, withSegment(`${secret}-users`))
  await bed.as(adminKey, 'PATCH', `/segments/${secret}-users`, { included: ['bob'] })
  await bed.as(adminKey, 'POST', '/segments', { key: 'partners', included: [] })
  await patch('banner', { ...withSegment('partners'), fallthrough: { variation: 'off' } })
  await until(() => !client.isEnabled('banner', { targetingKey: 'ann' }))
  await bed.as(adminKey, 'PATCH', '/segments/partners', { included: ['ann'] })
  await until(() => client.isEnabled('banner', { targetingKey: 'ann' }))
  await bed.as(adminKey, 'POST', '/flags', { ...flags[0], key: `${secret}-2` })
  await bed.as(adminKey, 'DELETE', `/flags/${secret}-2`)
  await patch('banner', { enabled: false })
  await until(() => !client.isEnabled('banner'))
  await patch('both', { availableTo: ['server'] })
  await until(() => !client.keys().includes('both'))
  await patch('both', { availableTo: null })
  await until(() => client.isEnabled('both'))
  await client.close()
  expect(seen.join('')).toContain('banner')
  expect(seen.join('')).not.toContain(secret)
})

test('a flag that browser apps receive cannot refer to a flag for servers only', async () => {
  const bed = await startShop()
  const prerequisites = [{ flag: secret, variations: ['on'] }]
  const rejected = await bed.as(adminKey, 'POST', '/flags', { key: 'new', prerequisites })
  expect(rejected.json).toMatchObject({ status: 422, errors: [{ path: 'prerequisites[0].flag' }] })
  const own = await bed.as(adminKey, 'POST', '/flags', { key: 'new', prerequisites, availableTo: ['server'] })
  expect(own.status).toBe(201)
  await bed.as(adminKey, 'POST', '/flags', { key: 'newer', prerequisites: [{ flag: 'banner', variations: ['on'] }] })
  const hidden = await bed.as(adminKey, 'PATCH', '/flags/banner', { availableTo: ['server'] })
  expect(hidden.json).toMatchObject({ status: 422, errors: [{ path: 'availableTo' }] })
})
