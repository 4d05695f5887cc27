import { expect, test } from 'vitest'
import { adminKey, createGuardedTestbed } from './access-keys.ts'

const token = '*:production.5a1d8f0c3b7e49d2a6f1c8e07b3d9a42'
const earlier = `flags_0123456789abcdef_${'a'.repeat(43)}`
const app = { name: 'app', role: 'evaluate', browser: true }

test('an app keeps its token of another server until the key is revoked, and no node stores the token', async () => {
  const { as, send, replica, log } = await createGuardedTestbed({}, {})
  const statusOfApp = async () => (await send('GET', '/api/frontend', undefined, { authorization: token })).status
  expect(await statusOfApp()).toBe(401)
  const made = await as(adminKey, 'POST', '/keys', { ...app, secret: token })
  expect(made).toMatchObject({ status: 201, json: { secret: token } })
  expect(await statusOfApp()).toBe(200)
  expect((await as(token, 'GET', '/keys')).status).toBe(403)
  expect((await as(adminKey, 'POST', '/keys', { ...app, secret: token })).status).toBe(409)
  const { id } = made.json as { id: string }
  const stored = Buffer.from(replica.get(`apikey|${id}`)?.value ?? []).toString()
  expect(stored).toContain('evaluate')
  const shown = [(await as(adminKey, 'GET', '/keys')).text, (await as(adminKey, 'GET', '/audit')).text]
  expect(JSON.stringify([stored, shown, log])).not.toContain(token)
  await as(adminKey, 'DELETE', `/keys/${id}`)
  expect(await statusOfApp()).toBe(401)
})

test('the secret of a key of another mesh keeps its id, which no later key can have', async () => {
  const { as } = await createGuardedTestbed({}, {})
  const create = (secret: string) => as(adminKey, 'POST', '/keys', { ...app, secret })
  expect((await create(earlier)).json).toMatchObject({ id: '0123456789abcdef' })
  expect((await as(earlier, 'GET', '/api/frontend')).status).toBe(200)
  expect((await create(earlier.replace(/a$/, 'b'))).status).toBe(409)
  await as(adminKey, 'DELETE', '/keys/0123456789abcdef')
  expect((await create(earlier)).status).toBe(409)
})

test('a secret is rejected if it is short or could be another credential, and for restricted administrators', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  await as(adminKey, 'POST', '/flags', { key: 'f' })
  const rejected = [
    ...['short', 'with a blank in the secret', adminKey, 'flags_session_0123456789'].map((secret) => ({
      ...app,
      secret,
    })),
    { name: 'monitor', role: 'alert', alert: { flag: 'f' }, secret: token },
  ]
  for (const key of rejected)
    expect((await as(adminKey, 'POST', '/keys', key)).json).toMatchObject({
      errors: [{ path: 'secret' }],
    })
  const restricted = await makeKey({ role: 'admin', namespaces: ['shop'] })
  expect((await as(restricted, 'POST', '/keys', { ...app, namespaces: ['shop'], secret: token })).status).toBe(403)
})
