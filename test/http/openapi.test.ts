import { fastify } from 'fastify'
import type { ZodTypeProvider } from 'fastify-type-provider-zod'
import { expect, test } from 'vitest'
import { type DocumentedOperation, readOpenApi } from '../../scripts/fuzz-http/openapi-document.ts'
import { open } from '../../src/http/access/access.ts'
import { collectRoutes } from '../../src/http/openapi/route-collector.ts'
import { heavy } from '../support/heavy.ts'
import { adminKey, createGuardedTestbed } from './access-keys.ts'
import { createTestbed, type ReceivedResponse } from './testbed.ts'

interface Call {
  readonly query?: string
  readonly key?: string
  readonly body?: unknown
  readonly headers?: Record<string, string>
  /** Default: a success. */
  readonly status?: number
}

const flag = {
  key: 'f',
  description: 'A flag',
  tags: ['a'],
  owner: 'team',
  enabled: true,
  variations: { on: { deep: [1, null] }, off: 'text' },
  type: 'json',
  offVariation: 'off',
  overrides: { group: { g1: 'off' } },
  rules: [
    {
      id: 'r',
      if: { all: [{ attribute: 'country', op: 'in', values: ['DE'] }, { not: { segment: 's' } }] },
      serve: { rollout: { weights: [{ variation: 'on', weight: 10_000 }] } },
    },
  ],
  fallthrough: { variation: 'on' },
  environments: { qa: { enabled: false } },
}
const signInBodies: Readonly<Record<string, object>> = {
  begin: { hash: 'a'.repeat(43) },
  'device/finish': { ticket: 'a' },
  finish: { response: '?code=a', secret: 'a' },
  renew: { renewal: 'a' },
}
const ofrep = { context: { targetingKey: 'u' } }

/**
 * The requests for each operation, in this order. The default key is `f`. `VERSION` stands for the newest version of
 * `f`. An operation that is not in the list gets one request with its documented example.
 */
