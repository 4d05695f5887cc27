import { once } from 'node:events'
import { connect } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { NodeProcess } from '../../support/cluster/node-process.ts'
import { heldAtRest, memoryReturns, type SmallNode, startSmallNode, watchNode } from './watch-node.ts'

const adminKey = 'an-admin-key-for-attacks'
const key = `X-API-Key: ${adminKey}\r\n`
const json = 'Content-Type: application/json\r\n'

/** A request that creates a flag if a server treats it as a separate request. */
const flag = '{"key":"smuggled"}'
const smuggled = `POST /flags HTTP/1.1\r\nHost: x\r\n${key}${json}Content-Length: ${flag.length}\r\n\r\n${flag}`
/** Returns the beginning of a request with these headers. */
const post = (headers: string) => `POST /evaluate HTTP/1.1\r\nHost: x\r\n${key}${json}${headers}\r\n`
const get = (line: string, headers = 'Host: x\r\n') => `${line}\r\n${headers}${key}\r\n`
const body = '{"flagKey":"none"}'
const hex = body.length.toString(16)
const chunked = `${hex}\r\n${body}\r\n0\r\n\r\n`

/** The sent bytes, and the status of each response until the node closes the connection or stops sending. */
type Row = readonly [what: string, bytes: string, statuses: string]

/**
 * Requests with an ambiguous end, where two servers could see different requests. The node must not process anything
 * after the ambiguity.
 */
