import fastify, { type InjectOptions } from 'fastify'
import type { ZodTypeProvider } from 'fastify-type-provider-zod'
import { expect, test } from 'vitest'
import { FlagsError } from '../../../src/base/errors.ts'
import { type Role, roles } from '../../../src/base/roles.ts'
import {
  type Access,
  administering,
  evaluating,
  open,
  reading,
  readingUnleash,
  streaming,
  writing,
} from '../../../src/http/access/access.ts'
import type { Caller, Callers, Credential } from '../../../src/http/access/callers.ts'
import {
  findCachedCredential,
  guardRoutes,
  identifyActor,
  readSecret,
  requireRole,
} from '../../../src/http/access/guard.ts'
import { RateWindow } from '../../../src/http/access/rate-limit.ts'

function credentialOf(caller: Partial<Caller>, limit = 0): Credential {
  const { role = 'evaluate' } = caller
  const isConfined = caller.namespaces !== undefined || caller.environments !== undefined
  const whole = { id: 'id', name: 'name', role, ...caller }
  return { caller: whole, rank: roles.indexOf(role), isConfined, expiresAtMs: 0, limit, window: new RateWindow() }
}

/** Creates callers for these secrets. The token `token` belongs to the first one. */
function callersWith(credentials: Readonly<Record<string, Credential>>): Callers {
  const find = (secret: string) => {
    const credential = credentials[secret]
    if (credential) return credential
    throw new FlagsError('UNAUTHENTICATED', 'unknown')
  }
  return {
    authenticate: find,
    verifyJob: () => undefined,
    recall: (secret) => credentials[secret],
    authenticateToken: (token) => find(token === 'token' ? (Object.keys(credentials)[0] as string) : ''),
  } as Partial<Callers> as Callers
}

const noKeys = { authenticate: () => undefined, find: () => undefined }

interface Route {
  readonly access: Access
  readonly hot?: true
}

/** Creates a node with these routes. A response contains the caller or the error code. */
async function nodeWith(callers: Callers | undefined, routes: Readonly<Record<string, Route>>) {
  const app = fastify().withTypeProvider<ZodTypeProvider>()
  app.setErrorHandler<FlagsError>((error, _request, reply) => reply.status(400).send(`${error.code}: ${error.message}`))
  guardRoutes(app, callers, noKeys)
  for (const [url, config] of Object.entries(routes)) {
    const hook = { onRequest: async (request: { caller: Caller | null }) => void seen.push(request.caller?.id) }
    app.get(url, { config, ...(!config.hot && hook) }, (request) => ({
      ...identifyActor(request),
      query: request.query,
    }))
  }
  const seen: unknown[] = []
  const ask = async (url: string, secret?: string, more: InjectOptions = {}) => {
    const response = await app.inject({ url, headers: secret === undefined ? {} : { 'x-api-key': secret }, ...more })
    return response.statusCode === 200 ? response.json() : response.body
  }
  return { app, ask, seen }
}

test('a role lets in its own and all above it, by a hook and in a route that is too hot for one', async () => {
  const keys = Object.fromEntries(roles.map((role) => [role, credentialOf({ role, id: role })]))
  const accesses = { evaluate: evaluating, read: reading, write: writing, admin: administering }
  const routes = Object.entries(accesses).flatMap(([role, access]) => [
    [`/${role}`, { access }] as const,
    [`/hot/${role}`, { access, hot: true }] as const,
  ])
  const { ask, seen } = await nodeWith(callersWith(keys), Object.fromEntries(routes))
  for (const wanted of roles) {
    for (const role of roles) {
      const expected =
        roles.indexOf(role) >= roles.indexOf(wanted)
          ? { id: role, name: 'name', from: '127.0.0.1', query: {} }
          : `FORBIDDEN: This request requires the role ${wanted}. The key has the role ${role}.`
      expect([wanted, role, await ask(`/${wanted}`, role)]).toEqual([wanted, role, expected])
      expect([wanted, role, await ask(`/hot/${wanted}`, role)]).toEqual([wanted, role, expected])
    }
  }
  // The hooks of the route run after the guard and know the caller.
  expect(seen).toHaveLength(10)
  expect(seen.slice(0, 5)).toEqual([...roles, 'read'])
})

test('a request without a key gets instructions, except on open routes', async () => {
  const { ask } = await nodeWith(callersWith({}), { '/open': { access: open }, '/closed': { access: evaluating } })
  expect(await ask('/open')).toEqual({ id: 'anonymous', name: 'anonymous', from: '127.0.0.1', query: {} })
  expect(await ask('/closed')).toBe('UNAUTHENTICATED: Send an API key, as X-API-Key: KEY or Authorization: Bearer KEY.')
  expect(await ask('/closed', 'wrong')).toBe('UNAUTHENTICATED: unknown')
})

