import { expect, test } from 'vitest'
import { webhooksMax } from '../../../src/base/limits.ts'
import { createTestbed } from '../../http/testbed.ts'
import { webhooksOf, withSender } from './memory-webhooks.ts'

const webhook = { url: 'https://ci.example/flags', events: ['flag.changed'] }

test('a webhook is made, listed without its secret, and deleted; the audit log says who did it', async () => {
  const { send, catalog } = await createTestbed()
  const made = await send('POST', '/hooks', webhook)
  expect(made.status).toBe(201)
  expect(made.headers['cache-control']).toBe('no-store')
  const { secret, ...shown } = made.json as { secret: string; id: string }
  expect(Buffer.from(secret.slice('whsec_'.length), 'base64').length).toBe(32)
  expect(shown).toMatchObject({ ...webhook, createdBy: 'anonymous' })
  expect((await send('GET', '/hooks')).json).toEqual({ hooks: [shown] })
  expect((await send('DELETE', `/hooks/${shown.id}`)).status).toBe(204)
  expect((await send('GET', '/hooks')).json).toEqual({ hooks: [] })
  expect((await send('DELETE', `/hooks/${shown.id}`)).status).toBe(404)
  const audit = await send('GET', '/audit')
  expect(audit.text).toContain('"kind":"hook"')
  expect(audit.text).not.toContain(secret)
  expect(webhooksOf(catalog).find(shown.id)).toBeUndefined()
})

test.each<[string, object, string]>([
  ['a URL that is no web address', { ...webhook, url: 'ftp://ci.example' }, 'url'],
  ['no event', { ...webhook, events: [] }, 'events'],
  ['an event that does not exist', { ...webhook, events: ['flag.changd'] }, 'events[0]'],
  ['a secret that is too short', { ...webhook, secret: 'whsec_abc' }, 'secret'],
])('%s is rejected by its path', async (_, body, path) => {
  const { send } = await createTestbed()
  const { status, json } = await send('POST', '/hooks', body)
  expect(status).toBe(400)
  expect(json).toMatchObject({ errors: [{ path }] })
})

test('only who administers everything makes webhooks: they tell of all namespaces', async () => {
  const adminKey = 'an admin key of 32 characters or more'
  const { send } = await createTestbed({ adminKey })
  const asAdmin = { 'x-api-key': adminKey }
  const keyFor = async (rights: object) => {
    const { json } = await send('POST', '/keys', { name: 'somebody', ...rights }, asAdmin)
    return { 'x-api-key': (json as { secret: string }).secret }
  }
  expect((await send('POST', '/hooks', webhook, await keyFor({ role: 'write' }))).status).toBe(403)
  expect((await send('POST', '/hooks', webhook, await keyFor({ role: 'admin', namespaces: ['shop'] }))).status).toBe(
    403,
  )
  expect((await send('POST', '/hooks', webhook, asAdmin)).status).toBe(201)
})

test('there is an end to how many there can be', async () => {
  const { send } = await createTestbed()
  for (let count = 0; count < webhooksMax; count++) expect((await send('POST', '/hooks', webhook)).status).toBe(201)
  const { status, json } = await send('POST', '/hooks', webhook)
  expect(status).toBe(400)
  expect(json).toMatchObject({ code: 'LIMIT_EXCEEDED' })
})

test('the last messages of a webhook are listed, and one is sent again', async () => {
  const delivery = {
    id: 'm1',
    type: 'flag.changed',
    key: 'a',
    at: '2026-01-01T00:00:00Z',
    delivered: false,
    answer: '500',
  }
  const { send } = await createTestbed(
    {},
    withSender({
      listDeliveries: () => [delivery],
      sendAgain: async (_, id) => (id === 'm1' ? { delivered: true, status: 200 } : undefined),
    }),
  )
  const { id } = (await send('POST', '/hooks', webhook)).json as { id: string }
  expect((await send('GET', `/hooks/${id}/deliveries`)).json).toEqual({ deliveries: [delivery] })
  expect((await send('POST', `/hooks/${id}/deliveries/m1/again`)).json).toEqual({ delivered: true, status: 200 })
  expect((await send('POST', `/hooks/${id}/deliveries/m2/again`)).status).toBe(404)
  expect((await send('GET', '/hooks/unknown/deliveries')).status).toBe(404)
})
