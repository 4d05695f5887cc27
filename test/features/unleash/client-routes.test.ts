import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { adminKey, createGuardedTestbed } from '../../http/access-keys.ts'
import { createTestbed } from '../../http/testbed.ts'

const url = '/api/client/features'

test('an SDK that asks for another environment does not have its features, though nothing has changed', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true, environments: { qa: { enabled: false } } })
  const headers = { 'if-none-match': String((await send('GET', url)).headers.etag) }
  expect((await send('GET', url, undefined, headers)).status).toBe(304)
  const other = await send('GET', url, undefined, { ...headers, 'flags-environment': 'qa' })
  expect(other).toMatchObject({ status: 200, json: { features: [{ name: 'a', enabled: false }] } })
})

test('environments that callers make up are one, and are complained of once', async () => {
  const { send, log } = await createTestbed()
  await send('POST', '/flags', { key: 'shared', rolloutPercentage: 25 })
  const etags = new Set<unknown>()
  for (const environment of ['a', 'b', 'c'])
    etags.add((await send('GET', url, undefined, { 'flags-environment': environment })).headers.etag)
  expect(etags.size).toBe(1)
  expect(log.filter(({ msg }) => String(msg).includes('unleash SDKs'))).toHaveLength(1)
})

test('features are sent compressed to SDKs that take it', async () => {
  const { app, send } = await createTestbed()
  const flags = Array.from({ length: 50 }, (_, i) => ({ key: `flag-${i}`, enabled: true }))
  await send('POST', '/import', { flags })
  const { headers, rawPayload } = await app.inject({ url, headers: { 'accept-encoding': 'gzip' } })
  expect(headers['content-encoding']).toBe('gzip')
  expect(JSON.parse(gunzipSync(rawPayload).toString()).features).toHaveLength(50)
})

test('the key of a page reads no features, which contain user ids, and evaluates through the frontend API', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  await as(adminKey, 'POST', '/flags', { key: 'vip', enabled: true, overrides: { targetingKey: { alice: 'on' } } })
  const page = await makeKey({ role: 'evaluate', browser: true })
  for (const path of ['features', 'delta', 'streaming'])
    expect([path, (await as(page, 'GET', `/api/client/${path}`)).status]).toEqual([path, 403])
  expect((await as(page, 'GET', '/api/frontend?userId=alice')).json).toMatchObject({ toggles: [{ name: 'vip' }] })
  expect((await as(page, 'POST', '/api/frontend/client/metrics', {})).status).toBe(202)
})
