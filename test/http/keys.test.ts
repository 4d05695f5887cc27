import { pino } from 'pino'
import { expect, test, vi } from 'vitest'
import { adminKey, createGuardedTestbed } from './access-keys.ts'
import { createTestbed } from './testbed.ts'

interface MadeKey {
  readonly id: string
  readonly secret: string
}

test('a key is created once, works immediately, is listed without its secret, and fails after its revocation', async () => {
  const { as } = await createGuardedTestbed()
  const wanted = { name: 'ci', role: 'write', namespaces: ['a'], environments: ['qa'], rateLimit: 5 }
  const made = await as(adminKey, 'POST', '/keys', { ...wanted, expiresAt: '2099-01-01T00:00:00Z' })
  expect(made.status).toBe(201)
  expect(made.json).toMatchObject({ ...wanted, createdBy: 'admin' })
  const { id, secret } = made.json as MadeKey
  expect(secret).toMatch(/^flags_[0-9a-f]{16}_[\w-]{43}$/)
  const listed = await as(adminKey, 'GET', '/keys')
  expect(listed.json).toMatchObject({ keys: [{ id, ...wanted }] })
  expect(listed.text).not.toContain(secret)

  expect((await as(secret, 'GET', '/flags')).status).toBe(200)
  expect((await as(adminKey, 'DELETE', `/keys/${id}`)).status).toBe(204)
  expect((await as(secret, 'GET', '/flags')).status).toBe(401)
  expect((await as(adminKey, 'DELETE', `/keys/${id}`)).status).toBe(404)
  expect((await as(adminKey, 'GET', '/keys')).json).toEqual({ keys: [] })
})

test('a key is listed with when it was last used, be it by an open stream alone', async () => {
  const { as, makeKey, app } = await createGuardedTestbed()
  const secret = await makeKey({ name: 'shop' })
  const lastUsed = async () =>
    ((await as(adminKey, 'GET', '/keys')).json as { keys: { lastUsedAt?: string }[] }).keys[0]?.lastUsedAt
  expect(await lastUsed()).toBeUndefined()
  vi.setSystemTime(Date.parse('2099-01-01T00:00:00Z'))
  try {
    await as(secret, 'GET', '/flags')
    expect(await lastUsed()).toBe('2099-01-01T00:00:00.000Z')
    const url = await app.listen({ host: '127.0.0.1', port: 0 })
    const stream = await fetch(`${url}/stream`, { headers: { 'x-api-key': secret } })
    vi.setSystemTime(Date.parse('2099-01-02T00:00:00Z'))
    // Creating another key makes the node check all streams.
    await makeKey({ name: 'other' })
    expect(await lastUsed()).toBe('2099-01-02T00:00:00.000Z')
    await stream.body?.cancel()
  } finally {
    vi.useRealTimers()
  }
})

test('a key stops at the moment at which it expires, though it was used right before', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  vi.setSystemTime(Date.parse('2099-01-01T00:00:00Z'))
  try {
    const secret = await makeKey({ expiresAt: '2099-01-01T01:00:00+01:00' })
    expect((await as(secret, 'GET', '/flags')).status).toBe(401)
    const now = { name: 'x', role: 'read', expiresAt: '2099-01-01T00:00:00Z' }
    expect((await as(adminKey, 'POST', '/keys', now)).status).toBe(422)
    const later = await makeKey({ expiresAt: '2099-01-01T00:00:05Z' })
    expect((await as(later, 'GET', '/flags')).status).toBe(200)
    vi.setSystemTime(Date.parse('2099-01-01T00:00:05Z'))
    expect((await as(later, 'GET', '/flags')).status).toBe(401)
  } finally {
    vi.useRealTimers()
  }
})

test('a secret is nowhere: not in logs, errors, exports, metrics, nor in what is replicated', async () => {
  const { as, log, replica } = await createGuardedTestbed()
  const { secret, id } = (await as(adminKey, 'POST', '/keys', { name: 'ci', role: 'write' })).json as MadeKey
  await as(secret, 'POST', '/flags', { key: 'f' })
  const rejection = await as(`${secret}x`, 'GET', '/flags')
  const responses = [rejection, await as(adminKey, 'GET', '/export'), await as(adminKey, 'GET', '/metrics')]
  const stored = [...replica.records()].map(({ key, value }) => key + new TextDecoder().decode(value ?? undefined))
  const random = secret.slice(`flags_${id}_`.length)
  const everything = [...responses.map((response) => response.text), JSON.stringify(log), ...stored].join('\n')
  expect(everything).toContain(id)
  for (const hidden of [random, adminKey]) expect(everything).not.toContain(hidden)
})

