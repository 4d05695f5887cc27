// @module-tag heavy

import { once } from 'node:events'
import { connect } from 'node:net'
import { expect, test } from 'vitest'
import { adminKey, createGuardedTestbed } from './access-keys.ts'
import { createTestbed, type Testbed } from './testbed.ts'

/* Forms of paths, methods and parameters that clients send besides the documented ones. */

const one = '/ofrep/v1/evaluate/flags/'
const prefixes = ['', '/api/v1']

async function withFlag(flag: object, query = ''): Promise<Testbed> {
  const bed = await createTestbed()
  await create(bed, flag, query)
  return bed
}

async function create({ send }: Pick<Testbed, 'send'>, flag: object, query = ''): Promise<void> {
  const response = await send('POST', `/flags${query}`, flag)
  expect(response.status, response.text).toBe(201)
}

/** Sends these bytes to a listening node. Reads until the response is complete or the node closes the connection. */
async function sendRaw({ app }: Testbed, request: string): Promise<string> {
  const port = Number(new URL(await app.listen({ port: 0, host: '127.0.0.1' })).port)
  const socket = connect(port, '127.0.0.1')
  const signal = AbortSignal.timeout(60_000)
  let response = ''
  socket.setEncoding('latin1').on('data', (text: string) => {
    response += text
  })
  socket.write(request)
  await once(socket, 'close', { signal })
  return response
}

test('a bulk evaluation may end in a slash', async () => {
  const { send } = await withFlag({ key: 'f', enabled: true })
  for (const prefix of prefixes) {
    const response = await send('POST', `${prefix}/ofrep/v1/evaluate/flags/`, { context: {} })
    expect(response.status).toBe(200)
    expect(response.json).toMatchObject({ flags: [{ key: 'f', value: true }] })
  }
})

test('a key with a slash is served to clients that do not encode it', async () => {
  const bed = await withFlag({ key: 'team/checkout/v2', enabled: true })
  for (const prefix of prefixes) {
    for (const path of ['team/checkout/v2', 'team%2Fcheckout%2Fv2', 'team/checkout%2Fv2']) {
      const ofrep = await bed.send('POST', `${prefix}${one}${path}`, { context: {} })
      expect([path, ofrep.status, ofrep.json]).toMatchObject([path, 200, { key: 'team/checkout/v2', value: true }])
      const native = await bed.send('GET', `${prefix}/flags/${path}/evaluate?user_id=u`)
      expect([path, native.status, native.json]).toMatchObject([
        path,
        200,
        { flag_id: 'team/checkout/v2', value: true },
      ])
    }
  }
  const unknown = await bed.send('POST', `${one}team/other`, { context: {} })
  expect(unknown.json).toMatchObject({ key: 'team/other', errorCode: 'FLAG_NOT_FOUND' })
  expect((await bed.send('GET', '/flags/team/other/evaluate')).json).toMatchObject({ code: 'FLAG_NOT_FOUND' })
  expect((await bed.send('GET', '/flags/team/other/evaluate?default=true')).json).toMatchObject({ value: true })
})

test('the error of other routes explains how to encode a slash', async () => {
  const { send } = await withFlag({ key: 'team/checkout', enabled: true })
  for (const method of ['GET', 'PUT', 'DELETE'] as const) {
    const response = await send(method, '/flags/team/checkout')
    expect([method, response.status, response.json]).toMatchObject([method, 404, { code: 'NOT_FOUND' }])
    expect(response.text).toContain('%2F')
  }
  expect((await send('GET', '/flags/team%2Fcheckout')).status).toBe(200)
})

test('a key has the same rights for paths with unencoded slashes', async () => {
  const bed = await createGuardedTestbed()
  await create({ send: (...request) => bed.as(adminKey, ...request) }, { key: 'a/b', enabled: true })
  const confined = await bed.makeKey({ role: 'evaluate', namespaces: ['shop'] })
  const free = await bed.makeKey({ role: 'evaluate' })
  const asked = [
    ['GET', '/flags/a/b/evaluate?namespace=default', undefined],
    ['POST', `${one}a/b?namespace=default`, {}],
    ['POST', `${one}?namespace=default`, {}],
  ] as const
  for (const [method, url, body] of asked) {
    expect([url, (await bed.send(method, url, body)).status]).toEqual([url, 401])
    expect([url, (await bed.as(confined, method, url, body)).status]).toEqual([url, 403])
    expect([url, (await bed.as(free, method, url, body)).status]).toEqual([url, 200])
  }
})

