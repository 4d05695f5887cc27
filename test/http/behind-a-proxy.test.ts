import { once } from 'node:events'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { pino } from 'pino'
import { expect, test } from 'vitest'
import { createGuardedTestbed } from './access-keys.ts'
import { createNewTestbed, createTestbed, startTestbed } from './testbed.ts'

const trustedProxies = [{ address: '127.0.0.1', prefixBits: 32 }]
const visitor = { 'x-forwarded-for': '203.0.113.7' }

const byAddress = (name: string, IPs: string) => ({
  name,
  enabled: true,
  strategies: [{ name: 'remoteAddress', parameters: { IPs } }],
})
const features = [byAddress('staff-menu', '127.0.0.0/8'), byAddress('partner', '203.0.113.7')]

test('rules, the audit log and the log have the address of the visitor behind a listed proxy', async () => {
  const { send, log } = await createNewTestbed({ trustedProxies })
  await send('POST', '/import', { version: 2, features }, visitor)
  expect((await send('GET', '/api/frontend', undefined, visitor)).json).toMatchObject({
    toggles: [{ name: 'partner' }],
  })
  expect((await send('GET', '/audit')).text).toContain('"from":"203.0.113.7"')
  expect(log).toContainEqual(expect.objectContaining({ msg: 'write', from: '203.0.113.7' }))
  expect((await send('GET', '/mesh')).json).toMatchObject({ hints: [] })
})

test('a node ignores the header of an unlisted proxy, and names the option', async () => {
  const { send, url } = await startTestbed({}, {})
  await send('POST', '/import', { version: 2, features })
  await fetch(`${url}/flags`, { headers: visitor })
  expect((await send('GET', '/mesh')).json).toMatchObject({ hints: [expect.stringContaining('--trust-proxy')] })
  const response = await send('GET', '/api/frontend', undefined, visitor)
  expect(response.json).toMatchObject({ toggles: [{ name: 'staff-menu' }] })
})

test('polls on the fast path have the address of the visitor', async () => {
  const { send, url } = await startTestbed({ trustedProxies }, { instrument: undefined })
  await send('POST', '/flags', { key: 'f' })
  const headers = { ...visitor, 'content-type': 'application/json', 'if-none-match': '"old"' }
  const body = '{"context":{"targetingKey":"user-1"}}'
  await fetch(`${url}/ofrep/v1/evaluate/flags`, { method: 'POST', headers, body })
  await send('PATCH', '/flags/f', { enabled: true })
  expect((await send('GET', '/flags/f/reach')).text).toContain('"address":"203.0.113.7"')
})

const context = Buffer.from('{"kind":"user","key":"user-1"}').toString('base64url')

test.each([
  '/stream',
  '/ofrep/v1/stream',
  '/api/client/streaming',
  '/ld/all',
  '/ld/sdk/stream',
  '/ld/ping/x',
  `/ld/meval/${context}`,
  `/ld/sdk/stream/eval/${context}`,
])('the stream %s asks proxies not to buffer it', async (path) => {
  const { url } = await startTestbed()
  const { headers, body } = await fetch(url + path)
  await body?.cancel()
  expect([headers.get('content-type'), headers.get('x-accel-buffering')]).toEqual(['text/event-stream', 'no'])
})

test.each(['gzip', 'zstd', 'br'])('an entity tag to which a proxy has appended -%s is the same tag', async (coding) => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'f' })
  const etag = String((await send('GET', '/flags/f')).headers.etag).replace(/"$/, `-${coding}"`)
  expect((await send('GET', '/flags/f', undefined, { 'if-none-match': etag })).status).toBe(304)
  expect((await send('PATCH', '/flags/f', { enabled: true }, { 'if-match': etag })).status).toBe(200)
  expect((await send('PATCH', '/flags/f', { enabled: false }, { 'if-match': etag })).status).toBe(412)
})

test.each(['/flags/f', '/api/v1/flags/f', '/api/v1/flags/f/evaluate'])(
  'a request line can have the absolute URL of %s',
  async (path) => {
    const { send, url } = await startTestbed()
    await send('POST', '/flags', { key: 'f' })
    const { port, host } = new URL(url)
    const socket = connect(Number(port), '127.0.0.1')
    await once(socket, 'connect')
    socket.write(`GET ${url}${path} HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`)
    expect(await text(socket)).toMatch(/^HTTP\/1.1 200 /)
  },
)

test('the log has no value of a context, in any form of URL', async () => {
  const lines: string[] = []
  const logger = pino({ level: 'debug' }, { write: (line: string) => lines.push(line) })
  const { send } = await createNewTestbed({}, { logger })
  await send('POST', '/flags?ack=majority', { key: 'pay' })
  // With indentation, and with slashes in its base64.
  const spaced = Buffer.from('{\n "key": "???????", "name": "private"}').toString('base64')
  const paths = [
    '/flags/pay/evaluate?namespace=default&user_id=private&reason=private&company=a&private',
    '/flags/pay/audit?user_id=private',
    '/features?user=private',
    '/api/frontend?userId=private&properties%5Bincome%5D=private',
    `/ld/msdk/evalx/contexts/${spaced}`,
  ]
  for (const path of paths) await send('GET', path)
  expect(lines.map((line) => JSON.parse(line).url).filter(Boolean)).toEqual([
    '/segments',
    '/flags?ack=majority',
    '/flags/pay/evaluate?namespace=default&user_id=***&reason=***&company=***&***',
    '/flags/pay/audit?user_id=***',
    '/features?user=***',
    '/api/frontend?userId=***&properties%5Bincome%5D=***',
    '/ld/msdk/evalx/contexts/***',
  ])
})

test('a new node without the data of its peers lets the proxy try another one, instead of rejecting keys', async () => {
  const { as, makeKey, node } = await createGuardedTestbed()
  const key = await makeKey({ role: 'write' })
  const statuses = async () => [
    (await as('a-key-that-the-peers-have', 'GET', '/ruleset')).status,
    (await as(key, 'GET', '/api/client/features')).status,
    (await as(key, 'GET', '/api/frontend')).status,
  ]
  expect(await statuses()).toEqual([401, 200, 200])
  node.ready = 'waiting for discovery'
  expect(await statuses()).toEqual([503, 503, 503])
  node.ready = null
  expect(await statuses()).toEqual([401, 200, 200])
})
