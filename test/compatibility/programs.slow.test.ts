import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { createMeshToAsk } from '../cli/mesh-to-ask.ts'
import { temporaryFolder } from '../cli/temporary-folder.ts'
import { until } from '../sdk/testbed.ts'
import { recordedClients, unpack } from './releases.ts'

/*
 * Programs that users of earlier releases could have written from the documentation of their release. Never adapt them
 * to a later one.
 */

const user = { targetingKey: 'user-4', country: 'DE' }

async function startNode() {
  const { run, env, urls } = await createMeshToAsk()
  const url = urls[0] as string
  const apiKey = env.FLAGS_API_KEY as string
  async function call(method: string, path: string, body?: unknown, headers: Record<string, string> = {}) {
    const response = await fetch(url + path, {
      method,
      headers: { 'x-api-key': apiKey, 'content-type': 'application/json', ...headers },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    })
    const text = await response.text()
    return { status: response.status, headers: response.headers, json: text === '' ? undefined : JSON.parse(text) }
  }
  return { run, url, apiKey, call }
}

test('a program of 2e21b59 creates, changes and rolls back a flag over HTTP', async () => {
  const { call } = await startNode()
  const flag = { key: 'new-checkout', description: 'The one-page checkout', rolloutPercentage: 25, enabled: true }
  const created = await call('POST', '/api/v1/flags?ack=one&reason=new', flag)
  const etag = created.headers.get('etag') as string
  expect(created.status).toBe(201)
  expect(created.headers.get('location')).toBeTruthy()
  expect(etag).toBe(`"${created.json.version}"`)
  expect(created.headers.get('flags-replicated')).toMatch(/^\d+\/\d+$/)

  const served = { fallthrough: { rollout: null, variation: 'on' } }
  const patched = await call('PATCH', '/flags/new-checkout', served, { 'if-match': etag })
  expect(patched).toMatchObject({ status: 200, json: { fallthrough: { variation: 'on' } } })
  const stale = await call('PATCH', '/flags/new-checkout', { enabled: false }, { 'if-match': etag })
  expect(stale).toMatchObject({ status: 412, json: { code: 'VERSION_MISMATCH' } })
  expect(stale.headers.get('content-type')).toContain('application/problem+json')
  const half = { fallthrough: { rollout: { weights: [{ variation: 'on', weight: 5_000 }, { variation: 'off' }] } } }
  expect((await call('POST', '/flags/new-checkout/rollout', { percentage: 50 })).json).toMatchObject(half)

  const { versions } = (await call('GET', '/flags/new-checkout/history')).json
  expect(versions).toHaveLength(3)
  expect(versions[2]).toMatchObject({ reason: 'new', at: expect.any(String), actor: {}, node: expect.any(String) })
  const rolledBack = await call('POST', '/flags/new-checkout/rollback', { version: versions[2].version })
  expect(rolledBack.json.fallthrough.rollout.weights[0].weight).toBe(2_500)
})

test('a program of 2e21b59 evaluates a flag in each way that the API offers', async () => {
  const { call } = await startNode()
  await call('POST', '/flags', { key: 'new-checkout', rolloutPercentage: 25 })
  expect((await call('GET', '/flags/new-checkout/evaluate?user_id=user-4')).json).toMatchObject({
    flag_id: 'new-checkout',
    user_id: 'user-4',
    variation: expect.stringMatching(/^(on|off)$/),
    value: expect.any(Boolean),
    reason: 'SPLIT',
    evaluated_at: expect.any(String),
  })
  const missing = { flag_key: 'none', user_id: 'u', default: 7 }
  expect((await call('POST', '/evaluate', missing)).json).toMatchObject({ value: 7, errorCode: 'FLAG_NOT_FOUND' })
  const nested = { flagKey: 'new-checkout', user_context: { id: 'user-4', attributes: { plan: 'pro' } } }
  expect((await call('POST', '/evaluate', nested)).json.value).toBeTypeOf('boolean')

  const context = { context: { targetingKey: 'user-4' } }
  const bulk = await call('POST', '/ofrep/v1/evaluate/flags', context)
  expect(bulk.json.flags[0].key).toBe('new-checkout')
  const known = { 'if-none-match': bulk.headers.get('etag') as string }
  expect((await call('POST', '/ofrep/v1/evaluate/flags', context, known)).status).toBe(304)
  expect((await call('GET', '/whoami')).json.role).toBe('admin')
})

const clients = [
  { client: 'this release', path: join(import.meta.dirname, '../../src/sdk/node.ts') },
  ...recordedClients.map((release) => {
    const folder = unpack(release, 'client.tar.gz', 'node_modules/flags-mesh-client')
    return { client: release, path: join(folder, 'lib/node.js') }
  }),
]