test('a path that is not well encoded is answered as OFREP has it', async () => {
  const { send } = await createTestbed()
  for (const path of [`${one}%ZZ`, `/api/v1${one}%ZZ`]) {
    const response = await send('POST', path, { context: {} })
    expect(response.status).toBe(400)
    expect(response.json).toEqual({ key: '%ZZ', errorCode: 'PARSE_ERROR', errorDetails: expect.any(String) })
  }
  const long = await send('POST', `${one}${'x'.repeat(1_000)}`, { context: {} })
  expect([long.status, long.json]).toMatchObject([400, { key: 'x'.repeat(1_000), errorCode: 'PARSE_ERROR' }])
  expect((await send('GET', '/flags/%ZZ')).json).toMatchObject({ status: 400, code: 'MALFORMED' })
})

test('Flags-Min-Version is about the namespace that the header names', async () => {
  const bed = await withFlag({ key: 'x', enabled: true }, '?namespace=shop')
  const version = bed.catalog.flags.get('shop', 'x')?.version as string
  const headers = { 'flags-namespace': 'shop', 'flags-min-version': `x=${version}` }
  for (const path of [`${one}x`, one.slice(0, -1)]) {
    const response = await bed.send('POST', path, { context: {} }, headers)
    expect(response.status).toBe(200)
    expect(response.headers).not.toHaveProperty('flags-stale')
  }
  const elsewhere = await bed.send('POST', `${one}x?namespace=default`, { context: {} }, headers)
  expect(elsewhere.headers).toMatchObject({ 'flags-stale': 'true' })
  const native = await bed.send('GET', '/flags?namespace=shop', undefined, { 'flags-min-version': `x=${version}` })
  expect(native.headers).not.toHaveProperty('flags-stale')
})

const split = {
  key: 'f',
  description: 'shared',
  enabled: false,
  rules: [{ if: { attribute: 'plan', op: 'eq', values: ['pro'] }, serve: { variation: 'on' } }],
  fallthrough: { variation: 'off' },
  environments: { qa: { enabled: true } },
}

/** Returns the stored settings of a flag for one environment. */
function storedIn({ catalog }: Testbed, environment: string): unknown {
  const flag = catalog.flags.get('default', 'f')
  return environment === 'default' ? flag : flag?.environments?.[environment]
}

test('a PATCH with ?environment changes that environment and nothing else', async () => {
  const bed = await withFlag(split)
  const response = await bed.send('PATCH', '/flags/f?environment=prod', { enabled: true })
  expect(response.status, response.text).toBe(200)
  expect(response.json).toMatchObject({ environment: 'prod', enabled: true, description: 'shared' })
  expect(storedIn(bed, 'prod')).toEqual({ enabled: true })
  expect(storedIn(bed, 'qa')).toEqual({ enabled: true })
  expect(storedIn(bed, 'default')).toMatchObject({ enabled: false })
  await bed.send('PATCH', '/flags/f?environment=prod', { enabled: null, fallthrough: { variation: 'on' } })
  expect(storedIn(bed, 'prod')).toEqual({ fallthrough: { variation: 'on' } })
  const ofDefault = await bed.send('PATCH', '/flags/f?environment=default', { enabled: true })
  expect(ofDefault.status).toBe(200)
  expect(storedIn(bed, 'default')).toMatchObject({ enabled: true })
})

test('a PUT with ?environment replaces what that environment decides', async () => {
  const bed = await withFlag(split)
  const rollout = await bed.send('PUT', '/flags/f?environment=prod', { enabled: true, rolloutPercentage: 25 })
  expect(rollout.status, rollout.text).toBe(200)
  expect(storedIn(bed, 'prod')).toMatchObject({ enabled: true, fallthrough: { rollout: {} } })
  await bed.send('PUT', '/flags/f?environment=prod', { offVariation: 'on' })
  expect(storedIn(bed, 'prod')).toEqual({ offVariation: 'on' })
  expect(storedIn(bed, 'qa')).toEqual({ enabled: true })
  expect(storedIn(bed, 'default')).toMatchObject({ enabled: false, description: 'shared' })
  expect((await bed.send('PUT', '/flags/none?environment=prod', {})).status).toBe(404)
})