test('a token in the URL opens streams alone, and only where no key is sent', async () => {
  const routes = { '/stream': { access: streaming }, '/flags': { access: evaluating } }
  const { ask } = await nodeWith(callersWith({ key: credentialOf({ id: 'of the token' }) }), routes)
  expect(await ask('/stream?token=token')).toMatchObject({ id: 'of the token' })
  expect(await ask('/stream?token=token', 'wrong')).toBe('UNAUTHENTICATED: unknown')
  for (const url of ['/flags?token=token', '/stream', '/stream?token=a&token=b']) {
    expect([url, await ask(url)]).toEqual([url, expect.stringContaining('Send an API key')])
  }
})

test('each request counts, against the limit where there is one; a role that is too low does not spare it', async () => {
  const [free, limited] = [credentialOf({}, 0), credentialOf({}, 2)]
  const routes = { '/a': { access: evaluating }, '/w': { access: writing } }
  const { ask, app } = await nodeWith(callersWith({ free, limited }), routes)
  for (let i = 0; i < 3; i++) await ask('/a', 'free')
  expect(free.window.used(Date.now())).toBe(3)
  const response = await app.inject({ url: '/a', headers: { 'x-api-key': 'limited' } })
  expect(response.headers).toMatchObject({ 'ratelimit-remaining': '1' })
  expect(await ask('/w', 'limited')).toMatch(/^FORBIDDEN/)
  expect(await ask('/a', 'limited')).toMatch(/^RATE_LIMITED/)
})

test('a restricted key can use only its namespaces, and an unrestricted one all', async () => {
  const keys = { confined: credentialOf({ namespaces: ['shop'] }), free: credentialOf({}) }
  const { ask } = await nodeWith(callersWith(keys), { '/a': { access: evaluating } })
  expect(await ask('/a', 'confined')).toMatchObject({ query: { namespace: 'shop' } })
  expect(await ask('/a?namespace=other', 'confined')).toMatch(/^FORBIDDEN.*restricted to the namespace shop/)
  expect(await ask('/a?namespace=other', 'free')).toMatchObject({ query: { namespace: 'other' } })
})

test('a route without a declared role is rejected at the start, also on an open node', async () => {
  const app = fastify().withTypeProvider<ZodTypeProvider>()
  guardRoutes(app, undefined, noKeys)
  expect(() => app.get('/nobody-knows', () => '')).toThrow('Say who may call GET /nobody-knows')
  expect(() => app.options('/preflight', () => '')).not.toThrow()
})

test('a route that does not declare what it shows is rejected at the start', () => {
  const app = fastify().withTypeProvider<ZodTypeProvider>()
  guardRoutes(app, undefined, noKeys)
  const { shows: _, ...access } = reading
  expect(() => app.get('/forgetful', { config: { access: access as Access } }, () => '')).toThrow(
    'Declare what GET /forgetful shows',
  )
})

test('an open node permits every request, and its history names the author anonymous', async () => {
  const { ask } = await nodeWith(undefined, { '/admin': { access: administering } })
  expect(await ask('/admin')).toMatchObject({ id: 'anonymous', name: 'anonymous' })
  expect(() => requireRole({ caller: null } as never, 'admin', 'It')).not.toThrow()
})

test.each([
  ['read', 'write', false],
  ['write', 'write', true],
  ['admin', 'write', true],
] as const)('what needs more than the route: a key of %s where %s is asked: %s', (role, wanted, allowed) => {
  const act = () => requireRole({ caller: credentialOf({ role }).caller } as never, wanted, 'To explain')
  if (allowed) expect(act).not.toThrow()
  else expect(act).toThrow(`To explain requires the role ${wanted}. The key has the role ${role}.`)
})

test.each([
  [{ 'x-api-key': 'a', authorization: 'Bearer b' }, 'a'],
  [{ authorization: 'Bearer b' }, 'b'],
  [{ authorization: '  bearer   b  ' }, 'b'],
  [{ authorization: 'bare' }, 'bare'],
  [{ authorization: 'not bearer' }, undefined],
  [{ authorization: 'Basic dTpw' }, undefined],
  [{ authorization: 'Bearer two words' }, undefined],
  [{}, undefined],
] as const)('of the headers %j the key is %s', (headers, key) => {
  expect(readSecret({ headers })).toBe(key)
})

test('a remembered key has only the rights of its role', () => {
  const keys: Record<string, Credential> = { evaluator: credentialOf({}), reader: credentialOf({ role: 'read' }) }
  const ask = (secret: string | undefined, role: Role = 'evaluate') =>
    findCachedCredential(
      callersWith(keys),
      { headers: secret === undefined ? {} : { 'x-api-key': secret } },
      { ...evaluating, role },
      0,
    )
  expect([ask('evaluator'), ask('reader')]).toEqual(Object.values(keys))
  expect([ask('reader', 'read'), ask('evaluator', 'read')]).toEqual([keys.reader, undefined])
  expect([ask(undefined), ask('unknown')]).toEqual([undefined, undefined])
  const page = callersWith({ page: credentialOf({ browser: true }) })
  expect(findCachedCredential(page, { headers: { 'x-api-key': 'page' } }, evaluating, 0)).toBeDefined()
  expect(findCachedCredential(page, { headers: { 'x-api-key': 'page' } }, readingUnleash, 0)).toBeUndefined()
})
