import { once } from 'node:events'
import { connect as connectTls } from 'node:tls'
import { FlagdProvider } from '@openfeature/flagd-provider'
import { OpenFeature, ProviderEvents } from '@openfeature/server-sdk'
import type { InjectOptions } from 'fastify'
import { pino } from 'pino'
import { afterAll, expect, test, vi } from 'vitest'
import { startFlagdSync } from '../../../src/features/flagd/flagd-sync.ts'
import type { App } from '../../../src/http/types.ts'
import { receivedBytesMax } from '../../conformance/contracts/flagd.ts'
import { adminKey, createGuardedTestbed } from '../../http/access-keys.ts'
import { createTestbed } from '../../http/testbed.ts'
import { createCertificate } from '../../http/transport/certificate.ts'

const logger = pino({ enabled: false })
const at = { host: '127.0.0.1', port: 0, tls: undefined }

afterAll(() => OpenFeature.close())

async function connect(port: number, domain: string, more: object = {}) {
  const provider = new FlagdProvider({ host: at.host, port, resolverType: 'in-process', deadlineMs: 5_000, ...more })
  await OpenFeature.setProviderAndWait(domain, provider)
  return OpenFeature.getClient(domain)
}

test('the provider of flagd evaluates in process, and follows a change', async () => {
  const { send, app, catalog } = await createTestbed()
  const rules = [{ if: { attribute: 'plan', op: 'in', values: ['pro'] }, serve: { variation: 'on' } }]
  await send('POST', '/flags', { key: 'a', enabled: true, rules, fallthrough: { variation: 'off' } })
  const sync = await startFlagdSync(app, at, { catalog, logger })
  try {
    const client = await connect(sync.port, 'changes')
    const values = () =>
      Promise.all(['pro', 'free'].map((plan) => client.getBooleanValue('a', false, { targetingKey: 'u', plan })))
    expect(await values()).toEqual([true, false])
    const changed = new Promise((resolve) => client.addHandler(ProviderEvents.ConfigurationChanged, resolve))
    await send('PATCH', '/flags/a', { fallthrough: { variation: 'on' } })
    await changed
    expect(await values()).toEqual([true, true])
    // Its protocol has no confirmations.
    expect((await send('GET', '/flags/a/reach')).json).toMatchObject({ clients: { total: 1, unknown: 1 } })
  } finally {
    await OpenFeature.clearProviders()
    sync.stop()
  }
})

test('providers connect with TLS, and see a renewed certificate', async () => {
  const { app, catalog } = await createTestbed()
  const files = createCertificate('first')
  const sync = await startFlagdSync(app, { ...at, tls: { ...files, lookMs: 10 } }, { catalog, logger })
  const certificateName = async () => {
    const socket = connectTls({ host: at.host, port: sync.port, ALPNProtocols: ['h2'], rejectUnauthorized: false })
    await once(socket, 'secureConnect')
    const { subject } = socket.getPeerCertificate()
    socket.destroy()
    return subject.CN
  }
  try {
    expect(await certificateName()).toBe('first')
    files.replace('second')
    await vi.waitFor(async () => expect(await certificateName()).toBe('second'), { timeout: 60_000, interval: 10 })
  } finally {
    sync.stop()
  }
})

test('a stream sends only changes of its own flags', async () => {
  const { send, app, catalog } = await createTestbed()
  let reads = 0
  const inject = async (request: InjectOptions) => {
    const response = await app.inject(request)
    reads++
    return response
  }
  const sync = await startFlagdSync({ inject, clients: app.clients } as unknown as App, at, { catalog, logger })
  const { Client, credentials } = await import('@grpc/grpc-js')
  const client = new Client(`${at.host}:${sync.port}`, credentials.createInsecure())
  const raw = (bytes: Buffer) => bytes
  const method = '/flagd.sync.v1.FlagSyncService/SyncFlags'
  const messages: string[] = []
  const call = client.makeServerStreamRequest(method, raw, raw, Buffer.alloc(0))
  call.on('data', (bytes: Buffer) => messages.push(bytes.toString())).on('error', () => {})
  try {
    await vi.waitFor(() => expect(messages).toHaveLength(1), { timeout: 60_000 })
    await send('POST', '/flags?namespace=other', { key: 'b' })
    await vi.waitFor(() => expect(reads).toBeGreaterThan(1), { timeout: 60_000 })
    await send('POST', '/flags', { key: 'a' })
    await vi.waitFor(() => expect(messages.at(-1)).toContain('"a"'), { timeout: 60_000 })
    expect(messages).toHaveLength(2)
  } finally {
    client.close()
    sync.stop()
  }
})

test('providers with an engine of their own receive the conditions that it evaluates correctly', async () => {
  const { app, send, catalog } = await createTestbed()
  const rules = [{ if: { attribute: 'plan', op: 'in', values: ['pro'] }, serve: { variation: 'on' } }]
  await send('POST', '/flags', { key: 'a', enabled: true, rules, fallthrough: { variation: 'off' } })
  const sync = await startFlagdSync(app, at, { catalog, logger })
  const { Client, credentials } = await import('@grpc/grpc-js')
  const read = async (userAgent: string) => {
    const options = { 'grpc.primary_user_agent': userAgent }
    const client = new Client(`${at.host}:${sync.port}`, credentials.createInsecure(), options)
    const raw = (bytes: Buffer) => bytes
    const method = '/flagd.sync.v1.FlagSyncService/FetchAllFlags'
    const text = await new Promise((resolve) => {
      client.makeUnaryRequest(method, raw, raw, Buffer.alloc(0), (error, found) => resolve(error ?? String(found)))
    })
    client.close()
    return text
  }
  try {
    expect(await read('grpc-python/1.86.1')).toContain('{"in":["pro",{"merge":{"var":"plan"}}]}')
    expect(await read('grpc-java-netty/1.75.0')).toContain('{"in":["pro",{"merge":[{"var":"plan"}]}]}')
    // Its `in` reads the text "a" as 0.
    expect(await read('grpc-go/1.85.0')).toContain('{"some":[{"merge":[{"var":"plan"}]},{"===":[{"var":""},"pro"]}]}')
  } finally {
    sync.stop()
  }
})

