import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { startNode, uniqueCluster } from '../support/cluster/node-process.ts'

async function startCollector() {
  const received: { url: string | undefined; body: string }[] = []
  const collector = createServer(async (request, response) => {
    received.push({ url: request.url, body: await text(request) })
    response.writeHead(200, { 'content-type': 'application/json' }).end('{}')
  })
  await new Promise<void>((resolve) => collector.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void collector.close())
  return { received, port: (collector.address() as AddressInfo).port }
}

test('where the variables of OpenTelemetry ask for it, a collector gets a trace of each request', async () => {
  const { received, port } = await startCollector()
  const env = {
    OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${port}`,
    OTEL_SERVICE_NAME: 'flags-under-test',
    OTEL_RESOURCE_ATTRIBUTES: 'deployment.environment=a%20test',
    FLAGS_ADMIN_KEY: 'an-admin-key-for-tests',
  }
  const node = await startNode({ dataDir: ':memory:', cluster: uniqueCluster(), env })
  const headers = { 'x-api-key': env.FLAGS_ADMIN_KEY }
  expect((await fetch(`${node.url}/flags/none`, { headers })).status).toBe(404)
  expect((await fetch(`${node.url}/flags/none/evaluate`, { headers })).status).toBe(404)
  const secrets = [
    Buffer.from('{"kind":"user","key":"ann"}').toString('base64url'),
    'a-token-in-the-url',
    'ann%40example.org',
    'lowIncome',
  ]
  await fetch(`${node.url}/ld/msdk/evalx/contexts/${secrets[0]}?token=${secrets[1]}`, { headers })
  await fetch(`${node.url}/flags/none/evaluate?user_id=${secrets[2]}`, { headers })
  const invalid = { method: 'POST', headers: { ...headers, 'content-type': 'application/json' } }
  const rejected = await fetch(`${node.url}/evaluate`, { ...invalid, body: `{"a":${secrets[3]}}` })
  expect(await rejected.text()).toContain(secrets[3])
  expect(await node.end('SIGTERM')).toBe(0)

  expect(received.map(({ url }) => url)).toContain('/v1/traces')
  const sent = received.map(({ body }) => body).join()
  for (const part of ['flags-under-test', 'a test', '/flags/:key', '/flags/:key/evaluate']) expect(sent).toContain(part)
  for (const secret of [env.FLAGS_ADMIN_KEY, ...secrets]) expect(sent).not.toContain(secret)
})

test('an evaluation on the fast path has one span if its client samples it', async () => {
  const { received, port } = await startCollector()
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${port}`, OTEL_TRACES_SAMPLER: 'parentbased_always_off' }
  const node = await startNode({ dataDir: ':memory:', cluster: uniqueCluster(), env })
  const [traceId, parentSpanId] = ['a'.repeat(32), 'b'.repeat(16)]
  for (const sampled of ['00', '01', '00']) {
    const headers = { traceparent: `00-${traceId}-${parentSpanId}-${sampled}` }
    await (await fetch(`${node.url}/flags/none/evaluate?user_id=ann&default=1`, { headers })).text()
  }
  expect(await node.end('SIGTERM')).toBe(0)
  const traces = received.filter(({ url }) => url === '/v1/traces')
  const spans = traces.flatMap(({ body }) => JSON.parse(body).resourceSpans[0].scopeSpans[0].spans)
  const attributes = expect.arrayContaining([
    { key: 'http.route', value: { stringValue: '/flags/:key/evaluate' } },
    { key: 'url.path', value: { stringValue: '/flags/none/evaluate?user_id=***&default=***' } },
    { key: 'http.response.status_code', value: { intValue: 200 } },
  ])
  expect(spans).toEqual([expect.objectContaining({ name: 'request', traceId, parentSpanId, attributes })])
})

test('a node stops in order if no collector receives its last traces', async () => {
  const collector = createServer()
  await new Promise<void>((resolve) => collector.listen(0, '127.0.0.1', resolve))
  const { port } = collector.address() as AddressInfo
  await new Promise((resolve) => collector.close(resolve))
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${port}`, OTEL_EXPORTER_OTLP_TIMEOUT: '200' }
  const node = await startNode({ dataDir: ':memory:', cluster: uniqueCluster(), env })
  expect((await fetch(`${node.url}/flags`)).status).toBe(200)
  expect(await node.end('SIGTERM')).toBe(0)
  expect(node.log.map(({ msg }) => msg)).toContain('the collector did not receive the last records')
})