const smuggling: readonly Row[] = [
  ['a length and chunks', post(`Content-Length: 6\r\nTransfer-Encoding: chunked\r\n`) + `0\r\n\r\n${smuggled}`, '400'],
  ['chunks and a length', post(`Transfer-Encoding: chunked\r\nContent-Length: 4\r\n`) + `0\r\n\r\n${smuggled}`, '400'],
  [
    'a length and chunks in capitals',
    post(`Content-Length: 6\r\nTRANSFER-ENCODING: CHUNKED\r\n`) + `0\r\n\r\n${smuggled}`,
    '400',
  ],
  ['two lengths', post(`Content-Length: 0\r\nContent-Length: ${smuggled.length}\r\n`) + smuggled, '400'],
  ['the same length twice', post(`Content-Length: 0\r\nContent-Length: 0\r\n`) + smuggled, '400'],
  ['two lengths in one header', post(`Content-Length: 0, ${smuggled.length}\r\n`) + smuggled, '400'],
  ['a length with a plus', post('Content-Length: +0\r\n') + smuggled, '400'],
  ['a negative length', post('Content-Length: -1\r\n') + smuggled, '400'],
  ['a length in hex', post('Content-Length: 0x0\r\n') + smuggled, '400'],
  ['a length with a fraction', post('Content-Length: 0.0\r\n') + smuggled, '400'],
  ['a length with letters behind', post('Content-Length: 0a\r\n') + smuggled, '400'],
  ['a length with a blank inside', post('Content-Length: 0 1\r\n') + smuggled, '400'],
  ['an empty length', post('Content-Length: \r\n') + smuggled, '400'],
  ['a length beyond 64 bits', post('Content-Length: 18446744073709551616\r\n') + smuggled, '400'],
  ['a blank before the colon of the length', post('Content-Length : 0\r\n') + smuggled, '400'],
  ['a blank before the colon of the chunks', post('Transfer-Encoding : chunked\r\n') + `0\r\n\r\n${smuggled}`, '400'],
  ['a tab before the colon of the chunks', post('Transfer-Encoding\t: chunked\r\n') + `0\r\n\r\n${smuggled}`, '400'],
  ['an unknown coding', post('Transfer-Encoding: cow\r\n') + `0\r\n\r\n${smuggled}`, '400'],
  ['chunks that are not last', post('Transfer-Encoding: chunked, identity\r\n') + `0\r\n\r\n${smuggled}`, '400'],
  [
    'chunks twice',
    post('Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked\r\n') + `0\r\n\r\n${smuggled}`,
    '400',
  ],
  [
    'chunks and identity',
    post('Transfer-Encoding: chunked\r\nTransfer-Encoding: identity\r\n') + `0\r\n\r\n${smuggled}`,
    '400',
  ],
  ['a coding with a prefix', post('Transfer-Encoding: xchunked\r\n') + `0\r\n\r\n${smuggled}`, '400'],
  ['a coding with a vertical tab', post('Transfer-Encoding: \x0bchunked\r\n') + `0\r\n\r\n${smuggled}`, '400'],
  ['a coding in quotes', post('Transfer-Encoding: "chunked"\r\n') + `0\r\n\r\n${smuggled}`, '400'],
  ['a coding on a folded line', post('Transfer-Encoding:\r\n chunked\r\n') + `0\r\n\r\n${smuggled}`, '400'],
  ['a length on a folded line', post(`Content-Length:\r\n ${smuggled.length}\r\n`) + smuggled, '400'],
  ['a folded header', post('X: a\r\n b\r\nContent-Length: 0\r\n') + smuggled, '400'],
  ['a length behind a bare line feed', post(`X: a\nContent-Length: ${smuggled.length}\r\n`) + smuggled, '400'],
  ['a length behind a bare carriage return', post(`X: a\rContent-Length: ${smuggled.length}\r\n`) + smuggled, '400'],
  [
    'headers that end with bare line feeds',
    `POST /evaluate HTTP/1.1\nHost: x\nContent-Length: 0\n\n${smuggled}`,
    '400',
  ],
  ['headers that end with line feed, line feed', post('Content-Length: 0').replace(/\r\n$/, '\n\n') + smuggled, '400'],
  ['a NUL in a header', post('X: a\0b\r\nContent-Length: 0\r\n') + smuggled, '400'],
  ['a NUL in the name of a header', post('Content\0-Length: 0\r\n') + smuggled, '400'],
  ['a header without a name', post(': x\r\nContent-Length: 0\r\n') + smuggled, '400'],
  ['a header without a colon', post('Content-Length 0\r\n') + smuggled, '400'],
  [
    'a first header that begins with a blank',
    `POST /evaluate HTTP/1.1\r\n Host: x\r\nContent-Length: 0\r\n\r\n${smuggled}`,
    '400',
  ],
  ['a chunk size with a sign', post('Transfer-Encoding: chunked\r\n') + `+0\r\n\r\n${smuggled}`, '400'],
  ['a chunk size as 0x', post('Transfer-Encoding: chunked\r\n') + `0x0\r\n\r\n${smuggled}`, '400'],
  ['a chunk size with a blank before', post('Transfer-Encoding: chunked\r\n') + ` 0\r\n\r\n${smuggled}`, '400'],
  ['a chunk size beyond 64 bits', post('Transfer-Encoding: chunked\r\n') + `10000000000000000\r\n${smuggled}`, '400'],
  [
    'a chunk that is longer than it says',
    post('Transfer-Encoding: chunked\r\n') + `1\r\n${body}\r\n0\r\n\r\n${smuggled}`,
    '400',
  ],
  ['chunks with bare line feeds', post('Transfer-Encoding: chunked\r\n') + `${hex}\n${body}\n0\n\n${smuggled}`, '400'],
  ['a chunk extension with a line feed', post('Transfer-Encoding: chunked\r\n') + `0;a\nb\r\n\r\n${smuggled}`, '400'],
  [
    'a chunk extension with a carriage return',
    post('Transfer-Encoding: chunked\r\n') + `0;a\rb\r\n\r\n${smuggled}`,
    '400',
  ],
  [
    'a trailer with a length',
    post('Transfer-Encoding: chunked\r\n') + `0\r\nContent-Length : 5\r\n\r\n${smuggled}`,
    '400',
  ],
  [
    'chunks in HTTP/1.0',
    `POST /evaluate HTTP/1.0\r\nHost: x\r\n${key}${json}Transfer-Encoding: chunked\r\n\r\n${chunked}${smuggled}`,
    '404',
  ],
  [
    'a length in a GET whose body is a request',
    get('GET /flags HTTP/1.1', `Host: x\r\nContent-Length: ${smuggled.length}\r\n`) + smuggled,
    '200',
  ],
  [
    'chunks in a GET whose body is a request',
    get('GET /flags HTTP/1.1', 'Host: x\r\nTransfer-Encoding: chunked\r\n') +
      `${smuggled.length.toString(16)}\r\n${smuggled}\r\n0\r\n\r\n`,
    '200',
  ],
  [
    'an upgrade to HTTP/2',
    get(
      'GET /flags HTTP/1.1',
      'Host: x\r\nConnection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABkAARAAAAAAAIAAAAA\r\n',
    ),
    '200',
  ],
  [
    'an upgrade to a web socket',
    get('GET /stream HTTP/1.1', 'Host: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n').replace(
      '/stream',
      '/flags',
    ),
    '200',
  ],
]