const calls: readonly (readonly [operation: string, ...calls: Call[]])[] = [
  ['POST /segments', { body: { key: 's', included: ['u1'], if: { attribute: 'a', op: 'exists' } } }],
  [
    'PUT /segments/{key}',
    { key: 's', body: { excluded: ['u2'] } },
    { key: 't', body: {} },
    { key: 't', query: 'environment=qa', body: {} },
  ],
  [
    'POST /segments/{key}/promote',
    { key: 't', query: 'environment=qa&dryRun=true' },
    { key: 't', query: 'environment=qa' },
    { key: 't', query: 'environment=qa', status: 404 },
  ],
  ['PATCH /segments/{key}', { key: 's', body: { description: 'x' } }, { key: 's', body: [], status: 400 }],
  ['POST /segments/{key}/users', { key: 's', body: { add: ['u3'] } }, { key: 's', body: [], status: 400 }],
  ['GET /segments', {}, { query: 'limit=0', status: 400 }],
  ['GET /segments/{key}', { key: 's' }, { key: 'none', status: 404 }],
  [
    'POST /flags',
    { body: flag },
    { body: flag, status: 409 },
    { body: '{', status: 400 },
    { body: {}, status: 400 },
    { body: { key: '新しい😀' } },
    { body: { key: 'h', prerequisites: [{ flag: '新しい😀', variations: ['on'] }] } },
  ],
  [
    'PUT /flags/{key}',
    { body: flag },
    { key: 'g', body: {} },
    { body: { fallthrough: { variation: 'x' } }, status: 422 },
  ],
  ['PATCH /flags/{key}', { body: { description: null } }, { body: {}, headers: { 'if-match': '"0"' }, status: 412 }],
  ['PATCH /flags', { body: { f: { description: 'a' } } }, { body: { none: null }, status: 422 }],
  ['POST /undo', { body: { version: 'x' }, status: 404 }, { body: {}, status: 400 }],
  ['POST /flags/{key}/rollout', { key: 'g', body: { percentage: 12.5 } }, { body: { percentage: 'x' }, status: 400 }],
  ['GET /flags', {}, { query: 'environment=qa&limit=1' }, { query: 'unknown=1', status: 400 }],
  ['GET /flags/{key}', {}, { query: 'environment=qa' }, { headers: { 'if-none-match': '*' }, status: 304 }],
  [
    'GET /flags/{key}/evaluate',
    { query: 'user_id=u&country=DE' },
    { key: 'none', query: 'default=1' },
    { key: 'none', status: 404 },
  ],
  ['GET /flags/{key}/audit', { query: 'user_id=u&country=DE' }, { key: 'none', status: 404 }],
  [
    'POST /evaluate',
    { body: { flagKey: 'f', context: { targetingKey: 'u' } }, query: 'explain=true' },
    { body: { flagKey: 'f', as: 'number' } },
  ],
  ['POST /evaluate/batch', { body: { requests: [{ flagKey: 'f' }, { flagKey: 'none' }, 'x'] } }],
  ['GET /features', { query: 'user=u' }],
  [
    'POST /whatif',
    { body: { flag: { key: 'f' }, contexts: [{ targetingKey: 'u' }] } },
    { body: { flag: {}, contexts: [] }, status: 400 },
    { body: { flag: { key: 'f', offVariation: 'none' }, contexts: [] }, status: 422 },
  ],
  ['GET /ruleset', { query: 'environment=qa' }, { headers: { 'if-none-match': '*' }, status: 304 }],
  [
    'POST /ofrep/v1/evaluate/flags',
    { body: ofrep },
    { body: { context: 1 }, status: 400 },
    { body: ofrep, headers: { 'if-none-match': '*' }, status: 304 },
  ],
  [
    'POST /ofrep/v1/evaluate/flags/{key}',
    { body: ofrep },
    { key: 'none', body: ofrep, status: 404 },
    { body: [], status: 400 },
  ],
  [
    'POST /import',
    {
      query: 'mode=merge',
      body: {
        flags: [
          { key: 'i' },
          { key: 'x', experiment: { control: 'off', events: [{ name: 'buy', kind: 'value', better: 'up' }] } },
          {
            key: 'j',
            prerequisites: [{ flag: 'i', variations: ['on'] }],
            rules: [{ if: { segment: 's' }, serve: { variation: 'on' } }],
          },
        ],
      },
    },
    { body: { flags: 1 }, status: 400 },
    { body: { flags: [{}] }, status: 422 },
  ],
  [
    'POST /keys',
    { body: { name: 'k', role: 'read', expiresAt: '2099-01-01T00:00:00Z' } },
    { body: {}, status: 400 },
    { body: { name: 'k', role: 'read', expiresAt: '2001-01-01T00:00:00Z' }, status: 422 },
  ],
  ['POST /alerts/{secret}', { body: {}, status: 404 }],
  ['DELETE /keys/{id}', { key: 'none', status: 404 }, { key: 'KEY' }],
  ['GET /flags/{key}/experiment', { key: 'x' }, { status: 404 }],
  // The node has no identity provider.
  ['PUT /protections/{environment}', { body: { approvals: 1 }, status: 422 }],
  ['DELETE /protections/{environment}', { status: 404 }],
  ['DELETE /freezes/{environment}', { status: 404 }],
  ['DELETE /key-patterns/{namespace}', { status: 404 }],
  ['GET /audit/export', {}],
  ['GET /backup', { status: 404 }],
  ['POST /restore', { status: 404 }],
  ['GET /proposals/{id}', { key: 'none', status: 404 }],
  ['DELETE /proposals/{id}', { key: 'none', status: 404 }],
  ...['apply', 'approve', 'decline'].map(
    (verb) => [`POST /proposals/{id}/${verb}`, { key: 'none', status: 404 }] as const,
  ),
  ['DELETE /grants/{id}', { key: 'none', status: 404 }],
  ['DELETE /sessions/{who}', { key: 'ada@example.org' }],
  ...['begin', 'device', 'device/finish', 'finish', 'renew'].map(
    // The node has no identity provider.
    (step) => [`POST /sign-in/${step}`, { body: signInBodies[step], status: 404 }] as const,
  ),
  ['DELETE /hooks/{id}', { key: 'none', status: 404 }],
  ['POST /hooks/{id}/test', { key: 'none', status: 404 }],
  ['GET /hooks/{id}/deliveries', { key: 'none', status: 404 }],
  ['POST /hooks/{id}/deliveries/{message}/again', { key: 'none', status: 404 }],
  ['DELETE /mesh/members/{id}', { key: 'none', status: 404 }],
  ['GET /flags/{key}/history', {}, { key: 'none', status: 404 }],
  ['POST /flags/{key}/rollback', { body: { version: 'VERSION' } }, { body: { version: 'x' }, status: 404 }],
  ['GET /segments/{key}/history', { key: 's' }],
  ['GET /segments/{key}/history/{version}', { key: 's' }],
  [
    'POST /flags/{key}/history/{version}/reason',
    { body: { reason: 'a' } },
    { body: { reason: 'a' }, query: 'namespace=none', status: 404 },
  ],
  [
    'POST /segments/{key}/history/{version}/reason',
    { key: 's', body: { reason: 'a' } },
    { key: 's', body: {}, status: 400 },
  ],
  ['POST /segments/{key}/rollback', { key: 's', body: { version: 'VERSION' } }, { key: 's', body: {}, status: 400 }],
  [
    'DELETE /flags/{key}',
    { key: 'i', status: 422 },
    { headers: { 'if-match': '"0"' }, status: 412 },
    {},
    { status: 404 },
  ],
  [
    'DELETE /segments/{key}',
    { key: 's', status: 422 },
    { key: 't', headers: { 'if-match': '"0"' }, status: 412 },
    { key: 't' },
    { key: 't', status: 404 },
  ],
  ['GET /audit', {}, { query: 'limit=1' }],
  ['GET /reports/diff', { query: 'environments=qa,production' }, { status: 400 }],
  ['GET /reports/changes', { query: 'since=2020-01-01T00:00:00Z' }, { status: 400 }],
  ['POST /init', { body: { environments: ['production'] } }],
  ['GET /docs/{asset}', { key: 'swagger-ui-bundle.js' }, { key: 'none', status: 404 }],
]

