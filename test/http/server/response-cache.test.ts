import { brotliDecompressSync, gunzipSync } from 'node:zlib'
import fc from 'fast-check'
import { fastify } from 'fastify'
import { expect, onTestFinished, test } from 'vitest'
import { createResponseCache, jsonParts } from '../../../src/http/server/response-cache.ts'
import { SharedQuota } from '../../../src/http/transport/shared-quota.ts'

test('an object in parts is the JSON of the whole', () => {
  const head = fc.dictionary(fc.string(), fc.jsonValue(), { maxKeys: 3, noNullPrototype: true })
  const lists = fc.dictionary(fc.string(), fc.array(fc.jsonValue({ maxDepth: 2 }), { maxLength: 5 }), {
    maxKeys: 3,
    noNullPrototype: true,
  })
  fc.assert(
    fc.property(head, lists, (head, lists) => {
      const text = [...jsonParts(head, lists)].join('')
      expect(JSON.parse(text)).toEqual(JSON.parse(JSON.stringify({ ...head, ...lists })))
    }),
  )
})

/**
 * Starts a server for the document `?name` in `?version`, in ten parts of `size` characters. Records each time that a
 * document is generated.
 */
async function serve(size = 200, placesMax = 12, keptBytesMax?: number) {
  const budget = new SharedQuota(placesMax)
  const documents = createResponseCache(budget, keptBytesMax)
  const made: string[] = []
  const app = fastify()
  app.decorateRequest('caller', null)
  app.get('/', (request, reply) => {
    const { name, version } = request.query as { name: string; version: string }
    const parts = () => {
      made.push(`${name}${version}`)
      return Array.from({ length: 10 }, () => `${name}${version}`.padEnd(size, '.'))
    }
    return documents.send(request, reply, { name, version, parts })
  })
  onTestFinished(() => app.close())
  const get = (name: string, version = '1', encoding?: string) =>
    app.inject({ url: '/', query: { name, version }, headers: encoding ? { 'accept-encoding': encoding } : {} })
  return { get, made, budget }
}

test('a document is made once a version, for all who ask while it is made and afterwards, in any encoding', async () => {
  const { get, made, budget } = await serve()
  const encodings = [undefined, 'br', 'gzip', 'br;q=0, gzip', 'identity']
  const responses = await Promise.all([...encodings, ...encodings].map((encoding) => get('a', '1', encoding)))
  const unpack = { br: brotliDecompressSync, gzip: gunzipSync }
  for (const { headers, rawPayload } of responses) {
    const encoding = headers['content-encoding'] as keyof typeof unpack | undefined
    const text = encoding ? unpack[encoding](rawPayload) : rawPayload
    expect(text.toString()).toBe('a1'.padEnd(200, '.').repeat(10))
    expect(headers.vary).toBe('accept-encoding')
  }
  const usedEncodings = responses.map(({ headers }) => headers['content-encoding'])
  expect(usedEncodings.slice(0, 5)).toEqual([undefined, 'br', 'gzip', 'gzip', undefined])
  expect(made).toEqual(['a1'])
  await get('b')
  await get('a', '2', 'gzip')
  await get('a', '2')
  expect(made).toEqual(['a1', 'b1', 'a2'])
  expect(budget.used).toBe(0)
})

test('the number of concurrent documents is limited: further ones are rejected, except for the same document', async () => {
  const { get, made, budget } = await serve(200, 4)
  const responses = await Promise.all(['a', 'b', 'c', 'a', 'b', 'd'].map((name) => get(name)))
  expect(responses.map(({ statusCode }) => statusCode)).toEqual([200, 200, 503, 200, 200, 503])
  expect(responses[2]?.body).toContain('maximum number of large responses')
  expect(made).toEqual(['a1', 'b1'])
  // A rejected document is not cached.
  expect((await get('c')).statusCode).toBe(200)
  expect(budget.used).toBe(0)
})

test('those that were asked for last are kept, within the bytes there are', async () => {
  const { get, made } = await serve(1_000, 12, 30_000)
  for (const name of ['a', 'b', 'a', 'c', 'a', 'b']) await get(name)
  // Two documents fit with their overhead, and three do not.
  expect(made).toEqual(['a1', 'b1', 'c1', 'b1'])
})
