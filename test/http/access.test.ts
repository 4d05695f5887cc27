import { afterAll, expect, test } from 'vitest'
import { roles } from '../../src/base/roles.ts'
import type { Access } from '../../src/http/access/access.ts'
import { heavy } from '../support/heavy.ts'
import { adminKey, createGuardedTestbed } from './access-keys.ts'
import { createNewTestbed } from './testbed.ts'

type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'

interface Row {
  readonly name: string
  readonly method: Method
  readonly path: string
  readonly access: Access
}

const rows = (await createNewTestbed({}, {}, afterAll)).routes
  // Excludes aliases of other routes, and the routes for SDKs of other servers, which have their own tests.
  .filter(({ url }) => !/[*/]$/.test(url) && !/^\/(api|ld)\//.test(url))
  .map(({ method, url, access }): Row => ({ name: `${method} ${url}`, method: method as Method, path: url, access }))

/**
 * Returns a request for the row, with the namespace `a` and the environment `qa` if the route has them. Its body
 * changes nothing.
 */
function requestOf({ method, path, access }: Row): { url: string; body: unknown; headers: Record<string, string> } {
  const query = new URLSearchParams()
  if (['default', 'header', 'all'].includes(access.namespace)) query.set('namespace', 'a')
  if (['default', 'header', 'all'].includes(access.environment)) query.set('environment', 'qa')
  // Other formats require more than the route.
  if (path === '/export') query.set('format', 'flagd')
  const url = `${path.replace(/:\w+/, 'thing')}?${query}`
  if (path === '/mesh/bulk') {
    return { url, body: Buffer.from([0xf1]), headers: { 'content-type': 'application/octet-stream' } }
  }
  return { url, body: method === 'GET' || method === 'DELETE' ? undefined : [], headers: {} }
}

const isStream = ({ path }: Row) => path.includes('stream')

test('only the listed routes are open, and only evaluations and their reports accept a POST from keys without write access', () => {
  const named = (isMeant: (row: Row) => boolean) => rows.filter(isMeant).map(({ name }) => name)
  expect(named(({ access }) => access.role === 'open').sort()).toEqual(
    [
      'GET /client.tgz',
      'GET /clients/go.tar.gz',
      'GET /clients/java.tar.gz',
      'GET /clients/python.tar.gz',
      'GET /docs',
      'GET /docs/:asset',
      'GET /health',
      'GET /health/live',
      'GET /health/ready',
      'GET /internal-backstage/health',
      'GET /internal-backstage/ready',
      'GET /login',
      'DELETE /login',
      'GET /openapi.json',
      'GET /schema/flag.json',
      'POST /alerts/:secret',
      'POST /edge/validate',
      'POST /mesh/bulk',
      'GET /sign-in',
      'POST /sign-in/begin',
      'POST /sign-in/device',
      'POST /sign-in/device/finish',
      'POST /sign-in/ended',
      'POST /sign-in/finish',
      'POST /sign-in/renew',
    ].sort(),
  )
  const writes = named(({ method, access }) => method !== 'GET' && ['evaluate', 'read'].includes(access.role))
  // The tools of `/mcp` check the key of the caller again.
  expect(writes.filter((name) => !name.includes('/evaluate'))).toEqual([
    'POST /stream/results',
    'POST /stream',
    'POST /usage',
    'POST /track',
    'POST /whatif',
    'POST /login',
    'POST /mcp',
    'POST /v1/flag/configuration',
    'POST /v1/data/collector',
  ])
})

test('without a key, every protected route returns 401, for any body', async () => {
  const { send } = await createGuardedTestbed()
  for (const row of rows) {
    const { url, headers, body } = requestOf(row)
    for (const prefix of ['', '/api/v1']) {
      const sent = row.access.role === 'open' ? body : body && '{not even JSON'
      const response = await send(row.method, prefix + url, sent, headers)
      if (row.access.role === 'open')
        expect([row.name, [401, 403].includes(response.status)]).toEqual([row.name, false])
      else {
        expect([row.name, response.status, response.headers['www-authenticate']]).toEqual([row.name, 401, 'Bearer'])
        expect(response.json).toMatchObject({ code: 'UNAUTHENTICATED' })
      }
    }
  }
})

/** Restrictions of the tested keys, and whether such a key reaches the namespace `a` and the environment `qa`. */
const confinements = [
  { named: 'no confinement', of: {}, reaches: true, all: true },
  { named: 'its namespace', of: { namespaces: ['a'] }, reaches: true, all: false },
  { named: 'its namespaces', of: { namespaces: ['b', 'a'] }, reaches: true, all: false },
  { named: 'another namespace', of: { namespaces: ['b'] }, reaches: false, all: false },
  { named: 'its environment', of: { environments: ['qa'] }, reaches: true, all: false },
  { named: 'another environment', of: { environments: ['production'] }, reaches: false, all: false },
] as const

test.each(roles)(
  'a key with the role %s reaches the routes of its role in its namespaces and environments',
  heavy,
  async (role) => {
    const { makeKey, as } = await createGuardedTestbed()
    for (const confinement of confinements) {
      const secret = await makeKey({ role, ...confinement.of })
      for (const row of rows) {
        const { url, body, headers } = requestOf(row)
        const request = [row.name, role, confinement.named]
        if (isStream(row) && mayCall(row.access, role, confinement)) continue
        const { status } = await as(secret, row.method, url, body, headers)
        const rejected = status === 401 || status === 403
        expect([...request, rejected]).toEqual([...request, !mayCall(row.access, role, confinement)])
        expect(status).toBeLessThan(500)
      }
    }
  },
)

/** Returns the expected result, implemented a second time from the specification. */
function mayCall(access: Access, role: (typeof roles)[number], confinement: (typeof confinements)[number]): boolean {
  if (access.role === 'open') return true
  if (roles.indexOf(role) < roles.indexOf(access.role)) return false
  const confined = Object.keys(confinement.of)[0]
  if (confined === undefined) return true
  const reach = confined === 'namespaces' ? access.namespace : access.environment
  if (reach === 'whole') return false
  return reach === 'none' || confinement.reaches
}

test('a key opens only streams of its own namespace', async () => {
  const { makeKey, as, app } = await createGuardedTestbed()
  const secret = await makeKey({ role: 'evaluate', namespaces: ['a'] })
  await app.listen({ host: '127.0.0.1', port: 0 })
  const { port } = app.server.address() as { port: number }
  for (const path of ['/stream', '/ofrep/v1/stream']) {
    expect((await as(secret, 'GET', `${path}?namespace=b`)).status).toBe(403)
    for (const query of ['', '?namespace=a']) {
      const stop = new AbortController()
      const url = `http://127.0.0.1:${port}${path}${query}`
      const response = await fetch(url, { headers: { 'x-api-key': secret }, signal: stop.signal })
      expect(response.status).toBe(200)
      stop.abort()
    }
  }
})

test('a stream ends when its key is revoked, and others continue', async () => {
  const { makeKey, as, app, catalog } = await createGuardedTestbed()
  const [revoked, kept] = [await makeKey({ name: 'revoked' }), await makeKey({ name: 'kept' })]
  await app.listen({ host: '127.0.0.1', port: 0 })
  const { port } = app.server.address() as { port: number }
  const open = async (secret: string) => {
    const response = await fetch(`http://127.0.0.1:${port}/stream`, { headers: { 'x-api-key': secret } })
    return response.body?.pipeThrough(new TextDecoderStream()).getReader() as ReadableStreamDefaultReader<string>
  }
  const [ending, lasting] = [await open(revoked), await open(kept)]
  const { id } = catalog.keys.list().find(({ name }) => name === 'revoked') ?? { id: '' }
  await as(adminKey, 'DELETE', `/keys/${id}`)
  let heard = ''
  for (let part = await ending.read(); !part.done; part = await ending.read()) heard += part.value
  expect(heard).not.toContain('event: change')
  await as(adminKey, 'POST', '/flags', { key: 'f' })
  for (heard = ''; !heard.includes('event: change'); ) heard += (await lasting.read()).value
  await lasting.cancel()
})

test('the admin key opens, as X-API-Key and as a bearer token', async () => {
  const { send } = await createGuardedTestbed()
  expect((await send('GET', '/flags', undefined, { 'x-api-key': adminKey })).status).toBe(200)
  expect((await send('GET', '/flags', undefined, { authorization: `Bearer ${adminKey}` })).status).toBe(200)
  for (const wrong of ['', 'an-admin-ke', `${adminKey}x`]) {
    expect((await send('GET', '/flags', undefined, { 'x-api-key': wrong })).status).toBe(401)
    expect((await send('GET', '/flags', undefined, { authorization: `Bearer ${wrong}` })).status).toBe(401)
  }
  expect((await send('GET', '/flags', undefined, { authorization: `Basic ${adminKey}` })).status).toBe(401)
})