const streams = ['GET /stream', 'POST /stream/results', 'GET /flag-stream', 'GET /ofrep/v1/stream']

function exampleCall({ name, requestBody }: DocumentedOperation): (typeof calls)[number] {
  return [name, { body: requestBody?.content['application/json']?.example }]
}

test('every route answers as the document says, and the document describes every route', heavy, async () => {
  const { as, routes } = await createGuardedTestbed()
  const api = readOpenApi((await as(adminKey, 'GET', '/openapi.json')).text)
  const byName = new Map(api.operations.map((operation) => [operation.name, operation]))
  const described = routes.filter(({ operation }) => operation).map(({ method, url }) => `${method} ${url}`)
  expect([...byName.keys()].sort()).toEqual(described.map((name) => name.replaceAll(/:(\w+)/g, '{$1}')).sort())

  const named = new Set([...calls.map(([name]) => name), ...streams])
  const others = api.operations.filter(({ name }) => !named.has(name)).map(exampleCall)
  const deletions = calls.findIndex(([name]) => name.startsWith('DELETE /flags'))
  for (const [name, ...sent] of calls.toSpliced(deletions, 0, ...others)) {
    const operation = byName.get(name) as DocumentedOperation
    for (const call of sent) {
      const response = await perform(operation, call)
      const type = String(response.headers['content-type'] ?? '')
      const wanted = (status: number) => (call.status === undefined ? status < 300 : status === call.status)
      expect([name, call, wanted(response.status) || `${response.status} ${response.text}`]).toEqual([name, call, true])
      expect([name, call, api.faultOf(operation, response.status, type, response.text)]).toEqual([name, call, ''])
    }
  }

  async function perform({ method, path }: DocumentedOperation, call: Call): Promise<ReceivedResponse> {
    const { key = 'f', body, headers, query = '' } = call
    const section = path.startsWith('/segments') ? 'segments' : 'flags'
    const history = async () => {
      const response = await as(adminKey, 'GET', `/${section}/${key}/history`)
      return (response.json as { versions: { version: string }[] }).versions.at(-1)?.version as string
    }
    const keyId = async () =>
      ((await as(adminKey, 'GET', '/keys')).json as { keys: { id: string }[] }).keys[0]?.id as string
    const filled = path
      .replace('{version}', path.includes('{version}') ? await history() : '')
      .replace(/\{\w+\}/, key === 'KEY' ? await keyId() : encodeURIComponent(key))
    const wantsVersion = (body as { version?: string } | undefined)?.version === 'VERSION'
    const sent = wantsVersion ? { version: await history() } : body
    return as(adminKey, method, `/api/v1${filled}?${query}`, sent, headers)
  }
})

