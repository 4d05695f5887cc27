import { once } from 'node:events'
import { Agent, type IncomingMessage, request } from 'node:http'
import { request as requestTls } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { FlagsClient } from '../../src/sdk/index.ts'
import { receive } from '../features/webhooks/receiver.ts'
import type { NodeProcess } from '../support/cluster/launch.ts'
import { metricsOf, sampleOf } from '../support/cluster/metrics.ts'
import { startNode, uniqueCluster } from '../support/cluster/node-process.ts'
import { until } from '../support/cluster/until.ts'

const adminKey = 'an-admin-key-for-tests'
const options = (...args: string[]) => ({
  dataDir: ':memory:',
  cluster: uniqueCluster(),
  args: ['--workers', '3', ...args],
})
/** A node without API keys. The last test stops it. */
const node = await startNode(options('--idle-seconds', '620'), afterAll)

interface Asked {
  readonly method?: string
  readonly body?: unknown
  readonly headers?: Readonly<Record<string, string>>
}

/** Sends a request on a new connection, so that the system can choose another worker. */
function ask({ url }: NodeProcess, path: string, { method, body, headers }: Asked = {}) {
  const sent = body === undefined ? undefined : JSON.stringify(body)
  const own = {
    ...(sent !== undefined && { 'content-type': 'application/json', 'content-length': Buffer.byteLength(sent) }),
  }
  return new Promise<{ status: number | undefined; headers: object; json: unknown }>((resolve, reject) => {
    const asked = request(url + path, {
      method: method ?? (sent === undefined ? 'GET' : 'POST'),
      headers: { ...own, ...headers },
      agent: new Agent(),
    })
    asked.once('error', reject).once('response', async (response) => {
      const answered = await text(response)
      resolve({
        status: response.statusCode,
        headers: response.headers,
        json: answered === '' ? undefined : JSON.parse(answered),
      })
    })
    asked.end(sent)
  })
}

const times = (count: number) => Array.from({ length: count }, (_, i) => i)

test('every worker sees a write as soon as it is answered, and the log has the address of the client', async () => {
  expect((await ask(node, '/flags', { body: { key: 'switched', enabled: false } })).status).toBe(201)
  for (const i of times(20)) {
    const enabled = i % 2 === 0
    await ask(node, '/flags/switched', { method: 'PATCH', body: { enabled } })
    const responses = await Promise.all(times(6).map(() => ask(node, '/flags/switched/evaluate?user_id=u')))
    expect(responses.map(({ json }) => (json as { enabled: boolean }).enabled)).toEqual(times(6).map(() => enabled))
  }
  const { json } = await ask(node, '/audit?limit=1')
  expect(JSON.stringify(json)).toContain('"from":"127.0.0.1"')
})

test('workers keep idle connections for the configured time', async () => {
  const headers = { connection: 'keep-alive' }
  expect((await ask(node, '/health/live', { headers })).headers).toMatchObject({ 'keep-alive': 'timeout=620' })
})

test('workers return the same responses as the main thread', async () => {
  const rules = [
    { id: 'de', if: { attribute: 'country', op: 'in', values: ['DE', 'CH&AT'] }, serve: { variation: 'on' } },
  ]
  await ask(node, '/flags', { body: { key: 'f', enabled: true, rules, fallthrough: { variation: 'off' } } })
  const context = { targetingKey: 'ü', country: 'DE' }
  const questions: readonly (readonly [path: string, body?: object])[] = [
    ['/flags/f/evaluate?user_id=%C3%BC&country=DE'],
    ['/api/v1/flags/f/evaluate?user_id=a+b&country=CH%26AT&country=FR&x'],
    ['/flags/f/evaluate'],
    ['/ofrep/v1/evaluate/flags/f', { context }],
    ['/ofrep/v1/evaluate/flags', { context }],
    ['/evaluate', { flagKey: 'f', context }],
    ['/flags/none/evaluate'],
    ['/flags/f/evaluate?namespace='],
  ]
  for (const [path, body] of questions) {
    const short = await ask(node, path, { body })
    // Workers forward requests for a minimum version to the main thread.
    const long = await ask(node, path, { body, headers: { 'flags-min-version': 'f=00' } })
    const { evaluated_at: _, ...received } = short.json as Record<string, unknown>
    expect([path, short.status, long.json]).toEqual([path, long.status, expect.objectContaining(received)])
  }
  const count = 'flags_flag_evaluations_total{namespace="default",flag="f",reason="TARGETING_MATCH"}'
  await until('all are counted', async () => {
    const metrics = await (await fetch(`${node.url}/metrics`)).text()
    return metrics.includes(`${count} 10\n`) ? true : null
  })
})

