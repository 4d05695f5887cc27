import { afterEach, expect, test, vi } from 'vitest'
import { adminKey, createGuardedTestbed } from './access-keys.ts'
import { createPeopleTestbed } from './signed-in.ts'
import { createTestbed } from './testbed.ts'

afterEach(() => vi.useRealTimers())

const cookieOf = ({ headers }: { readonly headers: Readonly<Record<string, unknown>> }) => String(headers['set-cookie'])

test('a cookie that scripts cannot read restores the login of a page for a day, at every node and for no other route', async () => {
  const [node, other] = [await createGuardedTestbed(), await createGuardedTestbed()]
  const set = cookieOf(await node.as(adminKey, 'POST', '/login', undefined, { origin: 'https://flags.example' }))
  expect(set).toMatch(/^flags-login=flags_login_[\w-]+; Max-Age=86400; HttpOnly; SameSite=Strict; Secure$/)
  expect(set).not.toContain(adminKey)
  const cookie = `theme=dark; ${set.split(';')[0]}`
  expect((await other.send('GET', '/whoami', undefined, { cookie })).status).toBe(401)
  const { token } = (await other.send('GET', '/login', undefined, { cookie })).json as { token: string }
  expect((await other.as(token, 'GET', '/whoami')).json).toMatchObject({ id: 'admin' })

  vi.useFakeTimers({ now: Date.now() + 23 * 3_600_000, toFake: ['Date'] })
  // A token cannot extend itself.
  const renewed = cookieOf(await other.as(token, 'POST', '/login')).split(';')[0]
  vi.useFakeTimers({ now: Date.now() + 2 * 3_600_000, toFake: ['Date'] })
  expect((await other.as(token, 'GET', '/whoami')).status).toBe(401)
  expect((await other.send('GET', '/login', undefined, { cookie: String(renewed) })).json).toEqual({ token: null })
})

test('a login has the rights of its key, and ends with it', async () => {
  const node = await createGuardedTestbed()
  const secret = await node.makeKey({ name: 'reader', namespaces: ['web'] })
  const token = cookieOf(await node.as(secret, 'POST', '/login')).match(/=([\w-]+)/)?.[1] as string
  const { json } = await node.as(token, 'GET', '/whoami')
  expect(json).toMatchObject({ name: 'reader', role: 'read', namespaces: ['web'] })
  expect((await node.as(token, 'POST', '/flags?namespace=web', { key: 'a' })).status).toBe(403)
  await node.as(adminKey, 'DELETE', `/keys/${(json as { id: string }).id}`)
  expect((await node.as(token, 'GET', '/whoami')).status).toBe(401)
  expect((await node.as(await node.makeKey({ role: 'evaluate' }), 'POST', '/login')).status).toBe(403)
})

test('sessions of people and nodes without keys get no cookie', async () => {
  const node = await createPeopleTestbed()
  const responses = [
    await node.as(node.session('ada'), 'POST', '/login'),
    await (await createTestbed()).send('POST', '/login'),
  ]
  expect(responses.map(({ json }) => json)).toMatchObject([{ code: 'INVALID' }, { code: 'NOT_FOUND' }])
  expect(responses.map(({ headers }) => headers['set-cookie'])).toEqual([undefined, undefined])
})
