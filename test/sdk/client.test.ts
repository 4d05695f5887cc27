import { mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { ClientOptions, FlagsClientError } from '../../src/sdk/index.ts'
import { diskCache } from '../../src/sdk/node.ts'
import { livePeer } from '../support/in-memory/node-view.ts'
import { connect, startTestbed, until } from './testbed.ts'

const nowhere = 'http://127.0.0.1:1'
const half = { variations: { on: true, off: false }, rolloutPercentage: 50 }

test('a client answers from memory, and a change reaches it', async () => {
  const bed = await startTestbed()
  await bed.send('PUT', '/flags/limit', {
    type: 'number',
    variations: { low: 10, high: 99 },
    enabled: true,
    fallthrough: { variation: 'low' },
  })
  const client = await connect({ urls: [bed.url] })
  expect(client.status).toMatchObject({ state: 'ready', node: bed.url, root: bed.catalog.root() })
  expect(client.evaluate('limit')).toEqual({ value: 10, variation: 'low', reason: 'STATIC' })
  expect(client.getValue('limit', {}, 5)).toBe(10)
  expect(client.getValue('limit', {}, 'five')).toBe('five')
  expect(client.getVariation('limit')).toBe('low')
  expect(client.isEnabled('limit')).toBe(true)

  const changes: (readonly string[])[] = []
  client.on('change', (keys) => changes.push(keys))
  await bed.send('PATCH', '/flags/limit', { fallthrough: { variation: 'high' } })
  await until(() => client.getValue('limit') === 99)
  await bed.send('DELETE', '/flags/limit')
  await until(() => client.keys().length === 0)
  expect(changes).toEqual([['limit'], ['limit']])
  expect(client.evaluate('limit')).toMatchObject({ value: undefined, errorCode: 'FLAG_NOT_FOUND' })
})

test('a change of a segment is reported for the flags that use it', async () => {
  const bed = await startTestbed()
  await bed.send('PUT', '/segments/beta', { included: ['a'] })
  await bed.send('PUT', '/flags/new', {
    enabled: true,
    rules: [{ if: { segment: 'beta' }, serve: { variation: 'on' } }],
    fallthrough: { variation: 'off' },
  })
  const client = await connect({ urls: [bed.url] })
  expect(client.isEnabled('new', { targetingKey: 'b' })).toBe(false)
  const changed: string[] = []
  client.on('change', (keys) => changed.push(...keys))
  await bed.send('PUT', '/segments/beta', { included: ['a', 'b'] })
  await until(() => client.isEnabled('new', { targetingKey: 'b' }))
  expect(changed).toEqual(['new'])
})

test('without any node a client gives fallbacks, says why, and is there when a node comes', async () => {
  const client = await connect({ urls: [nowhere], timeoutMs: 50 })
  expect(client.status.state).toBe('starting')
  expect(client.getValue('limit', {}, 5)).toBe(5)
  expect(client.evaluate('limit')).toMatchObject({ errorCode: 'PROVIDER_NOT_READY' })
  const errors: FlagsClientError[] = []
  client.on('error', (error) => errors.push(error))
  await until(() => errors.length > 0)
  expect(errors).toMatchObject([{ code: 'UNREACHABLE', message: expect.stringContaining(nowhere) }])
})

test('a client with one URL continues at another node when its node stops', async () => {
  // A new API, because an older one can remember that it was alone.
  const [first, second] = [await startTestbed({}, {}), await startTestbed()]
  first.node.members.push(livePeer({ url: second.url }))
  await second.send('PUT', '/flags/here', { enabled: true })
  const client = await connect({ urls: [first.url] })
  await first.app.close()
  await until(() => client.isEnabled('here'))
  expect(client.status).toMatchObject({ state: 'ready', node: second.url })
})

test('a key without rights is reported once and retried with backoff', async () => {
  const bed = await startTestbed({ adminKey: 'secret' })
  let asked = 0
  const counting: typeof fetch = (...request) => {
    asked++
    return fetch(...request)
  }
  const client = await connect({ urls: [bed.url], apiKey: 'wrong', fetch: counting })
  const errors: FlagsClientError[] = []
  client.on('error', (error) => errors.push(error))
  await until(() => errors.length > 0)
  expect(errors).toMatchObject([{ code: 'REFUSED', message: expect.stringContaining('401') }])
  expect(asked).toBeLessThanOrEqual(2)
})

test('a rejected key is written to the console, unless the program listens to errors', async () => {
  const bed = await startTestbed({ adminKey: 'secret' })
  const warn = vi.spyOn(console, 'warn').mockReturnValue()
  onTestFinished(() => warn.mockRestore())
  const errors: string[] = []
  const listening = await connect({ urls: [bed.url], apiKey: 'wrong' })
  listening.on('error', ({ code }) => errors.push(code))
  await connect({ urls: [bed.url], apiKey: 'wrong too' })
  await until(() => warn.mock.calls.length > 0)
  expect(warn.mock.calls).toEqual([[expect.stringContaining('401. The API key is unknown')]])
  expect(errors).toEqual(['REFUSED'])
})

test('a cache from an earlier release gets its owner without waiting for a change', async () => {
  const bed = await startTestbed()
  const cache = diskCache(join(await mkdtemp(join(tmpdir(), 'flags-')), 'ruleset.json'))
  async function runClient() {
    const client = await connect({ urls: [bed.url], cache })
    await expect.poll(() => client.status.state).toBe('ready')
    await client.close()
    return JSON.parse((await cache.load()) ?? '')
  }
  const { owner, ...earlier } = await runClient()
  await cache.save(JSON.stringify(earlier))
  expect(await runClient()).toMatchObject({ owner })
})

test('a key for one environment determines the environment, also after a start from disk', async () => {
  const adminKey = 'an admin key of 32 characters or more'
  const bed = await startTestbed({ adminKey })
  const as = { 'x-api-key': adminKey }
  const flag = { enabled: false, environments: { production: { enabled: true } } }
  await bed.send('PUT', '/flags/new', flag, as)
  const keyFor = async (...environments: string[]) => {
    const made = await bed.send('POST', '/keys', { name: 'shop', role: 'evaluate', environments }, as)
    return (made.json as { secret: string }).secret
  }
  const cache = diskCache(join(await mkdtemp(join(tmpdir(), 'flags-')), 'ruleset.json'))
  const options = { urls: [bed.url], apiKey: await keyFor('production'), cache, overrides: { new: 'off' } }
  const client = await connect(options)
  expect(client.status.state).toBe('ready')
  // Overrides have no effect in production.
  expect(client.isEnabled('new')).toBe(true)
  expect(client.snapshot()).toMatchObject({ environment: 'production' })
  await bed.send('PATCH', '/flags/new?environment=production', { enabled: false }, as)
  await until(() => !client.isEnabled('new'))
  await client.close()

  const rejected = await connect({ urls: [bed.url], apiKey: await keyFor('qa', 'production') })
  expect(rejected.status.error?.message).toContain('Set `environment` to one of them.')
  await bed.app.close()
  const restarted = await connect({ ...options, timeoutMs: 100 })
  expect(restarted.snapshot()).toMatchObject({ environment: 'production', flags: { new: { variation: 'off' } } })
  expect(restarted.evaluate('new')).not.toHaveProperty('forced')
})

test('an option without a value has its default', async () => {
  const bed = await startTestbed()
  await bed.send('PUT', '/flags/new', { enabled: true })
  const client = await connect({ urls: [bed.url], environment: undefined, namespace: undefined } as ClientOptions)
  expect(client.isEnabled('new')).toBe(true)
})

test('a client starts from disk when every node is gone, and says how old that is', async () => {
  const bed = await startTestbed()
  await bed.send('PUT', '/flags/new', half)
  const path = join(await mkdtemp(join(tmpdir(), 'flags-')), 'deep/ruleset.json')
  const first = await connect({ urls: [bed.url], cache: diskCache(path) })
  const before = first.evaluate('new', { targetingKey: 'u' })
  await first.close()
  await bed.app.close()

  const second = await connect({ urls: [bed.url], cache: diskCache(path) })
  expect(second.evaluate('new', { targetingKey: 'u' })).toEqual(before)
  expect(second.status).toMatchObject({ state: 'stale', ageMs: expect.any(Number) })
})

test.each([
  ['cut off in the middle', (text: string) => text.slice(0, text.length / 2)],
  ['of another environment', (text: string) => text.replace('"environment":"default"', '"environment":"qa"')],
  ['a login page', () => '<html>Please log in</html>'],
])('a cache that is %s is ignored, and that is said', async (_what, damage) => {
  const bed = await startTestbed()
  await bed.send('PUT', '/flags/new', half)
  const path = join(await mkdtemp(join(tmpdir(), 'flags-')), 'ruleset.json')
  await (await connect({ urls: [bed.url], cache: diskCache(path) })).close()
  await writeFile(path, damage(await readFile(path, 'utf8')))
  const client = await connect({ urls: [nowhere], cache: diskCache(path), timeoutMs: 50 })
  expect(client.keys()).toEqual([])
  const errors: string[] = []
  client.on('error', ({ message }) => errors.push(message))
  await until(() => errors.length > 0)
})

test('a bootstrap needs no node: an exported ruleset serves in tests', async () => {
  const bed = await startTestbed()
  await bed.send('PUT', '/flags/new', { ...half, environments: { qa: { enabled: false } } })
  const exported = (await bed.send('GET', '/export')).json
  const client = await connect({ bootstrap: exported as never, environment: 'qa' })
  expect(client.status.state).toBe('ready')
  expect(client.evaluate('new')).toMatchObject({ reason: 'DISABLED' })
})

test('invalid options are rejected immediately', async () => {
  await expect(connect({})).rejects.toThrow('urls')
  await expect(connect({ urls: 'http://127.0.0.1:8080' as never })).rejects.toThrow('`urls` must be a list')
  await expect(connect({ urls: ['ftp://x'] })).rejects.toThrow('ftp://x')
  await expect(connect({ urls: ['localhost'] })).rejects.toThrow('localhost')
})

test('evaluation never throws, for any flag and context', async () => {
  const client = await connect({ bootstrap: { flags: [{ key: 'odd', variations: {}, rules: 7 } as never] } })
  expect(client.evaluate('odd', null as never)).toMatchObject({ reason: 'ERROR' })
  const trap = new Proxy(
    {},
    {
      get: () => {
        throw new Error('no')
      },
    },
  )
  expect(client.isEnabled('odd', trap)).toBe(false)
})

test('the client reports an environment that no flag has, until a flag has it', async () => {
  const { send, url } = await startTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true, environments: { production: { enabled: false } } })
  const client = await connect({ urls: [url], environment: 'prodction' })
  const message = 'The node warns: no flag has the environment prodction.'
  expect(client.status).toMatchObject({ state: 'ready', error: undefined, warning: { code: 'WARNING', message } })
  const events: string[] = []
  for (const name of ['error', 'warning'] as const) client.on(name, () => events.push(name))
  await send('POST', '/flags', { key: 'c' })
  await until(() => client.keys().includes('c'))
  await send('POST', '/flags', { key: 'b', environments: { prodction: { enabled: true } } })
  await until(() => client.isEnabled('b') && !client.status.warning)
  expect([client.status.error, events]).toEqual([undefined, ['warning']])
})

test('an evaluation without a user, as programs in JavaScript pass it, never throws', async () => {
  const weights = ['on', 'off'].map((variation) => ({ variation, weight: 5_000 }))
  const experiment = { control: 'off', events: [{ name: 'buy', kind: 'conversion', better: 'up' }] } as const
  const flag = { key: 'a', variations: { on: true, off: false }, enabled: true, fallthrough: { rollout: { weights } } }
  const client = await connect({ bootstrap: { flags: [{ ...flag, experiment }] } })
  const expected = client.evaluate('a')
  expect(expected).toMatchObject({ variation: 'off', reason: 'DEFAULT' })
  expect(client.evaluate('a', null as never)).toEqual(expected)
  expect(client.snapshot(null as never).flags).toEqual({ a: expected })
})