test('workers accept a key until it is revoked, and share its rate limit', async () => {
  const node = await startNode(options('--admin-key', adminKey))
  const admin = { 'x-api-key': adminKey }
  await ask(node, '/flags', { headers: admin, body: { key: 'f', enabled: true } })
  const makeKey = async (more: object) => {
    const { json } = await ask(node, '/keys', { headers: admin, body: { name: 'shop', role: 'evaluate', ...more } })
    return json as { id: string; secret: string }
  }
  const evaluate = async (key: string) =>
    (await ask(node, '/flags/f/evaluate', { headers: { 'x-api-key': key } })).status

  const free = await makeKey({ rateLimit: 0 })
  for (const _ of times(12)) expect(await evaluate(free.secret)).toBe(200)
  expect((await ask(node, `/keys/${free.id}`, { method: 'DELETE', headers: admin })).status).toBeLessThan(300)
  expect(await Promise.all(times(6).map(() => evaluate(free.secret)))).toEqual(times(6).map(() => 401))

  const limited = await makeKey({ rateLimit: 5 })
  const statuses: unknown[] = []
  for (const _ of times(8)) statuses.push(await evaluate(limited.secret))
  expect(statuses).toEqual([200, 200, 200, 200, 200, 429, 429, 429])
})

test('workers answer the apps of Unleash and LaunchDarkly until their key is revoked, and the node records them', async () => {
  const node = await startNode(options('--admin-key', adminKey))
  const admin = { 'x-api-key': adminKey }
  const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }
  await ask(node, '/flags', { headers: admin, body: { key: 'tested', rolloutPercentage: 50, experiment } })
  const made = await ask(node, '/keys', {
    headers: admin,
    body: { name: 'shop', role: 'evaluate', browser: true, rateLimit: 0 },
  })
  const { id, secret } = made.json as { id: string; secret: string }
  const encoded = (key: string) => Buffer.from(JSON.stringify({ kind: 'user', key })).toString('base64url')
  const apps: readonly (readonly [path: string, asked: Asked])[] = [
    ['/api/frontend?environment=default&userId=ann', { headers: { authorization: secret } }],
    ['/api/proxy/all', { headers: { authorization: secret }, body: { context: { userId: 'bob' } } }],
    [`/ld/sdk/evalx/${id}/contexts/${encoded('cem')}`, {}],
    ['/ld/msdk/evalx/context', { method: 'REPORT', headers: { authorization: secret }, body: { key: 'dan' } }],
  ]
  /** The requests for these routes that the main thread has answered. */
  const proxied = async () => {
    const metrics = await (await fetch(`${node.url}/metrics`, { headers: admin })).text()
    return metrics.match(/^flags_http_request_seconds_count.*route="\/(api|ld)\/.*/gm)?.join()
  }
  const askAll = () => Promise.all(apps.map(async ([path, asked]) => (await ask(node, path, asked)).json))
  const expected = await askAll()
  await until('workers know the key, and answer without the main thread', async () => {
    const before = await proxied()
    for (const _ of times(10)) expect(await askAll()).toEqual(expected)
    return (await proxied()) === before || null
  })

  for (const i of times(10)) await ask(node, `/ld/sdk/evalx/${id}/contexts/${encoded(`user-${i}`)}`)
  const read = async (path: string) => (await ask(node, path, { headers: admin })).json
  await expect.poll(() => read('/flags/tested/experiment')).toMatchObject({ subjects: 14 })
  await until('the node warns of requests without a user', async () => {
    for (const _ of times(50)) await ask(node, '/api/frontend?sessionId=s', { headers: { authorization: secret } })
    return JSON.stringify(await read('/mesh')).includes('--by targetingKey,sessionId') || null
  })

  await ask(node, `/keys/${id}`, { method: 'DELETE', headers: admin })
  for (const [path, asked] of apps) expect((await ask(node, path, asked)).status).toBeGreaterThan(400)
})

test('bodies of every kind pass through, and one that is rejected early gets its error', async () => {
  const headers = { 'content-type': 'application/json' }
  const inPieces = new ReadableStream({
    start(controller) {
      for (const piece of ['{"key":', '"pieces"', '}']) controller.enqueue(Buffer.from(piece))
      controller.close()
    },
  })
  const post = (body: RequestInit['body'], path = '/flags') =>
    fetch(node.url + path, { method: 'POST', headers, body, duplex: 'half' } as RequestInit)
  expect((await post(inPieces)).status).toBe(201)
  expect((await post(undefined, '/evaluate')).status).toBe(400)
  // A client that keeps sending a rejected body can lose the response, because the node closes the connection.
  const rejected = () =>
    post('x'.repeat(5_000_000), '/evaluate').then(
      ({ status }) => status,
      () => 'lost',
    )
  const rejections = [await rejected(), await rejected(), await rejected(), await rejected(), await rejected()]
  expect(rejections.filter((one) => one !== 'lost')).toContain(413)
  expect(new Set(rejections).difference(new Set(['lost', 413]))).toEqual(new Set())
  expect((await fetch(`${node.url}/flags/pieces`, { method: 'HEAD' })).status).toBe(200)
  expect((await fetch(`${node.url}/flags/pieces`, { method: 'DELETE' })).status).toBe(204)
  expect((await fetch(`${node.url}/flags`, { method: 'OPTIONS' })).status).toBe(405)
})