const broken: readonly Row[] = [
  ['no HTTP', 'hello\r\n\r\n', '400'],
  ['a TLS greeting', '\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03', '400'],
  ['the preface of HTTP/2', 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', '400'],
  ['an unknown method', get('FROB /flags HTTP/1.1'), '405'],
  ['a method in small letters', get('get /flags HTTP/1.1'), '400'],
  ['a method that goes on', get('GETX /flags HTTP/1.1'), '405'],
  ['a method of WebDAV', get('PROPFIND /flags HTTP/1.1'), '405'],
  ['TRACE', get('TRACE /flags HTTP/1.1'), '405'],
  ['CONNECT', get('CONNECT example.com:443 HTTP/1.1'), ''],
  ['a version of 1.2', get('GET /flags HTTP/1.2'), '400'],
  ['a version of 2.0', get('GET /flags HTTP/2.0'), '200'],
  ['a version of 0.9', 'GET /flags\r\n\r\n', '401'],
  ['a version in small letters', get('GET /flags http/1.1'), '400'],
  ['two blanks before the version', get('GET /flags  HTTP/1.1'), '200'],
  ['a blank in the path', get('GET /fl ags HTTP/1.1'), '400'],
  ['a NUL in the path', get('GET /fl\0ags HTTP/1.1'), '400'],
  ['a tab in the path', get('GET /fl\tags HTTP/1.1'), '400'],
  ['bytes above 127 in the path', get('GET /fl\xe4gs HTTP/1.1'), '400'],
  ['no path', get('GET  HTTP/1.1'), '400'],
  ['a path without a slash', get('GET flags HTTP/1.1'), '400'],
  ['a whole URL as path', get('GET http://elsewhere/flags HTTP/1.1'), '200'],
  ['a whole URL of another scheme', get('GET file:///etc/passwd HTTP/1.1'), '404'],
  ['an authority as path', get('GET //elsewhere/flags HTTP/1.1'), '404'],
  ['an asterisk as path', get('OPTIONS * HTTP/1.1'), '404'],
  ['a fragment in the path', get('GET /flags#x HTTP/1.1'), '400'],
  ['dots that climb', get('GET /docs/../../etc/passwd HTTP/1.1'), '404'],
  ['encoded dots that climb', get('GET /docs/%2e%2e%2f%2e%2e%2fetc%2fpasswd HTTP/1.1'), '404'],
  ['an encoded NUL', get('GET /flags/%00 HTTP/1.1'), '404'],
  ['a bad escape', get('GET /flags/%zz HTTP/1.1'), '400'],
  ['an overlong escape', get('GET /flags/%c0%af HTTP/1.1'), '400'],
  ['no host', get('GET /flags HTTP/1.1', ''), '400'],
  ['two hosts', get('GET /flags HTTP/1.1', 'Host: x\r\nHost: y\r\n'), '200'],
  ['an empty host', get('GET /flags HTTP/1.1', 'Host:\r\n'), '200'],
  ['HTTP/1.0 without a host', get('GET /health/live HTTP/1.0', ''), '200'],
  ['20,000 bytes of one header', get('GET /flags HTTP/1.1', `Host: x\r\nX: ${'a'.repeat(20_000)}\r\n`), '431'],
  ['20,000 bytes of path', get(`GET /flags/${'a'.repeat(20_000)} HTTP/1.1`), '431'],
  ['1,500 headers', get('GET /flags HTTP/1.1', `Host: x\r\n${'a: b\r\n'.repeat(1_500)}`), '431'],
  ['10,000 headers', get('GET /flags HTTP/1.1', `Host: x\r\n${'a: b\r\n'.repeat(10_000)}`), '431'],
  ['a name of 10,000 letters', get('GET /flags HTTP/1.1', `Host: x\r\n${'a'.repeat(10_000)}: b\r\n`), '200'],
  ['bytes above 127 in a header', get('GET /flags HTTP/1.1', 'Host: x\r\nX: \xff\xfe\r\n'), '200'],
  ['a name with a blank', get('GET /flags HTTP/1.1', 'Host: x\r\nX Y: z\r\n'), '400'],
  ['a name with a parenthesis', get('GET /flags HTTP/1.1', 'Host: x\r\nX(Y): z\r\n'), '400'],
  ['two keys', get('GET /flags HTTP/1.1', `Host: x\r\nX-API-Key: wrong\r\n`), '401'],
  ['an expectation that nobody knows', get('GET /flags HTTP/1.1', 'Host: x\r\nExpect: tea\r\n'), '417'],
  ['empty lines before the request', `\r\n\r\n${get('GET /health/live HTTP/1.1')}`, '200'],
  ['100 empty lines before the request', `${'\r\n'.repeat(100)}${get('GET /health/live HTTP/1.1')}`, '200'],
  ['trailers of 20,000 bytes', `${post('Transfer-Encoding: chunked\r\n')}0\r\n${'a: b\r\n'.repeat(3_300)}\r\n`, '431'],
  [
    'a chunk extension of 20,000 bytes',
    `${post('Transfer-Encoding: chunked\r\n')}${hex};${'a'.repeat(20_000)}\r\n${body}\r\n0\r\n\r\n`,
    '400',
  ],
  ['a method of 10,000 letters', get(`${'G'.repeat(10_000)} / HTTP/1.1`), '400'],
]

const sound: readonly Row[] = [
  ['two requests at once', get('GET /health/live HTTP/1.1').repeat(2), '200 200'],
  ['one after an error of its own', get('GET /no-such HTTP/1.1') + get('GET /health/live HTTP/1.1'), '404 200'],
  ['one after a body that is no JSON', `${post('Content-Length: 1\r\n')}x${get('GET /health/live HTTP/1.1')}`, '400'],
  ['one after a request that is broken', `${get('GET /fl ags HTTP/1.1')}${smuggled}`, '400'],
  ['one after a close', `${get('GET /health/live HTTP/1.1', 'Host: x\r\nConnection: close\r\n')}${smuggled}`, '200'],
  ['a body in chunks', post('Transfer-Encoding: chunked\r\n') + chunked, '404'],
  ['chunks with extensions', post('Transfer-Encoding: chunked\r\n') + `${hex};a=b\r\n${body}\r\n0\r\n\r\n`, '404'],
  ['an expected 100', `${post(`Content-Length: ${body.length}\r\nExpect: 100-continue\r\n`)}${body}`, '100 404'],
  [
    'a line feed too many after a body',
    `${post(`Content-Length: ${body.length}\r\n`)}${body}\r\n${get('GET /health/live HTTP/1.1')}`,
    '404 200',
  ],
  ['30 at once', get('GET /health/live HTTP/1.1').repeat(30), Array(30).fill(200).join(' ')],
  [
    'something broken after one that is sound',
    `${get('GET /health/live HTTP/1.1').repeat(2)}hello\r\n\r\n`,
    '200 200 400',
  ],
]

/**
 * The number of later requests on other connections that must be answered before the client closes. By then, the node
 * has started to process the request.
 */
const othersAnswered = 5

interface TalkOptions {
  readonly pieceBytes?: number
  /** How many responses to wait for before closing, unless the node closes first. */
  readonly responses?: number
  /** True to leave it to the node to close the connection. */
  readonly stays?: boolean
  /** True to send the bytes after a first request was answered, when the node may read them without `node:http`. */
  readonly isSecond?: boolean
}

/** Sends bytes in one or several pieces. Returns the statuses of all responses until the node closes the connection. */
async function talk(
  node: NodeProcess,
  bytes: string,
  { pieceBytes = bytes.length, responses = 0, stays = false, isSecond = false }: TalkOptions = {},
): Promise<string> {
  const socket = connect({ port: Number(new URL(node.url).port), host: '127.0.0.1', allowHalfOpen: true })
  onTestFinished(() => void socket.destroy())
  let heard = ''
  socket
    .setNoDelay(true)
    .on('error', () => undefined)
    .on('data', (chunk: Buffer) => {
      heard += chunk.toString('latin1')
    })
  const ended = once(socket, 'end', { signal: AbortSignal.timeout(60_000) }).catch((error: Error) => {
    if (error.name === 'AbortError') throw new Error(`the node does not hang up, after: ${heard}`)
  })
  if (isSecond) {
    socket.write(get('GET /health/live HTTP/1.1'))
    await once(socket, 'data')
    heard = ''
  }
  const all = Buffer.from(bytes, 'latin1')
  for (let at = 0; at < all.length && socket.writable; at += pieceBytes) {
    socket.write(all.subarray(at, at + pieceBytes))
    if (pieceBytes < all.length) await setImmediate()
  }
  const statuses = () => [...heard.matchAll(/HTTP\/1\.1 (\d{3}) /g)].map(([, status]) => status)
  // The node drops pending responses once its input ends. Wait for the expected ones, then give any others a chance.
  await vi.waitUntil(() => statuses().length >= responses || !socket.readable, { timeout: 60_000, interval: 2 })
  for (let i = 0; !stays && i < othersAnswered; i++) await (await fetch(`${node.url}/health/live`)).arrayBuffer()
  if (!stays) socket.end()
  await ended
  return statuses().join(' ')
}

async function expectStatuses(node: NodeProcess, [what, bytes, statuses]: Row, options?: TalkOptions): Promise<void> {
  const responses = statuses.match(/\d+/g)?.length ?? 0
  expect([what, await talk(node, bytes, { ...options, responses })]).toEqual([what, statuses])
}

function startGuarded(): Promise<SmallNode> {
  return startSmallNode(128, { env: { FLAGS_ADMIN_KEY: adminKey } })
}

async function flagCount(node: NodeProcess): Promise<number> {
  const response = await fetch(`${node.url}/flags`, { headers: { 'x-api-key': adminKey } })
  return ((await response.json()) as { flags: unknown[] }).flags.length
}

test('ambiguous requests are rejected without any effect', async () => {
  const node = await startGuarded()
  for (const row of smuggling) {
    await expectStatuses(node, row)
    await expectStatuses(node, row, { pieceBytes: 7 })
    await expectStatuses(node, row, { isSecond: true })
    await expectStatuses(node, row, { isSecond: true, pieceBytes: 7 })
    expect(await flagCount(node), row[0]).toBe(0)
  }
  // The same bytes are a valid request at the start of a connection.
  expect(await talk(node, smuggled.replace('Host: x', 'Host: x\r\nConnection: close'), { stays: true })).toBe('201')
})

test('each malformed request gets its status and does not affect the node', async () => {
  const node = await startGuarded()
  const before = await heldAtRest(node)
  const watch = await watchNode(node)
  for (const row of broken) {
    await expectStatuses(node, row)
    await expectStatuses(node, row, { isSecond: true })
  }
  await watch.stop()
  expect(await flagCount(node)).toBe(0)
  await memoryReturns(node, before)
  // The node logged no internal error.
  expect(node.log.filter(({ level }) => level === 'error' || level === 50)).toEqual([])
})

test('pipelined requests are answered in order, up to the first invalid one', async () => {
  const node = await startGuarded()
  for (const row of sound) {
    await expectStatuses(node, row)
    await expectStatuses(node, row, { isSecond: true })
  }
  expect(await flagCount(node)).toBe(0)
  // The node reports the completed request even if the next one is invalid.
  expect(await talk(node, `${smuggled}hello\r\n\r\n`, { stays: true })).toBe('201 400')
})
