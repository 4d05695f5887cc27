import { pino } from 'pino'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startEventExport } from '../../src/node/telemetry/event-export.ts'
import { evaluationEvent, attributes as names } from '../conformance/contracts/opentelemetry.ts'
import { receive } from '../features/webhooks/receiver.ts'
import { createTestbed } from '../http/testbed.ts'

interface Attribute {
  readonly key: string
  readonly value: { readonly stringValue?: string; readonly doubleValue?: number }
}
interface LogRecord {
  readonly eventName: string
  readonly traceId?: string
  readonly spanId?: string
  readonly attributes: readonly Attribute[]
}
interface Logs {
  readonly resourceLogs: readonly {
    readonly resource: { readonly attributes: readonly Attribute[] }
    readonly scopeLogs: readonly {
      readonly logRecords: readonly LogRecord[]
    }[]
  }[]
}

const plain = (attributes: readonly Attribute[]) =>
  Object.fromEntries(attributes.map(({ key, value }) => [key, value.stringValue ?? value.doubleValue]))

/** Creates the API of a node that exports its events to a collector with these responses. */
async function exporting(
  response: (count: number) => [status: number, headers?: Record<string, string>],
  { percent = 100, env = {} }: { readonly percent?: number; readonly env?: NodeJS.ProcessEnv } = {},
) {
  const { received, url } = await receive(response)
  vi.stubEnv('OTEL_EXPORTER_OTLP_ENDPOINT', url)
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value)
  const log: Record<string, unknown>[] = []
  const logger = pino({}, { write: (line: string) => log.push(JSON.parse(line)) })
  const events = await startEventExport({ env: process.env, percent, logger })
  onTestFinished(async () => {
    await events.stop()
    vi.unstubAllEnvs()
  })
  const { app, send } = await createTestbed({}, { events })
  await send('POST', '/flags', { key: 'new-checkout', rolloutPercentage: 100 })
  const records = () =>
    received.flatMap(({ body }) => (JSON.parse(body) as Logs).resourceLogs[0]!.scopeLogs[0]!.logRecords)
  const resource = () => plain((JSON.parse(received[0]!.body) as Logs).resourceLogs[0]!.resource.attributes)
  return { received, events, app, send, records, resource, log }
}

test('evaluations and outcomes reach a collector as the semantic conventions of OpenTelemetry name them', async () => {
  const env = { OTEL_EXPORTER_OTLP_HEADERS: 'api-key=a%20b,Authorization=Basic%20dXNlcjpwYXNzMQ==' }
  const { received, events, send, records, resource } = await exporting(() => [200], { env })
  await send('GET', '/flags/new-checkout/evaluate?user_id=user-1')
  await send('POST', '/track', { events: [{ event: 'purchase', context: { targetingKey: 'user-1' }, value: 19.9 }] })
  await events.stop()
  expect(received[0]).toMatchObject({
    path: '/v1/logs',
    headers: { 'api-key': 'a b', authorization: 'Basic dXNlcjpwYXNzMQ==' },
  })
  expect(resource()).toEqual({ 'service.name': 'flags-mesh' })
  expect(records().map(({ eventName, attributes }) => ({ eventName, ...plain(attributes) }))).toMatchObject([
    {
      eventName: evaluationEvent,
      [names.key]: 'new-checkout',
      [names.variant]: 'on',
      [names.reason]: 'split',
      [names.context]: 'user-1',
      [names.set]: 'default/default',
      [names.provider]: 'flags-mesh',
    },
    { eventName: 'feature_flag.outcome', 'feature_flag.outcome.name': 'purchase', 'feature_flag.outcome.value': 19.9 },
  ])
  expect(events.counters).toEqual({ sent: 2, dropped: 0 })
})

test('a sample contains all events of its subjects', async () => {
  const { events, send, records } = await exporting(() => [200], { percent: 20 })
  for (let user = 0; user < 200; user++)
    for (const _ of [1, 2]) await send('GET', `/flags/new-checkout/evaluate?user_id=${user}`)
  await events.stop()
  const subjects = records().map(({ attributes }) => plain(attributes)['feature_flag.context.id'])
  expect(new Set(subjects).size * 2).toBe(subjects.length)
  expect(subjects.length).toBeGreaterThan(20)
  expect(subjects.length).toBeLessThan(160)
})

test('attributes of the service keep their text, percent-encoded or not', async () => {
  const env = { OTEL_RESOURCE_ATTRIBUTES: 'deployment.note=50%, team = a%20b=c ,,x', OTEL_SERVICE_NAME: 'flags' }
  const { events, send, resource, log } = await exporting(() => [200], { env })
  await send('GET', '/flags/new-checkout/evaluate')
  await events.stop()
  expect(resource()).toEqual({ 'service.name': 'flags', 'deployment.note': '50%', team: 'a b=c' })
  expect(log).toMatchObject([{ level: 40, name: 'deployment.note' }])
})

test('events carry the trace context of their request', async () => {
  const { events, app, records } = await exporting(() => [200])
  const url = await app.listen({ host: '127.0.0.1', port: 0 })
  const [traceId, spanId] = ['0af7651916cd43dd8448eb211c80319c', 'b7ad6b7169203331']
  for (const headers of [{ traceparent: `00-${traceId}-${spanId}-01` }, { traceparent: 'broken' }, {}])
    expect((await fetch(`${url}/api/v1/flags/new-checkout/evaluate`, { headers })).status).toBe(200)
  await events.stop()
  expect(records().map((record) => [record.traceId, record.spanId])).toEqual([
    [traceId, spanId],
    [undefined, undefined],
    [undefined, undefined],
  ])
})

test('a batch is repeated after the time that a busy collector names, and dropped where it fails for good', async () => {
  const busy = await exporting((count) =>
    count === 1 ? [503, { 'retry-after': 'Thu, 01 Jan 2026 00:00:00 GMT' }] : [200],
  )
  await busy.send('GET', '/flags/new-checkout/evaluate')
  await busy.events.stop()
  expect([busy.received.length, busy.events.counters]).toEqual([2, { sent: 1, dropped: 0 }])

  const broken = await exporting(() => [500])
  await broken.send('GET', '/flags/new-checkout/evaluate')
  await broken.events.stop()
  expect([broken.received.length, broken.events.counters]).toEqual([1, { sent: 0, dropped: 1 }])
  expect(broken.log).toMatchObject([{ msg: 'failed to export events' }])
})

test('what finds no room while the collector does not answer is dropped and counted', async () => {
  const { events } = await exporting(() => [503, { 'retry-after': '60' }])
  const outcome = { namespace: 'default', environment: 'default', event: 'a', value: 1, subject: 'a', nowMs: 0 }
  for (let count = 0; count < 10_010; count++) events.tracked(outcome)
  expect(events.counters).toEqual({ sent: 0, dropped: 10 })
})
