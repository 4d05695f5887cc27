import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, test, vi } from 'vitest'
import type { App } from '../../src/http/types.ts'
import { heavy } from '../support/heavy.ts'
import { adminKey, createGuardedTestbed, type GuardedTestbed } from './access-keys.ts'

const hourMs = 60 * 60_000

/** Returns the URL of the stream in a bulk evaluation. */
async function streamUrl({ as }: GuardedTestbed, secret: string, query = ''): Promise<string> {
  const { json } = await as(secret, 'POST', `/ofrep/v1/evaluate/flags${query}`, { context: {} })
  const [stream] = (json as { eventStreams: { endpoint: { requestUri: string } }[] }).eventStreams
  return stream?.endpoint.requestUri ?? ''
}

async function open(app: App, path: string, headers: Record<string, string> = {}): Promise<IncomingMessage> {
  if (!app.server.listening) await app.listen({ host: '127.0.0.1', port: 0 })
  const { port } = app.server.address() as AddressInfo
  const [response] = (await once(get({ host: '127.0.0.1', port, path, headers }), 'response')) as [IncomingMessage]
  return response
}

test.each(['evaluate', 'admin'])(
  'the URL of its stream lets a browser in that has no way to send the key: %s',
  async (role) => {
    const bed = await createGuardedTestbed()
    const secret = role === 'admin' ? adminKey : await bed.makeKey({ role: 'evaluate' })
    const url = await streamUrl(bed, secret)
    expect((await open(bed.app, url)).statusCode).toBe(200)
    expect((await open(bed.app, url.replace('/ofrep/v1/', '/api/v1/'))).statusCode).toBe(200)
    expect((await open(bed.app, url.replace(/token=[^&]*/, ''))).statusCode).toBe(401)
  },
)

test('a token opens streams and nothing else', async () => {
  const bed = await createGuardedTestbed()
  const { search, searchParams } = new URL(await streamUrl(bed, adminKey), 'http://node')
  for (const path of ['/ruleset', '/flags', '/features', '/mesh', '/keys'])
    expect([path, (await bed.send('GET', path + search)).status]).toEqual([path, 401])
  const asKey = await bed.send('GET', '/ruleset', undefined, { 'x-api-key': String(searchParams.get('token')) })
  expect(asKey.status).toBe(401)
})

test('a token is confined as its key is', async () => {
  const bed = await createGuardedTestbed()
  const url = await streamUrl(bed, await bed.makeKey({ role: 'evaluate', namespaces: ['shop'], environments: ['qa'] }))
  expect(url).toContain('namespace=shop&environment=qa&token=')
  expect((await open(bed.app, url)).statusCode).toBe(200)
  expect((await open(bed.app, url.replace('namespace=shop', 'namespace=bank'))).statusCode).toBe(403)
})

test('a revoked key ends the streams that its tokens opened, and its tokens', async () => {
  const bed = await createGuardedTestbed()
  const url = await streamUrl(bed, await bed.makeKey({ role: 'evaluate' }))
  const stream = await open(bed.app, url)
  const ended = once(stream.resume(), 'end', { signal: AbortSignal.timeout(60_000) })
  const { keys } = (await bed.as(adminKey, 'GET', '/keys')).json as { keys: { id: string }[] }
  expect((await bed.as(adminKey, 'DELETE', `/keys/${keys[0]?.id}`)).status).toBe(204)
  await ended
  expect((await open(bed.app, url)).statusCode).toBe(401)
})

test('a token is valid for one to two hours; the entity tag changes with it, so that clients replace expired tokens', async () => {
  vi.setSystemTime(1_000 * hourMs + 1)
  try {
    const bed = await createGuardedTestbed()
    const secret = await bed.makeKey({ role: 'evaluate' })
    const url = await streamUrl(bed, secret)
    const evaluate = (etag = '') => bed.as(secret, 'POST', '/ofrep/v1/evaluate/flags', {}, { 'if-none-match': etag })
    const etag = String((await evaluate()).headers.etag)
    expect((await evaluate(etag)).status).toBe(304)
    expect(await streamUrl(bed, secret)).toBe(url)
    vi.setSystemTime(1_002 * hourMs - 1)
    expect((await open(bed.app, url)).statusCode).toBe(200)
    expect((await evaluate(etag)).status).toBe(200)
    vi.setSystemTime(1_002 * hourMs)
    expect((await open(bed.app, url)).statusCode).toBe(401)
    expect((await open(bed.app, await streamUrl(bed, secret))).statusCode).toBe(200)
  } finally {
    vi.useRealTimers()
  }
})

test.each([
  ['another key', (url: string, other: string) => url.replace(/token=\w+/, `token=${/token=(\w+)/.exec(other)?.[1]}`)],
  ['a later hour', (url: string) => url.replace(/\.(\d+)\./, (_all, hour) => `.${Number(hour) + 1}.`)],
  ['another signature', (url: string) => url.replace(/.{22}$/, 'A'.repeat(22))],
  ['no shape', (url: string) => url.replace(/token=.*/, 'token=x')],
  ['two of them', (url: string) => `${url}&${url.slice(url.indexOf('token='))}`],
])('a token with %s gives no access and does not block the address', heavy, async (_name, forge) => {
  const bed = await createGuardedTestbed()
  const [secret, other] = [await bed.makeKey({ role: 'evaluate' }), await bed.makeKey({ role: 'evaluate' })]
  const forged = forge(await streamUrl(bed, secret), await streamUrl(bed, other))
  for (let i = 0; i < 3; i++) expect((await open(bed.app, forged)).statusCode).toBe(401)
  expect((await open(bed.app, await streamUrl(bed, secret))).statusCode).toBe(200)
})

test.each(['', 'resumed'])(
  'a token shows which flags changed, and neither definitions nor segments nor nodes%s',
  async (resumed) => {
    const bed = await createGuardedTestbed()
    const root = String((await bed.as(adminKey, 'GET', '/ruleset')).headers['flags-version'])
    const search = new URL(await streamUrl(bed, await bed.makeKey({ role: 'evaluate' })), 'http://node').search
    const write = async () => {
      await bed.as(adminKey, 'POST', '/flags', {
        key: 'vip',
        overrides: { targetingKey: { 'alice@example.org': 'on' } },
      })
      await bed.as(adminKey, 'POST', '/segments', { key: 'beta-testers', included: ['bob@example.org'] })
    }
    if (resumed) await write()
    const stream = await open(bed.app, `/stream${search}&definitions=true`, resumed ? { 'last-event-id': root } : {})
    expect(stream.statusCode).toBe(200)
    expect(stream.headers['flags-nodes']).toBeUndefined()
    let seen = ''
    stream.setEncoding('utf8').on('data', (text) => {
      seen += text
    })
    if (!resumed) await write()
    await expect.poll(() => seen).toContain('"vip"')
    await bed.as(adminKey, 'POST', '/flags', { key: 'last' })
    await expect.poll(() => seen).toContain('"last"')
    expect(seen).not.toMatch(/example\.org|beta-testers|variations/)
  },
)
