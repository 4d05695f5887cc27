import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { heavy } from '../support/heavy.ts'
import { adminKey, createGuardedTestbed } from './access-keys.ts'
import { createTestbed } from './testbed.ts'

test('no response that depends on a key may be stored by a shared cache, rejected ones included', heavy, async () => {
  const { as, routes } = await createGuardedTestbed()
  await as(adminKey, 'PUT', '/flags/a', { enabled: true })
  await as(adminKey, 'PUT', '/segments/a', {})
  const urls = routes.filter(({ method }) => method === 'GET').map(({ url }) => url)
  expect(urls.length).toBeGreaterThan(30)
  const stored: string[] = []
  // Streams do not end.
  for (const url of urls.filter((one) => !/stream|^\/ld\/(all|m?eval|m?ping)/.test(one))) {
    const path = url.replace(/:\w+/g, 'a')
    for (const key of [adminKey, 'wrong']) {
      const { status, headers } = await as(key, 'GET', path)
      const isKeyless = /^\/(client|docs|schema|openapi|ui)/.test(path)
      if (!isKeyless && !/^(no-store|private, no-cache)$/.test(String(headers['cache-control'])))
        stored.push(`${path} ${status} ${headers['cache-control']}`)
    }
  }
  expect(stored).toEqual([])
})

test('evaluations are not cached, on the fast path or the normal one', async () => {
  const { app, send } = await createTestbed({}, { instrument: undefined as never })
  await send('PUT', '/flags/a', { enabled: true })
  await app.listen({ host: '127.0.0.1', port: 0 })
  const url = app.listeningOrigin
  for (const path of ['/flags/a/evaluate', '/api/v1/flags/a/evaluate', '/flags/none/evaluate'])
    expect((await fetch(url + path)).headers.get('cache-control')).toBe('no-store')
})

test.each(['/api/client/features', '/api/client/delta', '/ruleset'])(
  'the encodings of %s share a weak entity tag, which a client may send back strong',
  async (path) => {
    const { send } = await createTestbed()
    await send('PUT', '/flags/a', { description: 'x'.repeat(2_000), enabled: true, fallthrough: { variation: 'on' } })
    const tags = new Set<unknown>()
    for (const encoding of ['identity', 'gzip', 'br']) {
      const { headers } = await send('GET', path, undefined, { 'accept-encoding': encoding })
      expect(headers['content-encoding'] ?? 'identity').toBe(encoding)
      tags.add(headers.etag)
    }
    expect([...tags]).toEqual([expect.stringMatching(/^W\/"/)])
    const [tag] = tags
    for (const known of [String(tag), String(tag).slice(2)])
      expect((await send('GET', path, undefined, { 'if-none-match': known })).status).toBe(304)
  },
)

test('a long list of flags is compressed for clients that accept it', async () => {
  const { app, send } = await createTestbed()
  const flags = Array.from({ length: 100 }, (_, i) => ({ key: `flag-${i}`, description: 'x'.repeat(200) }))
  await send('POST', '/import', { flags })
  const read = (encoding: string) => app.inject({ url: '/flags', headers: { 'accept-encoding': encoding } })
  const [whole, packed] = [await read('identity'), await read('gzip, deflate')]
  expect(packed.headers).toMatchObject({ 'content-encoding': 'gzip', vary: expect.stringContaining('accept-encoding') })
  expect(packed.rawPayload.length).toBeLessThan(whole.rawPayload.length / 10)
  expect(gunzipSync(packed.rawPayload).toString()).toBe(whole.body)
})
