import { expect, test, vi } from 'vitest'
import { isInScope } from '../../../src/features/webhooks/webhook-scope.ts'
import { adminKey } from '../../http/access-keys.ts'
import { createPeopleTestbed } from '../../http/signed-in.ts'
import { writeAs } from '../../support/write-as.ts'
import { webhooksOf } from './memory-webhooks.ts'
import { receive } from './receiver.ts'
import { connectWebhooks } from './webhooks-testbed.ts'

test('a change counts for every environment that it reaches', async () => {
  const { as, catalog } = await createPeopleTestbed()
  const admin = as.bind(null, adminKey)
  const both = ['staging', 'production']
  async function listReached(...request: Parameters<typeof admin>) {
    const known = new Set(catalog.log.query({ limit: 100 }).entries.map(({ id }) => id))
    expect((await admin(...request)).status).toBeLessThan(300)
    const entries = catalog.log.query({ limit: 100 }).entries.filter(({ id }) => !known.has(id))
    return both.filter((name) => entries.some((entry) => isInScope(catalog, { environments: [name] }, entry)))
  }
  await admin('POST', '/init', { environments: both })
  await admin('PUT', '/segments/beta', { included: ['ann'] })
  expect(
    await listReached('POST', '/flags', {
      key: 'pay',
      rules: [{ if: { segment: 'beta' }, serve: { variation: 'on' } }],
    }),
  ).toEqual(both)
  expect(await listReached('PATCH', '/flags/pay?environment=staging', { enabled: true })).toEqual(['staging'])
  expect(await listReached('PATCH', '/flags/pay', { owner: 'billing' })).toEqual(both)
  expect(await listReached('PATCH', '/segments/beta', { included: ['bob'] })).toEqual(both)
  expect(await listReached('PATCH', '/segments/beta?environment=staging', {})).toEqual(['staging'])
  expect(await listReached('PATCH', '/segments/beta', { included: ['cat'] })).toEqual(['production'])
  expect(await listReached('PUT', '/protections/production', { approvals: 1 })).toEqual(['production'])
  expect(await listReached('PATCH', '/flags/pay?environment=production&propose=true', { enabled: true })).toEqual([
    'production',
  ])
  const { proposals } = (await admin('GET', '/proposals')).json as { proposals: { id: string }[] }
  expect(await listReached('DELETE', `/proposals/${proposals[0]?.id}`)).toEqual(['production'])
})

test('a webhook for one namespace gets no messages about others', async () => {
  const { catalog, replica, nodes } = connectWebhooks(1)
  const actor = { id: 'anonymous', name: 'anonymous', from: '127.0.0.1' }
  const { received, url } = await receive(() => [200])
  await webhooksOf(catalog).create({ url, events: ['flag.changed'], namespaces: ['shop'] }, writeAs(actor))
  for (const namespace of ['search', 'shop']) await catalog.flags.create(namespace, { key: 'pay' }, writeAs(actor))
  nodes[0]?.onEvent({ type: 'changed', keys: Array.from(replica.records(), ({ key }) => key), local: true })
  const isDone = () => {
    vi.advanceTimersByTime(1_000)
    return received.length > 0 && nodes[0]?.waiting() === 0
  }
  await expect.poll(isDone, { interval: 5 }).toBe(true)
  expect(received).toMatchObject([{ body: expect.stringContaining('"namespace":"shop"') }])
})