test('clients confirm a change through workers', async () => {
  const clients = await Promise.all(times(6).map(() => FlagsClient.connect({ urls: [node.url] })))
  onTestFinished(() => Promise.all(clients.map((client) => client.close())).then())
  for (const enabled of [true, false]) {
    await ask(node, '/flags/confirmed', { method: 'PUT', body: { enabled } })
    await expect
      .poll(async () => (await ask(node, '/flags/confirmed/reach')).json)
      .toMatchObject({ clients: { total: 6, confirmed: 6 } })
    expect(clients.map((client) => client.isEnabled('confirmed'))).toEqual(clients.map(() => enabled))
  }
})

test('workers export the spans and events of their evaluations, also the last ones before the node ends', async () => {
  const { received, url } = await receive(() => [200])
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: url, OTEL_BLRP_SCHEDULE_DELAY: '100', OTEL_BSP_SCHEDULE_DELAY: '600000' }
  const node = await startNode({ ...options('--workers', '2'), env })
  await ask(node, '/flags', { body: { key: 'f', enabled: true } })
  const traceId = '4bf92f3577b34da6a3ce929d0e0e4736'
  const headers = { traceparent: `00-${traceId}-00f067aa0ba902b7-01` }
  let evaluations = 0
  async function evaluate(): Promise<void> {
    await ask(node, '/ofrep/v1/evaluate/flags', { headers, body: { context: { targetingKey: 'u' } } })
    evaluations++
  }
  const metric = async (name: string) => sampleOf(await metricsOf(node.url), name)
  // Only the requests that workers answer on this route count as hot.
  await expect.poll(() => evaluate().then(() => metric('flags_http_hot_requests_total'))).toBeGreaterThan(0)
  await expect.poll(() => metric('flags_events_sent_total')).toBe(evaluations)
  await evaluate()
  expect(await node.end('SIGTERM')).toBe(0)
  const inTrace = (path: string) =>
    received.flatMap((one) => (one.path === path && one.body.match(RegExp(traceId, 'g'))) || [])
  expect([inTrace('/v1/logs').length, inTrace('/v1/traces').length]).toEqual([evaluations, evaluations])
})

test('workers send large frames over TLS, each whole and in order', async () => {
  const [cert, key] = ['cert', 'key'].map((kind) => join(import.meta.dirname, `../http/fixtures/first.${kind}.pem`))
  const node = await startNode(options('--workers', '2', '--tls-cert', String(cert), '--tls-key', String(key)))
  async function send(method: string, path: string, body?: object): Promise<IncomingMessage> {
    const headers = { 'content-type': 'application/json' }
    const sent = requestTls(node.url + path, { method, headers, agent: false, rejectUnauthorized: false })
    return (await once(sent.end(JSON.stringify(body)), 'response'))[0]
  }
  const write = async (x: string) =>
    text(await send('PUT', '/flags/f', { type: 'string', variations: { x }, fallthrough: { variation: 'x' } }))
  const [first, second] = ['a', 'b'].map((letter) => letter.repeat(30_000)) as [string, string]
  await write(first)
  const received = times(4).map(() => '')
  for (const i of times(4))
    (await send('GET', '/ld/all')).on('error', () => undefined).on('data', (bytes) => (received[i] += bytes))
  await write(second)
  const values = (events: string) => events.match(/"(a{100,}|b{100,})"/g)?.map((value) => JSON.parse(value))
  await expect.poll(() => received.map(values)).toEqual(received.map(() => [first, second]))
})

test('a stream goes through a worker, and the node ends while it is open', async () => {
  const stream = await fetch(`${node.url}/stream`)
  const reader = (stream.body as ReadableStream<Uint8Array>).getReader()
  await ask(node, '/flags', { body: { key: 'streamed' } })
  let received = ''
  while (!received.includes('streamed')) received += Buffer.from((await reader.read()).value ?? []).toString()
  expect(await node.end('SIGTERM')).toBe(0)
})

test('a node ends while its workers prepare a large change', async () => {
  const importing = await startNode(options())
  const flags = times(3_000).map((i) => ({ key: `f-${i}`, description: 'x'.repeat(300) }))
  expect((await ask(importing, '/import', { body: { flags } })).status).toBe(200)
  expect(await importing.end('SIGTERM')).toBe(0)
})
