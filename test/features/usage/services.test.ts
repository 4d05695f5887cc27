import { expect, test } from 'vitest'
import { adminKey } from '../../http/access-keys.ts'
import { createNewTestbed } from '../../http/testbed.ts'

test('usage names the keys that evaluate a flag, and counts the evaluations of each environment', async () => {
  const { send } = await createNewTestbed({ adminKey })
  const as = (key: string) => ({ 'x-api-key': key, 'user-agent': 'python-requests/2.32' })
  const secretOf = async (key: object) =>
    ((await send('POST', '/keys', key, as(adminKey))).json as { readonly secret: string }).secret
  const read = async (path: string, key = adminKey) => (await send('GET', path, undefined, as(key))).json
  await send('PUT', '/environments/production', undefined, as(adminKey))
  await send('POST', '/flags', { key: 'sale', expectedUntil: '2026-01-31T00:00:00Z' }, as(adminKey))
  const environments = ['production']
  await read('/flags/sale/evaluate', await secretOf({ name: 'orders-api', role: 'evaluate', environments }))
  const worker = await secretOf({ name: 'mail-worker', role: 'evaluate', environments })
  await send('POST', '/ofrep/v1/evaluate/flags', { context: { targetingKey: 'ann' } }, as(worker))

  const senders = { clients: ['python-requests'], services: ['mail-worker', 'orders-api'] }
  expect(await read('/flags/sale/usage')).toMatchObject(senders)
  expect(await read('/reports/stale')).toMatchObject({ flags: [{ blockedBy: senders }] })
  const restricted = await secretOf({ name: 'tester', role: 'read', environments })
  expect(await read('/flags/sale/usage', restricted)).not.toHaveProperty('services')
  expect(await read('/usage/environments')).toEqual({
    environments: [
      { name: 'default', startsOff: false, evaluations: 0 },
      { name: 'production', startsOff: true, evaluations: 2 },
    ],
  })
})
