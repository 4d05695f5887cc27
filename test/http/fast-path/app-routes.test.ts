import { writeAs } from '../../support/write-as.ts'

// @module-tag heavy

import { subscribe } from 'node:diagnostics_channel'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { appRoutes } from '../../../src/features/app-routes.ts'
import { inputCount } from '../../support/input-count.ts'
import { adminKey, createGuardedTestbed } from '../access-keys.ts'
import { createTestbed, type Testbed } from '../testbed.ts'

/** The number of requests that Fastify passed to a handler. */
let handled = 0
subscribe('tracing:fastify.request.handler:start', () => handled++)

const is = (attribute: string, value: string) => ({
  enabled: true,
  rules: [{ id: 'r', if: { attribute, op: 'eq', values: [value] }, serve: { variation: 'on' } }],
  fallthrough: { variation: 'off' },
})
const flags = [
  { key: 'german', ...is('country', 'DE'), environments: { qa: { enabled: false } } },
  { key: 'named-qa', ...is('environment', 'qa') },
  { key: 'local', ...is('remoteAddress', '127.0.0.1') },
  { key: 'child', enabled: true, prerequisites: [{ flag: 'german', variations: ['on'] }] },
  { key: 'secret', enabled: true, availableTo: ['server'] },
  // Enough for compression.
  ...Array.from({ length: 80 }, (_, i) => ({ key: `half-${i}`, rolloutPercentage: 50 })),
]
const queries = [
  ...['userId=%C3%BC', 'userId=7&userId=8', 'properties[country]=DE', 'sessionId=s', 'withReasons=true'],
  ...['withReasons=yes', 'environment=qa', 'environment=typo', 'environment=a+b', 'namespace=none', 'namespace='],
]
const headers = [
  ...[{ origin: 'https://shop.example' }, { 'accept-encoding': 'gzip' }, { 'if-none-match': '*' }],
  ...[{ 'flags-environment': 'qa' }, { 'flags-environment': '' }, { 'unleash-appname': 'shop' }],
]
const contexts = [
  ...[{ kind: 'user', key: 'ü', country: 'DE' }, { key: 'ann' }, { context: { userId: 7, environment: 'qa' } }],
  ...[{ userId: 'bob', properties: { country: 'DE' } }, { context: 3 }, {}, []],
]

interface Key {
  readonly id: string
  readonly secret: string
}

const requestsWith = (keys: readonly Key[]) =>
  fc
    .record({
      route: fc.constantFrom(...appRoutes),
      key: fc.constantFrom(...keys),
      form: fc.constantFrom('', 'Bearer ', 'api_key ', 'id'),
      query: fc.subarray(queries, { maxLength: 2 }),
      more: fc.subarray(headers, { maxLength: 3 }),
      context: fc.constantFrom<unknown>(...contexts).map((context) => JSON.stringify(context)),
      padding: fc.constantFrom('', '='),
    })
    .map(({ route: { method, url }, key, form, query, more, context, padding }) => {
      const path = url.replace(':id', key.id).replace('*', Buffer.from(context).toString('base64url') + padding)
      const search = [...query, ...(form === 'id' ? [`auth=${key.id}`] : [])].join('&')
      const sent = {
        'accept-encoding': 'identity',
        ...(form !== 'id' && { authorization: form + key.secret }),
      }
      const body = method === 'GET' ? undefined : context
      const type = body && { 'content-type': 'application/json' }
      return { url: `${path}?${search}`, route: url, method, body, headers: Object.assign(sent, type, ...more) }
    })

async function send(url: string, init: RequestInit) {
  const response = await fetch(url, init)
  // The id of a request differs between apps, and with it the length of an error.
  const { date: _, ...headers } = Object.fromEntries(response.headers)
  if (response.status >= 500) delete headers['content-length']
  return { status: response.status, headers, text: (await response.text()).replace(/"requestId":"[^"]+"/, '') }
}

/** True for a query that the fast path leaves to Fastify if the request has a body. */
function isDoubtful(url: string): boolean {
  const names = [...new URL(url, 'http://node').searchParams.keys()]
  return new Set(names).size < names.length || url.includes('environment=a+b')
}

/** Compares both ways, and returns the routes that the fast path has answered. */
async function compare(short: Testbed, long: Testbed, keys: readonly Key[], isOpen = false): Promise<Set<string>> {
  const [fast, slow] = await Promise.all([short, long].map(({ app }) => app.listen({ host: '127.0.0.1', port: 0 })))
  // Creates the routes, and makes the keys known.
  for (const { secret } of keys) await send(`${fast}/api/frontend`, { headers: { authorization: secret } })
  const answered = new Set<string>()
  const property = fc.asyncProperty(requestsWith(keys), async ({ url, route, ...init }) => {
    const expected = await send(slow + url, init)
    const before = handled
    expect(await send(fast + url, init)).toEqual(expected)
    if (expected.status >= 400) return
    if (handled === before) answered.add(`${init.method} ${route}`)
    // Fastify answers known keys on an open node.
    else expect(isOpen || (init.method !== 'GET' && isDoubtful(url))).toBe(true)
  })
  // Fewer inputs would not reach every route.
  await fc.assert(property, { numRuns: Math.max(400, inputCount(400)) })
  return answered
}

test('the fast path answers each valid request of the apps of other servers, as their routes do', async () => {
  const settings = { corsOrigins: ['https://shop.example'] }
  const short = await createGuardedTestbed(settings, { instrument: undefined })
  // The default `instrument` disables the fast path.
  const long = await createGuardedTestbed(settings, { catalog: short.catalog })
  await short.as(adminKey, 'POST', '/import', { flags })
  const kinds = [{}, { browser: true }, { browser: true, environments: ['qa'] }, { environments: ['qa', 'default'] }]
  const secrets = await Promise.all(kinds.map((more) => short.makeKey({ role: 'evaluate', rateLimit: 0, ...more })))
  const keys = secrets.map((secret) => ({ secret, id: secret.split('_')[1]! }))
  expect((await compare(short, long, keys)).size).toBe(appRoutes.length)
})

test('both ways agree on a node without keys', async () => {
  const short = await createTestbed({}, { instrument: undefined })
  const long = await createTestbed({}, { catalog: short.catalog })
  await short.send('POST', '/import', { flags })
  const actor = { id: 'admin', name: 'admin', from: 'test' }
  const key = { name: 'shop', role: 'evaluate', browser: true, environments: ['qa'] } as const
  const { secret } = await short.catalog.keys.create(key, writeAs(actor))
  const keys = [
    { secret, id: secret.split('_')[1]! },
    { secret: 'any', id: 'any' },
  ]
  expect((await compare(short, long, keys, true)).size).toBeGreaterThan(appRoutes.length / 2)
})

test('a node that is not ready lets the SDKs of LaunchDarkly retry, also on the fast path', async () => {
  const bed = await createTestbed({}, { instrument: undefined })
  const url = `${await bed.app.listen({ host: '127.0.0.1', port: 0 })}/ld/msdk/evalx/contexts/e30`
  expect((await send(url, {})).status).toBe(200)
  bed.node.ready = 'stopping'
  expect((await send(url, {})).status).toBe(503)
})
