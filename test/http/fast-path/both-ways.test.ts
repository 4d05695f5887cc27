import { type AddressInfo, connect, type Socket } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import { connect as connectTls } from 'node:tls'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { heavy } from '../../support/heavy.ts'
import { inputCount } from '../../support/input-count.ts'
import { adminKey, createGuardedTestbed, type GuardedTestbed } from '../access-keys.ts'
import { createCertificate } from '../transport/certificate.ts'

const context = '{"context":{"targetingKey":"ü","country":"DE"}}'
const asked = [
  ['POST /ofrep/v1/evaluate/flags/f', context],
  ['POST /api/v1/ofrep/v1/evaluate/flags/f?environment=qa', context],
  ['POST /ofrep/v1/evaluate/flags/none', context],
  ['POST /ofrep/v1/evaluate/flags?namespace=bulk', context],
  ['POST /ofrep/v1/evaluate/flags?namespace=bulk&prefix=f&flagConfigEtag=', context],
  ['POST /ofrep/v1/evaluate/flags/f?environment=typo', '{}'],
  ['GET /flags/none/evaluate?default=1', ''],
  ['POST /evaluate', '{"flagKey":"f","context":{"targetingKey":"a"}}'],
  ['POST /evaluate', '{"flagKey":"none"}'],
  ['GET /flags/f/evaluate?user_id=u&country=DE', ''],
  ['GET /flags/f/evaluate?user_id=%', ''],
  ['HEAD /flags/f/evaluate?user_id=u', ''],
  ['OPTIONS /ofrep/v1/evaluate/flags/f', ''],
  ['PUT /flags/none', '{}'],
  ['GET /health/live', ''],
] as const

const specialHeaders = [
  ...['Connection: close', 'Connection: keep-alive', 'Connection: Keep-Alive, TE', 'Upgrade: h2c'],
  ...['Proxy-Connection: close', 'Proxy-Connection: keep-alive', 'Keep-Alive: timeout=5', 'Expect: 100-continue'],
  ...['If-None-Match: *', 'Origin: https://shop.example', 'Access-Control-Request-Method: POST', 'Cookie: a=b'],
  ...['Flags-Environment: qa', 'Flags-Min-Version: nonsense', 'Content-Type: text/plain', 'Content-Encoding: gzip'],
  ...['Accept-Encoding: gzip, br', 'X-Forwarded-For: 10.0.0.1'],
]

interface Sent {
  readonly asked: (typeof asked)[number]
  readonly special: readonly string[]
  readonly key: number
  /** Where the request is cut into pieces, in percent of its length. */
  readonly cuts: readonly number[]
  /** True to wait for the response. */
  readonly waits: boolean
}

const requests = fc.array(
  fc.record<Sent>({
    asked: fc.constantFrom(...asked),
    special: fc.subarray(specialHeaders, { maxLength: 2 }),
    key: fc.constantFrom(1, 1, 1, 0, 2, 3),
    cuts: fc.oneof({ weight: 3, arbitrary: fc.constant([]) }, fc.array(fc.nat(100), { maxLength: 2 })),
    waits: fc.boolean(),
  }),
  { minLength: 1, maxLength: 6 },
)

interface ReceivedResponse {
  readonly status: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: string
}