test('an environment from GET can be written with PUT, and keeps inheriting the same properties', async () => {
  const bed = await withFlag(split)
  const view = (await bed.send('GET', '/flags/f?environment=qa')).json as Record<string, unknown>
  const unchanged = await bed.send('PUT', '/flags/f?environment=qa', view)
  expect(unchanged.json).toEqual(view)
  expect(storedIn(bed, 'qa')).toEqual({ enabled: true })
  const { rules: _, ...withoutRules } = view
  await bed.send('PUT', '/flags/f?environment=qa', { ...withoutRules, fallthrough: { variation: 'on' } })
  expect(storedIn(bed, 'qa')).toEqual({ enabled: true, fallthrough: { variation: 'on' }, rules: [] })
  const top = (await bed.send('GET', '/flags/f?environment=default')).json as object
  await bed.send('PUT', '/flags/f', { ...top, enabled: true })
  expect(storedIn(bed, 'default')).toMatchObject({ enabled: true, environments: { qa: { rules: [] } } })
})

test('a change of one environment rejects settings of all environments, and names them', async () => {
  const bed = await withFlag(split)
  const before = bed.catalog.root()
  for (const method of ['PUT', 'PATCH'] as const) {
    const response = await bed.send(method, '/flags/f?environment=prod', { description: 'mine' })
    expect([method, response.status, response.json]).toMatchObject([method, 400, { errors: [{ path: 'description' }] }])
    const strange = await bed.send(method, '/flags/f?environment=prod', { enabeld: true })
    expect([method, strange.status]).toEqual([method, 400])
    expect(strange.text).toContain('environments.prod.enabeld')
    expect((await bed.send(method, '/flags/f?environment=prod', null)).status).toBe(400)
    expect((await bed.send(method, '/flags/f?environment=prod', [])).status).toBe(400)
  }
  const otherwise = await bed.send('PUT', '/flags/f?environment=prod', { environment: 'qa' })
  expect([otherwise.status, otherwise.json]).toMatchObject([400, { errors: [{ path: 'environment' }] }])
  expect(bed.catalog.root()).toBe(before)
})

test.each([
  ['percentage', ''],
  ['rollout_percentage', ''],
  ['rolloutPercentage', '?environment=default'],
])('a rollout takes %s%s', async (name, query) => {
  const bed = await withFlag({ key: 'f', enabled: true })
  const response = await bed.send('POST', `/flags/f/rollout${query}`, { [name]: 60 })
  expect(response.status, response.text).toBe(200)
  expect(response.json).toMatchObject({
    fallthrough: { rollout: { weights: [{ variation: 'on', weight: 6_000 }, {}] } },
  })
})

test('a rollout without a percentage is rejected, and the query can name the environment', async () => {
  const bed = await withFlag({ key: 'f', enabled: true })
  const response = await bed.send('POST', '/flags/f/rollout', { variation: 'on' })
  expect([response.status, response.json]).toMatchObject([400, { errors: [{ path: 'percentage' }] }])
  expect((await bed.send('POST', '/flags/f/rollout?environment=qa', { percentage: 5 })).status).toBe(200)
  expect(storedIn(bed, 'qa')).toMatchObject({ fallthrough: { rollout: {} } })
  expect(storedIn(bed, 'default')).toMatchObject({ fallthrough: { variation: 'on' } })
})

test('a name that can be a key is the key where there is no other', async () => {
  const { send } = await createTestbed()
  const made = await send('POST', '/flags', { name: 'my-flag', enabled: true })
  expect([made.status, made.json]).toMatchObject([201, { key: 'my-flag' }])
  const named = await send('POST', '/flags', { key: 'checkout', name: 'The new checkout' })
  expect([named.status, named.json]).toMatchObject([201, { key: 'checkout', name: 'The new checkout' }])
  expect((await send('GET', '/flags/checkout')).json).toMatchObject({ name: 'The new checkout' })
  const renamed = await send('PATCH', '/flags/checkout', { name: 'Checkout' })
  expect(renamed.json).toMatchObject({ key: 'checkout', name: 'Checkout' })
  const replaced = await send('PUT', '/flags/my-flag', { name: 'other-flag' })
  expect(replaced.json).toMatchObject({ key: 'my-flag', name: 'other-flag' })
  const nameless = await send('POST', '/flags', { name: 'Is it on?' })
  expect([nameless.status, nameless.json]).toMatchObject([400, { errors: [{ path: 'key' }] }])
})