test('who is confined makes, sees and revokes only keys that are confined to no more', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  const team = await makeKey({ role: 'admin', namespaces: ['a', 'a2'] })
  const other = (await as(adminKey, 'POST', '/keys', { name: 'b', role: 'read', namespaces: ['b'] })).json as MadeKey
  for (const namespaces of [undefined, ['b'], ['a', 'b']]) {
    expect((await as(team, 'POST', '/keys', { name: 'x', role: 'read', namespaces })).status).toBe(403)
  }
  const own = await as(team, 'POST', '/keys', { name: 'x', role: 'admin', namespaces: ['a'], environments: ['qa'] })
  expect(own.status).toBe(201)
  const seen = (await as(team, 'GET', '/keys')).json as { keys: { namespaces: string[] }[] }
  expect(seen.keys.map((key) => key.namespaces)).toEqual([['a', 'a2'], ['a']])
  expect((await as(team, 'DELETE', `/keys/${other.id}`)).status).toBe(403)
  expect((await as(team, 'DELETE', `/keys/${(own.json as MadeKey).id}`)).status).toBe(204)
})

test('who is confined to environments mints no key that sees others', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  const team = await makeKey({ role: 'admin', environments: ['qa', 'staging'] })
  await as(adminKey, 'POST', '/keys', { name: 'p', role: 'read', environments: ['production'] })
  for (const environments of [undefined, ['production'], ['qa', 'production']]) {
    expect((await as(team, 'POST', '/keys', { name: 'x', role: 'read', environments })).status).toBe(403)
  }
  expect((await as(team, 'POST', '/keys', { name: 'x', role: 'read', environments: ['qa'] })).status).toBe(201)
  const seen = (await as(team, 'GET', '/keys')).json as { keys: { environments: string[] }[] }
  expect(seen.keys.map((key) => key.environments)).toEqual([['qa', 'staging'], ['qa']])
})

test('a key cannot create another one that outlives it', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  const maker = await makeKey({ role: 'admin', expiresAt: '2099-01-01T00:00:00Z' })
  const make = async (expiresAt?: string) =>
    (await as(maker, 'POST', '/keys', { name: 'x', role: 'read', ...(expiresAt !== undefined && { expiresAt }) }))
      .status
  expect(await make()).toBe(403)
  expect(await make('2099-01-01T00:00:00.001Z')).toBe(403)
  expect(await make('2099-01-01T01:00:00+01:00')).toBe(201)
  expect(await make('2098-12-31T23:59:59Z')).toBe(201)
})

test('a key whose speed was chosen, or that is confined, makes no faster one', async () => {
  const { as, makeKey } = await createGuardedTestbed({ rateLimitPerMinute: 1_000 })
  const slow = await makeKey({ role: 'admin', rateLimit: 50 })
  const confined = await makeKey({ role: 'admin', namespaces: ['a'] })
  const [unbounded, free] = [await makeKey({ role: 'admin', rateLimit: 0 }), await makeKey({ role: 'admin' })]
  const rows: [secret: string, rateLimit: number | undefined, status: number][] = [
    [slow, undefined, 403],
    [slow, 0, 403],
    [slow, 51, 403],
    [slow, 50, 201],
    [confined, 0, 403],
    [confined, 1_001, 403],
    [confined, undefined, 201],
    [confined, 1_000, 201],
    [unbounded, 0, 201],
    [free, 0, 201],
    [free, 5_000, 201],
    [adminKey, 0, 201],
  ]
  for (const [i, [secret, rateLimit, status]] of rows.entries()) {
    const body = { name: 'x', role: 'read', namespaces: ['a'], ...(rateLimit !== undefined && { rateLimit }) }
    expect([i, (await as(secret, 'POST', '/keys', body)).status]).toEqual([i, status])
  }
})