test('the log names flags that providers reject because of their size', async () => {
  const { app, send, catalog } = await createTestbed()
  const warn = vi.fn()
  const sync = await startFlagdSync(app, at, { catalog, logger: { ...logger, info: () => {}, warn } as never })
  const variations = { on: 'x'.repeat(60_000) }
  const flags = Array.from({ length: Math.ceil(receivedBytesMax / 60_000) }, (_, index) => ({
    key: `f${index}`,
    enabled: true,
    variations,
    fallthrough: { variation: 'on' },
  }))
  await send('POST', '/import', { flags })
  try {
    await expect(connect(sync.port, 'large')).rejects.toThrow('larger than max')
    expect(warn.mock.calls).toEqual([
      [expect.objectContaining({ bytesMax: receivedBytesMax }), 'flags exceed the message limit of flagd providers'],
    ])
  } finally {
    await OpenFeature.clearProviders()
    sync.stop()
  }
})

test('a provider needs a key, and a selector with flags', async () => {
  const { app, as, catalog, makeKey } = await createGuardedTestbed()
  await as(adminKey, 'POST', '/flags', { key: 'a', enabled: true })
  const key = await makeKey({ role: 'evaluate' })
  const sync = await startFlagdSync(app, at, { catalog, logger })
  const { Client, credentials, Metadata } = await import('@grpc/grpc-js')
  const client = new Client(`${at.host}:${sync.port}`, credentials.createInsecure())
  const fetchAll = (headers: Record<string, string>) =>
    new Promise((resolve) => {
      const metadata = Metadata.fromHttp2Headers(headers)
      const raw = (bytes: Buffer) => bytes
      client.makeUnaryRequest(
        '/flagd.sync.v1.FlagSyncService/FetchAllFlags',
        raw,
        raw,
        Buffer.alloc(0),
        metadata,
        (error, found) => resolve(error ? error.code : found?.toString().includes('"flags":{"a"')),
      )
    })
  try {
    expect(await fetchAll({})).toBe(16)
    const authorization = `Bearer ${key}`
    expect(await fetchAll({ authorization })).toBe(true)
    expect(await fetchAll({ authorization, 'flagd-selector': 'flagSetId=default|default' })).toBe(true)
    expect(await fetchAll({ authorization, 'flagd-selector': 'flagSetId=shop|production' })).toBe(5)
    expect(await fetchAll({ authorization, 'flagd-selector': 'flagSetId=shpo' })).toBe(5)
    expect(await fetchAll({ authorization, 'flagd-selector': 'flagSetId=shpo|default' })).toBe(5)
  } finally {
    client.close()
    sync.stop()
  }
})

test('the selector can be an API key, which stays out of the results', async () => {
  const { app, as, catalog, makeKey } = await createGuardedTestbed()
  await as(adminKey, 'POST', '/flags?namespace=shop', { key: 'a', environments: { production: { enabled: true } } })
  const selector = await makeKey({ role: 'evaluate', namespaces: ['shop'], environments: ['production'] })
  const sync = await startFlagdSync(app, at, { catalog, logger })
  const scope = 'namespace=shop&environment=production'
  try {
    const client = await connect(sync.port, 'keyed', { selector })
    const results = [await client.getBooleanDetails('a', false), await client.getBooleanDetails('missing', false)]
    expect(results).toMatchObject([{ value: true }, { errorCode: 'FLAG_NOT_FOUND' }])
    expect(JSON.stringify(results)).not.toContain(selector)
    expect((await as(adminKey, 'GET', `/flags/a/reach?${scope}`)).json).toMatchObject({ clients: { unknown: 1 } })
    await as(adminKey, 'PATCH', `/flags/a?${scope}`, { enabled: false })
    await expect.poll(() => client.getBooleanValue('a', true), { timeout: 60_000 }).toBe(false)
  } finally {
    await OpenFeature.clearProviders()
    sync.stop()
  }
})

test.each([
  ['without a key', {}, 'set the selector to the key'],
  ['with an unknown key', { selector: `flags_${'0'.repeat(16)}_${'a'.repeat(43)}` }, 'UNAUTHENTICATED'],
  ['in RPC mode', { resolverType: 'rpc' }, 'FLAGD_RESOLVER=in-process'],
])('a provider %s learns why it cannot connect', async (name, options, message) => {
  const { app, catalog } = await createGuardedTestbed()
  const sync = await startFlagdSync(app, at, { catalog, logger })
  // Otherwise, the provider would keep retrying after the test.
  const fatalStatusCodes = ['UNAUTHENTICATED', 'UNIMPLEMENTED']
  try {
    await expect(connect(sync.port, name, { ...options, fatalStatusCodes })).rejects.toThrow(message)
  } finally {
    await OpenFeature.clearProviders()
    sync.stop()
  }
})