test('a key for one environment can PUT flags from a list', async () => {
  const bed = await createGuardedTestbed()
  await create({ send: (...request) => bed.as(adminKey, ...request) }, split)
  for (const environments of [['qa'], ['prod'], ['qa', 'prod']]) {
    const secret = await bed.makeKey({ role: 'write', environments })
    const list = (await bed.as(secret, 'GET', '/flags')).json as { flags: Record<string, unknown>[] }
    const [flag] = list.flags
    const before = bed.catalog.flags.get('default', 'f')
    const response = await bed.as(secret, 'PUT', '/flags/f', flag)
    expect([environments, response.status, response.text]).toMatchObject([environments, 200, expect.any(String)])
    const { version: _v, updatedAt: _a, updatedBy: _b, environments: held, ...rest } = before ?? {}
    const added = environments[0] === 'prod' && environments.length === 1 ? { prod: {} } : {}
    expect(bed.catalog.flags.get('default', 'f')).toMatchObject({ ...rest, environments: { ...held, ...added } })
  }
  const qa = await bed.makeKey({ role: 'write', environments: ['qa'] })
  const [view] = ((await bed.as(qa, 'GET', '/flags')).json as { flags: object[] }).flags
  const changed = await bed.as(qa, 'PUT', '/flags/f', { ...view, enabled: false })
  expect([changed.status, changed.json]).toMatchObject([200, { environment: 'qa', enabled: false }])
  expect(storedIn(bed, 'qa')).toMatchObject({ enabled: false })
  expect((await bed.as(qa, 'PUT', '/flags/f?environment=prod', { enabled: true })).status).toBe(403)
  expect((await bed.as(qa, 'PUT', '/flags/f', { ...view, description: 'mine' })).status).toBe(400)
})

test('the admin key has no limit unless one is set for it', async () => {
  const bed = await createGuardedTestbed({ rateLimitPerMinute: 3 })
  for (let i = 0; i < 50; i++) expect((await bed.as(adminKey, 'GET', '/flags')).status).toBe(200)
  const limited = await createGuardedTestbed({ adminRateLimitPerMinute: 2 })
  const statuses = []
  for (let i = 0; i < 3; i++) statuses.push((await limited.as(adminKey, 'GET', '/flags')).status)
  expect(statuses).toEqual([200, 200, 429])
})

test.each([
  ['DELETE', '/api/v1/flags', 'GET, HEAD, PATCH, POST'],
  ['QUERY', '/flags', 'GET, HEAD, PATCH, POST'],
  ['PROPFIND', '/flags/a/rollout', 'POST'],
  ['TRACE', '/ofrep/v1/evaluate/flags/a/b', 'POST'],
  ['QUERY', '/api/v1/flags/a', 'DELETE, GET, HEAD, PATCH, PUT'],
  ['BREW', '/flags', 'GET, HEAD, POST, PUT, PATCH, DELETE'],
])('%s %s returns 405 with the allowed methods', async (method, path, allow) => {
  const response = await sendRaw(
    await createTestbed(),
    `${method} ${path} HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{}`,
  )
  expect(response.split('\r\n')[0]).toBe('HTTP/1.1 405 Method Not Allowed')
  expect(/\r\nallow: (.*)\r\n/i.exec(response)?.[1]).toBe(allow)
  expect(response).toContain('"code":"METHOD_NOT_ALLOWED"')
})

test('an invalid method is rejected, and an unknown path returns 404 for every method', async () => {
  expect(await sendRaw(await createTestbed(), '\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03\r\n\r\n')).toMatch(
    /^HTTP\/1.1 400 /,
  )
  const query = 'QUERY /nowhere HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n'
  expect(await sendRaw(await createTestbed(), query)).toMatch(/^HTTP\/1.1 404 /)
})

test('OPTIONS is answered by CORS where it is on, and is a method like any other elsewhere', async () => {
  const preflight = { origin: 'https://shop.example', 'access-control-request-method': 'POST' }
  const bed = await createTestbed()
  const open = await bed.send('OPTIONS', `${one}f`, undefined, preflight)
  expect([open.status, open.headers['access-control-allow-origin']]).toEqual([204, '*'])
  for (const [url, allow] of [
    ['/flags', 'GET, HEAD, PATCH, POST'],
    ['/features', 'GET, HEAD'],
  ] as const) {
    const response = await bed.send('OPTIONS', url, undefined, preflight)
    expect([url, response.status, response.headers.allow]).toEqual([url, 405, allow])
  }
  const closed = await createTestbed({ corsOrigins: [] })
  const rejected = await closed.send('OPTIONS', `${one}f`, undefined, preflight)
  expect([rejected.status, rejected.headers.allow]).toEqual([405, 'POST'])
})
