import { once } from 'node:events'
import { createServer, setGlobalProxyFromEnv } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { post } from '../../../src/features/webhooks/post.ts'
import { isPublicAddress } from '../../../src/features/webhooks/public-address.ts'
import { receive } from './receiver.ts'

const message = (url: string) => ({ url, headers: { 'content-type': 'application/json' }, body: '{"a":"ü"}' })

test('a message arrives whole, and returns the status of the response', async () => {
  const { received, url } = await receive(() => [202])
  expect(await post(message(`${url}/in?a=1`), true)).toEqual({ status: 202, retryAfterMs: 0 })
  expect(received).toMatchObject([{ path: '/in?a=1', body: '{"a":"ü"}' }])
})

test.each([
  ['120', 120_000],
  [new Date(Date.now() + 3_600_000).toUTCString(), 3_600_000],
  ['Wed, 21 Oct 2015 07:28:00 GMT', 0],
  ['soon', 0],
])('a receiver that responds with Retry-After: %s wants a pause of %i ms', async (text, expected) => {
  const { url } = await receive(() => [503, { 'retry-after': text }])
  const { retryAfterMs } = await post(message(url), true)
  expect(Math.abs(retryAfterMs - expected)).toBeLessThan(10_000)
})

test('a receiver that does not answer is named as the reason', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  const { promise: connected, resolve } = Promise.withResolvers<void>()
  const server = createServer(() => resolve()).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const sent = post(message(`http://127.0.0.1:${(server.address() as AddressInfo).port}`), true)
  await connected
  vi.advanceTimersByTime(15_000)
  await expect(sent).rejects.toThrow('no response within 15 s')
})

test('webhooks cannot reach private networks by address, name or redirect', async () => {
  const { received, url } = await receive(() => [307, { location: '/elsewhere' }])
  const { port } = new URL(url)
  for (const host of ['127.0.0.1', '2130706433', '0x7f.1', '[::1]', '[::ffff:127.0.0.1]', 'localhost'])
    await expect(post(message(`http://${host}:${port}/`), false), host).rejects.toThrow(/private network/)
  expect(received).toEqual([])
  expect(await post(message(url), true)).toMatchObject({ status: 307 })
  expect(received.map(({ path }) => path)).toEqual(['/'])
})

/** Starts a proxy that answers each request itself, and makes Node.js use it. Returns what it was asked for. */
async function useProxy(more: Record<string, string> = {}): Promise<readonly string[]> {
  const asked: string[] = []
  const proxy = createServer((request, response) => {
    asked.push(`${request.method} ${request.url}`)
    response.writeHead(202).end()
  })
  proxy.on('connect', (request, socket) => {
    asked.push(`${request.method} ${request.url}`)
    socket.end('HTTP/1.1 403 Forbidden\r\n\r\n')
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`
  onTestFinished(setGlobalProxyFromEnv({ HTTP_PROXY: url, HTTPS_PROXY: url, ...more }))
  onTestFinished(() => void proxy.close())
  return asked
}

/** Returns a name server with this first answer. All later ones are loopback, so that no test leaves the machine. */
function answering(first: string): Parameters<typeof post>[2] {
  const addresses = [first]
  return (_host, _options, callback) => callback(null, [{ address: addresses.pop() ?? '127.0.0.1', family: 4 }])
}

test('webhooks use the proxy of the environment, although it is in a private network', async () => {
  const asked = await useProxy()
  const send = (url: string) => post(message(url), false, answering('93.184.216.34'))
  expect(await send('http://receiver.test/in')).toMatchObject({ status: 202 })
  await expect(send('https://receiver.test/in')).rejects.toThrow('403')
  expect(asked).toEqual(['POST http://receiver.test/in', 'CONNECT receiver.test:443'])
})

test('a proxy gets no message for a receiver in a private network, nor for one in NO_PROXY', async () => {
  const asked = await useProxy({ NO_PROXY: '127.0.0.1,direct.test' })
  await expect(post(message('http://receiver.test/'), false, answering('127.0.0.1'))).rejects.toThrow('private network')
  await expect(post(message('http://direct.test/'), false, answering('93.184.216.34'))).rejects.toThrow('private net')
  const { url } = await receive(() => [200])
  expect(await post(message(url), true)).toMatchObject({ status: 200 })
  expect(asked).toEqual([])
})

test.each([
  ['93.184.216.34', true],
  ['2606:2800:220:1::', true],
  ['10.0.0.1', false],
  ['100.64.0.1', false],
  ['172.16.0.1', false],
  ['192.168.1.1', false],
  ['169.254.169.254', false],
  ['0.0.0.0', false],
  ['224.0.0.1', false],
  ['fe80::1', false],
  ['fd00::1', false],
  ['64:ff9b::7f00:1', false],
  ['::ffff:10.0.0.1', false],
  ['no address', false],
])('%s is an address of the internet: %s', (address, expected) => {
  expect(isPublicAddress(address)).toBe(expected)
})
