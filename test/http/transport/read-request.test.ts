import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { buffer } from 'node:stream/consumers'
import fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { missesPerLayout } from '../../../src/http/transport/header-parser.ts'
import { headerBytesMax } from '../../../src/http/transport/limits.ts'
import { readRequest } from '../../../src/http/transport/read-request.ts'
import { inputCount } from '../../support/input-count.ts'

const headers = ['Host: x', 'Content-Type: application/json', 'User-Agent: a b', 'Content-Length: 2']
const whole = `POST /evaluate?a=b HTTP/1.1\r\n${headers.join('\r\n')}\r\n\r\n{}`

test('a whole request has lower-case names of headers, and no spaces around their values', () => {
  const request = readRequest(Buffer.from(whole.replace('Host: x', 'HOST:x\r\nX-Empty:')))
  expect(request).toMatchObject({ method: 'POST', url: '/evaluate?a=b', missingBytes: 0 })
  expect(request?.headers).toEqual({
    host: 'x',
    'x-empty': '',
    'content-type': 'application/json',
    'user-agent': 'a b',
    'content-length': '2',
  })
  expect(request?.body.toString()).toBe('{}')
})

test('a request tells how much of its body is missing, and nothing may follow it', () => {
  expect(readRequest(Buffer.from(whole.slice(0, -2)))?.missingBytes).toBe(2)
  expect(readRequest(Buffer.from(whole.slice(0, -10)))?.missingBytes).toBe(Number.POSITIVE_INFINITY)
  expect(readRequest(Buffer.from(whole.slice(0, -6) + 'x'.repeat(headerBytesMax)))).toBeUndefined()
  expect(readRequest(Buffer.from(`${whole}\r\n`))).toBeUndefined()
  expect(readRequest(Buffer.from(whole + whole))).toBeUndefined()
})

test('a request that node:http rejects or answers differently is left to it', () => {
  const withHeaders = (...more: string[]) =>
    readRequest(Buffer.from(whole.replace('Host: x', ['Host: x', ...more].join('\r\n'))))
  expect(withHeaders('A: b')).toBeDefined()
  expect(readRequest(Buffer.from(whole.replace('POST', 'PO')))).toBeUndefined()
  expect(withHeaders('Proxy-Connection: close')).toBeUndefined()
  // It closes the connection after more than 1,000 headers.
  expect(withHeaders(...Array.from({ length: 1_000 }, (_, i) => `h${i}:`))).toBeUndefined()
})

function cacheLayout(bytes: Buffer): void {
  for (let i = 0; i < missesPerLayout; i++) readRequest(bytes)
}

/** Parts of requests that servers have understood in different ways. */
const tricks = [
  ...['\r\n', '\n', '\r', ' ', '\t', '\0', ':', ',', '"', '\x0b', '\x7f', 'ä', '#', '%', '{', ';', '0', '+', '-'],
  ...['\r\n ', '\r\n\r\n', 'Content-Length: 2\r\n', 'Content-Length: 0\r\n', 'Transfer-Encoding: chunked\r\n'],
  ...['Connection: close\r\n', 'Upgrade: h2c\r\n', 'Expect: 100-continue\r\n', 'Host: y\r\n', '__proto__: x\r\n'],
  ...[
    'Cookie: a=b\r\n',
    'constructor: x\r\n',
    'GET / HTTP/1.1\r\n',
    'HTTP/1.0',
    'http://y',
    '\xa0',
    '\x85',
    '\xff',
    '1: x\r\n',
  ],
]

test('what is read as a whole request means the same to node:http, with and without a cached layout', async () => {
  cacheLayout(Buffer.from(whole))
  const heard: unknown[] = []
  const server = createServer(async (request, response) => {
    const { method, url, headers } = request
    heard.push({ method, url, headers, body: await buffer(request) })
    response.end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const { port } = server.address() as AddressInfo

  /** Each change replaces some characters of the request. */
  const change = fc.tuple(fc.nat(whole.length), fc.nat(3), fc.constantFrom(...tricks))
  const requests = fc
    .array(change, { minLength: 1, maxLength: 3 })
    .map((changes) =>
      changes.reduce((text, [at, replaced, trick]) => text.slice(0, at) + trick + text.slice(at + replaced), whole),
    )
  let read = 0
  await fc.assert(
    fc.asyncProperty(requests, async (text) => {
      const bytes = Buffer.from(text, 'latin1')
      const request = readRequest(bytes)
      if (request?.missingBytes !== 0) return
      if (read++ % 10 === 0) {
        cacheLayout(bytes)
        expect(readRequest(bytes)).toEqual(request)
        cacheLayout(Buffer.from(whole))
      }
      heard.length = 0
      const socket = connect(port, '127.0.0.1')
      socket.write(bytes)
      const [response] = (await once(socket, 'data')) as [Buffer]
      socket.destroy()
      const { method, url, headers, body } = request
      expect([response.toString().slice(0, 12), heard]).toEqual(['HTTP/1.1 200', [{ method, url, headers, body }]])
    }),
    { numRuns: inputCount(3_000) },
  )
  expect(read).toBeGreaterThan(inputCount(100))
})