test.each(clients)('a program of 2e21b59 uses the client of $client', async ({ path }) => {
  const { FlagsClient, FlagsClientError, diskCache }: typeof import('../../src/sdk/node.ts') = await import(path)
  const { call, url, apiKey } = await startNode()
  await call('POST', '/flags', { key: 'new-checkout', rolloutPercentage: 25 })
  const file = join(temporaryFolder(), 'flags.json')
  const options = { urls: [url], apiKey, namespace: 'default', environment: 'default', cache: diskCache(file) }
  const flags = await FlagsClient.connect({ ...options, timeoutMs: 20_000, pollMs: 1_000, staleAfterMs: 3_000 })
  onTestFinished(() => flags.close())
  const changed: string[] = []
  const stop = flags.on('change', (keys) => changed.push(...keys))

  expect(flags.status).toMatchObject({ state: 'ready' })
  expect(flags.keys()).toEqual(['new-checkout'])
  const remote = (await call('GET', '/flags/new-checkout/evaluate?user_id=user-4&country=DE')).json
  const { value, variation, reason } = flags.evaluate('new-checkout', user)
  expect({ value, variation, reason }).toMatchObject({
    value: remote.value,
    variation: remote.variation,
    reason: remote.reason,
  })
  expect([flags.isEnabled('new-checkout', user), flags.getVariation('new-checkout', user)]).toEqual([value, variation])
  expect([flags.getValue('none', user, 10), flags.evaluate('none').errorCode]).toEqual([10, 'FLAG_NOT_FOUND'])

  const next = { enabled: true, metadata: { team: 'a' }, fallthrough: { variation: 'on' } }
  await call('PUT', '/flags/new-checkout', next)
  await until(() => changed.includes('new-checkout') && flags.isEnabled('new-checkout', user))
  expect(flags.getMetadata('new-checkout')).toMatchObject({ team: 'a' })
  const snapshot = JSON.parse(JSON.stringify(flags.snapshot(user)))
  expect(FlagsClient.fromSnapshot(snapshot).isEnabled('new-checkout')).toBe(true)
  flags.track('purchase', user, 9.5)
  stop()
  await flags.close()
  expect(readFileSync(file, 'utf8')).toContain('new-checkout')

  const bootstrap = (await call('GET', '/export')).json
  const offline = await FlagsClient.connect({ bootstrap })
  expect(offline.isEnabled('new-checkout', user)).toBe(true)
  await offline.close()
  expect(new FlagsClientError('TIMEOUT', 'x').code).toBe('TIMEOUT')
  await expect(FlagsClient.connect({})).rejects.toThrow(TypeError)
})

test('a script of 2e21b59 manages flags on the command line', async () => {
  const { run } = await startNode()
  const file = join(temporaryFolder(), 'flags.yaml')
  writeFileSync(file, 'flags:\n  - key: from-file\n    enabled: true\n    fallthrough:\n      variation: on\n')
  const context = '{"targetingKey":"u"}'
  const script: [command: string[], answer?: object][] = [
    [['create', 'cli', '-n', 'shop']],
    [['on', 'cli', '--namespace', 'shop']],
    [['rollout', 'cli', '100', '-n', 'shop']],
    [['eval', 'cli', '-n', 'shop', '--context', context, '--json'], { value: true, variation: 'on' }],
    [['off', 'cli', '-n', 'shop', '--reason', 'night']],
    [['get', 'cli', '-n', 'shop', '--json'], { enabled: false }],
    [['history', 'cli', '-n', 'shop', '--json'], { versions: { length: 4 } }],
    [['list', '-n', 'shop', '--json'], { flags: { length: 1 } }],
    [['why', 'cli', '-n', 'shop', '-c', context, '--json'], { value: false }],
    [['import', file, '-n', 'shop', '--dry-run', '--json'], { flags: { created: 1 } }],
    [['import', file, '-n', 'shop', '--yes', '--json'], { flags: { created: 1 } }],
    [['export', '-n', 'shop'], { flags: { length: 2 } }],
    [['audit', '-n', 'shop', '--limit', '2', '--json'], { entries: { length: 2 } }],
    [['audit', 'verify', '--json'], { intact: true }],
    [['members', '--json'], { members: [{ state: 'alive' }] }],
    [['delete', 'cli', '-n', 'shop', '--yes']],
    [['keygen', 'mesh', '--json'], { key: expect.stringMatching(/^.{44}$/) }],
  ]
  for (const [command, response] of script) {
    const { code, out, err } = await run(...command)
    expect({ command, code, err: code === 0 ? '' : err }).toEqual({ command, code: 0, err: '' })
    if (response) expect(JSON.parse(out)).toMatchObject(response)
  }
})