test('a route that says neither what it is nor why it is undocumented cannot be registered', async () => {
  const app = fastify().withTypeProvider<ZodTypeProvider>()
  const routes = collectRoutes(app)
  const config = { access: open }
  expect(() => app.get('/forgotten', { config }, () => 'x')).toThrow('/forgotten')
  app.get('/inner', { config: { ...config, undocumented: 'for a test' } }, () => 'x')
  expect(routes.map(({ url }) => url)).toEqual(['/inner'])
  await app.close()
})

test('the document is OpenAPI 3.1, and all that it refers to is there', heavy, async () => {
  const { send } = await createTestbed()
  const { text, json, headers } = await send('GET', '/api/v1/openapi.json')
  expect(headers['content-type']).toContain('application/json')
  expect(json).toMatchObject({ openapi: '3.1.0', info: { title: 'Flags' }, servers: [{ url: '/api/v1' }] })
  const api = readOpenApi(text)
  const ids = (json as { paths: Record<string, Record<string, { operationId: string }>> }).paths
  const operationIds = Object.values(ids).flatMap((methods) => Object.values(methods).map((one) => one.operationId))
  expect(new Set(operationIds).size).toBe(api.operations.length)
  for (const [, $ref] of text.matchAll(/"\$ref":"([^"]+)"/g)) expect(() => api.resolve({ $ref })).not.toThrow()
})

test('the document has the error for an emergency change without a reason', async () => {
  const { send } = await createTestbed()
  await send('PUT', '/environments/qa')
  expect((await send('DELETE', '/environments/qa?emergency=true')).status).toBe(422)
  type Described = { parameters?: { name: string }[]; responses: object }
  const { paths } = (await send('GET', '/openapi.json')).json as { paths: Record<string, Record<string, Described>> }
  const urgent = Object.values(paths)
    .flatMap((methods) => Object.values(methods))
    .filter(({ parameters }) => parameters?.some(({ name }) => name === 'emergency'))
  expect(urgent.length).toBeGreaterThan(10)
  expect(urgent.filter(({ responses }) => !(422 in responses))).toEqual([])
})

test('the documentation is a page that takes everything from this node', async () => {
  const { send } = await createTestbed()
  const page = await send('GET', '/docs')
  expect(page.headers['content-type']).toContain('text/html')
  expect(page.headers['content-security-policy']).toContain("default-src 'none'")
  expect(page.text).not.toMatch(/https?:/)
  const files = [...page.text.matchAll(/(?:src|href)="([^"/]+)"/g)].map(([, file]) => file)
  expect(files.length).toBeGreaterThan(2)
  for (const file of files) expect((await send('GET', `/docs/${file}`)).status).toBe(200)
  for (const stranger of ['package.json', '..%2f..%2fpackage.json', 'index.html', '__proto__']) {
    expect((await send('GET', `/docs/${stranger}`)).status).toBe(404)
  }
})

test(
  'the document says that keys are needed only where they are, and its examples are what it describes',
  heavy,
  async () => {
    const [open, keyed] = [await createTestbed(), await createGuardedTestbed()]
    expect((await open.send('GET', '/openapi.json')).text).not.toContain('"security')
    const { text } = await keyed.send('GET', '/openapi.json')
    expect(text).toContain('"securitySchemes"')
    expect(text).not.toContain('/mesh/bulk')
    const api = readOpenApi(text)
    const withBody = api.operations.filter(({ requestBody }) => requestBody?.content['application/json'])
    expect(withBody.length).toBeGreaterThan(12)
    for (const { name, requestBody } of withBody) {
      const { example, schema } = requestBody?.content['application/json'] ?? {}
      if (name.endsWith('/rollback')) continue
      expect([name, example]).toEqual([name, expect.anything()])
      expect([name, schema && api.faultIn(schema, example)]).toEqual([name, ''])
    }
  },
)