/** Returns the complete responses to requests with these methods. Omits what depends on the time. */
function responsesIn(text: string, methods: readonly string[]): ReceivedResponse[] {
  const responses: ReceivedResponse[] = []
  for (let at = 0; ; ) {
    const end = text.indexOf('\r\n\r\n', at) + 4
    if (end < 4) return responses
    const [status = '', ...lines] = text.slice(at, end - 4).split('\r\n')
    at = end
    if (status.includes(' 100 ')) continue
    const headers = Object.fromEntries(lines.map((line) => line.toLowerCase().split(': ', 2)))
    const hasBody = methods[responses.length] !== 'HEAD' && !status.includes(' 304 ')
    at += hasBody ? Number(headers['content-length'] ?? 0) : 0
    if (text.length < at) return responses
    const { date: _, 'retry-after': _after, 'ratelimit-reset': _reset, ...lasting } = headers
    responses.push({ status, headers: lasting, body: text.slice(end, at).replace(/"evaluated_at":"[^"]+"/, '') })
  }
}

/** Sends requests over one connection, and one more that ends it. Returns all responses. */
async function converse(socket: Socket, sent: readonly Sent[], keys: readonly string[]): Promise<ReceivedResponse[]> {
  let text = ''
  socket.setNoDelay(true).setEncoding('latin1')
  socket.on('data', (data) => {
    text += data
  })
  const closed = new Promise((resolve) => socket.on('error', () => undefined).on('close', resolve))
  const methods = sent.map(({ asked: [line] }) => line.split(' ', 1)[0] as string)
  for (const [i, { asked, special, key, cuts, waits }] of sent.entries()) {
    const [line, body] = asked
    const type = special.some((header) => header.startsWith('Content-Type')) ? [] : ['Content-Type: application/json']
    const ofBody = body === '' ? [] : [...type, `Content-Length: ${Buffer.byteLength(body)}`]
    const head = [`${line} HTTP/1.1`, 'Host: x', ...special, `X-API-Key: ${keys[key]}`, ...ofBody]
    const bytes = Buffer.from(`${head.join('\r\n')}\r\n\r\n${body}`)
    const ends = [...cuts.toSorted((a, b) => a - b), 100].map((percent) => Math.floor((percent * bytes.length) / 100))
    for (const [piece, end] of ends.entries()) {
      socket.write(bytes.subarray(ends[piece - 1] ?? 0, end))
      // Usually, the server then reads each piece on its own.
      for (let turn = 0; turn < 5 && ends.length > 1; turn++) await setImmediate()
    }
    // Connections can close after special headers, and would lose further requests. The last key has a rate limit,
    // whose headers show the order of the requests.
    // Node.js itself garbles its response to a pipelined request that expects 100 Continue.
    const precedesExpect = sent[i + 1]?.special.includes('Expect: 100-continue')
    const mustWait = waits || precedesExpect || special.length > 0 || key === 3
    while (mustWait && !socket.closed && responsesIn(text, methods).length <= i)
      await Promise.race([closed, new Promise((resolve) => socket.once('data', resolve))])
    if (socket.closed || responsesIn(text, methods).at(-1)?.headers.connection === 'close') break
  }
  if (responsesIn(text, methods).at(-1)?.headers.connection !== 'close')
    socket.write('GET /health/live HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n')
  await closed
  return responsesIn(text, methods)
}

/** Returns the counts of evaluations and requests. The apps share the counts of bulk evaluations. */
async function countsOf({ as }: GuardedTestbed): Promise<string[]> {
  const { text } = await as(adminKey, 'GET', '/metrics')
  const counts = /^flags_(flag_evaluations_total{namespace="default"|http_hot_requests|http_request_seconds_count).*/gm
  return (text.match(counts) ?? []).sort()
}

test.each(['http', 'https'])(
  'responses are the same with and without node:http and Fastify: %s',
  heavy,
  async (scheme) => {
    const settings = scheme === 'https' ? { tls: createCertificate('first') } : {}
    const short = await createGuardedTestbed(settings, { instrument: undefined })
    const long = await createGuardedTestbed(settings, { instrument: undefined, catalog: short.catalog })
    // A server with another listener receives all requests through `node:http`.
    long.app.server.on('request', () => {})
    // The default `instrument` disables the fast path.
    const handlers = await createGuardedTestbed(settings, { catalog: short.catalog })
    const flag = { key: 'f', rolloutPercentage: 50, environments: { qa: { enabled: false } } }
    await short.as(adminKey, 'POST', '/flags', flag)
    await long.as(adminKey, 'POST', '/flags?namespace=bulk', flag)
    // Each app counts one write.
    await handlers.as(adminKey, 'POST', '/flags?namespace=unused', flag)
    const restricted = [{}, { environments: ['qa'] }, { rateLimit: 50 }]
    const made = await Promise.all(restricted.map((more) => short.makeKey({ role: 'evaluate', ...more })))
    const ports = await Promise.all(
      [short, long, handlers].map(async ({ app }) => {
        await app.listen({ host: '127.0.0.1', port: 0 })
        return (app.server.address() as AddressInfo).port
      }),
    )
    const open = (port: number) =>
      scheme === 'https'
        ? connectTls({ port, host: '127.0.0.1', rejectUnauthorized: false })
        : connect(port, '127.0.0.1')
    const property = fc.asyncProperty(requests, async (sent) => {
      const [responses, ...others] = await Promise.all(
        ports.map((port) => converse(open(port), sent, ['unknown', ...made])),
      )
      expect(others).toEqual([responses, responses])
    })
    await fc.assert(property, { numRuns: inputCount(150) })
    const [counts, ...otherCounts] = await Promise.all([short, long, handlers].map(countsOf))
    expect(otherCounts).toEqual([counts, counts])
  },
)