test('a secret or a context in a URL stands in no line of the log, however it was put there', async () => {
  const lines: string[] = []
  const logger = pino({ level: 'debug' }, { write: (line: string) => lines.push(line) })
  const { as } = await createGuardedTestbed({}, { logger })
  const { secret, id } = (await as(adminKey, 'POST', '/keys', { name: 'ci', role: 'write' })).json as MadeKey
  const random = secret.slice(-43)
  const escaped = secret.replaceAll('_', '%5F')
  for (const url of [`/keys/${secret}`, `/keys/${escaped}`]) await as(adminKey, 'DELETE', url)
  for (const name of ['api_key', 'apikey', 'X-API-Key', 'key', 'api%5fkey', 'access_token']) {
    await as(adminKey, 'GET', `/flags?limit=1&${name}=${adminKey}`)
    await as(adminKey, 'GET', `/flags?${name}=${secret}&limit=1`)
  }
  await as(adminKey, 'GET', `/flags/${secret}?user_id=u1`)
  await as(secret, 'GET', `/flags?unknown=${escaped}`)
  await as(adminKey, 'GET', '/flags?unknown=flags_session_made-up-token')
  await as(adminKey, 'GET', '/flags?unknown=flags_login_made-up-login')
  const context = Buffer.from('{"key":"grace"}').toString('base64url')
  await as(adminKey, 'GET', `/ld/msdk/evalx/contexts/${context}`)
  const text = lines.join('')
  for (const hidden of [random, adminKey, 'made-up-token', 'made-up-login', context]) expect(text).not.toContain(hidden)
  expect(text).toContain(`/keys/flags_${id}_***`)
  expect(text).toContain('limit=***&api_key=***')
  expect(text).toContain('user_id=***')
})

test('a key that makes no sense is rejected with the path of each fault', async () => {
  const { as } = await createGuardedTestbed()
  const bad = [
    [{ role: 'read' }, 'name'],
    [{ name: 'x' }, 'role'],
    [{ name: 'x', role: 'owner' }, 'role'],
    [{ name: 'x\n', role: 'read' }, 'name'],
    [{ name: 'x', role: 'read', namespaces: [] }, 'namespaces'],
    [{ name: 'x', role: 'read', namespaces: ['a b'] }, 'namespaces[0]'],
    [{ name: 'x', role: 'read', expiresAt: 'tomorrow' }, 'expiresAt'],
    [{ name: 'x', role: 'read', rateLimit: -1 }, 'rateLimit'],
    [{ name: 'x', role: 'read', extra: 1 }, 'extra'],
  ] as const
  for (const [body, path] of bad) {
    const response = await as(adminKey, 'POST', '/keys', body)
    expect([path, response.status]).toEqual([path, 400])
    expect(response.json).toMatchObject({ errors: [{ path }] })
  }
})

test('a key that would have expired already is not made', async () => {
  const { as, catalog } = await createGuardedTestbed()
  const response = await as(adminKey, 'POST', '/keys', { name: 'x', role: 'read', expiresAt: '2020-01-01T00:00:00Z' })
  expect(response.json).toMatchObject({ status: 422, errors: [{ path: 'expiresAt' }] })
  expect(catalog.keys.list()).toEqual([])
})

test('who wrote, and with which key, is known to the history', async () => {
  const { as, catalog } = await createGuardedTestbed()
  const made = (await as(adminKey, 'POST', '/keys', { name: 'ci', role: 'write' })).json as MadeKey
  const created = await as(made.secret, 'POST', '/flags', { key: 'f' })
  expect(created.json).toMatchObject({ updatedBy: 'ci' })
  const [entry] = catalog.flags.history('default', 'f')
  expect(entry?.actor).toEqual({ id: made.id, name: 'ci', from: '127.0.0.1' })
})

test.each([
  [{ browser: true }, ['namespaces', 'environments']],
  [{ browser: true, namespaces: ['shop'] }, ['environments']],
  [{ browser: true, namespaces: ['shop'], environments: ['qa'] }, undefined],
  [{}, undefined],
])(
  'a browser key that sees more than one namespace or environment comes with a warning: %j',
  async (restrictions, paths) => {
    const { as } = await createGuardedTestbed()
    await as(adminKey, 'POST', '/flags?namespace=shop', { key: 'f', environments: { qa: { enabled: true } } })
    const { status, json } = await as(adminKey, 'POST', '/keys', { name: 'page', role: 'evaluate', ...restrictions })
    expect(status).toBe(201)
    expect((json as { warnings?: { path: string }[] }).warnings?.map(({ path }) => path)).toEqual(paths)
  },
)

test('a key comes with a warning if the node ignores keys', async () => {
  const { send } = await createTestbed()
  const { status, json } = await send('POST', '/keys', { name: 'shop', role: 'evaluate' })
  expect(status).toBe(201)
  expect(json).toMatchObject({
    warnings: [{ code: 'KEYS_NOT_IN_FORCE', message: expect.stringContaining('FLAGS_ADMIN_KEY') }],
  })
})
