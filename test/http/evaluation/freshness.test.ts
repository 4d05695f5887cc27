import { afterEach, expect, test, vi } from 'vitest'
import { adminKey, createGuardedTestbed } from '../access-keys.ts'
import { createTestbed } from '../testbed.ts'

const later = 'f'.repeat(32)

afterEach(() => {
  vi.useRealTimers()
})

/** Stops the time limit of the wait, which a busy machine could otherwise exceed. */
function stopTimeLimits() {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
}

test('a read that requires an available version is answered immediately', async () => {
  let asked = 0
  const { send } = await createTestbed({}, { requestSync: () => void asked++ })
  const { version } = (await send('POST', '/flags', { key: 'a' })).json as { version: string }
  const response = await send('GET', '/flags/a', undefined, { 'flags-min-version': `a=${version}` })
  expect(response.headers).not.toHaveProperty('flags-stale')
  expect(asked).toBe(0)
})

test.each(['/flags/a', '/flags/a/evaluate?user_id=u', '/features'])(
  '%s says when it could not get what the client has seen',
  async (url) => {
    let asked = 0
    const { send } = await createTestbed({}, { requestSync: () => void asked++ })
    await send('POST', '/flags', { key: 'a' })
    const response = await send('GET', url, undefined, { 'flags-min-version': `a=${later}` })
    expect(response.status).toBe(200)
    expect(response.headers['flags-stale']).toBe('true')
    expect(asked).toBe(1)
  },
)

test('a read waits for the version that arrives meanwhile', async () => {
  const bed = await createTestbed(
    {},
    { requestSync: () => void bed.send('PUT', '/flags/b', { description: 'from a peer' }) },
  )
  await bed.send('POST', '/flags', { key: 'a' })
  stopTimeLimits()
  const response = await bed.send('GET', '/flags/b', undefined, { 'flags-min-version': `a=00, b=00` })
  expect(response.json).toMatchObject({ description: 'from a peer' })
  expect(response.headers).not.toHaveProperty('flags-stale')
})

test('a write waits for what it is about, which was written at another node a moment ago', async () => {
  const bed = await createTestbed({}, { requestSync: () => void bed.send('POST', '/flags', { key: 'a' }) })
  const change = { description: 'second' }
  expect((await bed.send('PATCH', '/flags/a', change)).status).toBe(404)
  stopTimeLimits()
  const changed = await bed.send('PATCH', '/flags/a', change, { 'flags-min-version': 'a=00' })
  expect([changed.status, changed.headers['flags-stale']]).toEqual([200, undefined])
  vi.useRealTimers()
  const late = await bed.send('PATCH', '/flags/a', change, { 'flags-min-version': `a=${later}` })
  expect([late.status, late.headers['flags-stale']]).toEqual([200, 'true'])
})

test.each(['/flags/a', '/segments/a'])(
  'the versions of a change and of the deletion of %s can be asked for',
  async (url) => {
    let asked = 0
    const { send } = await createTestbed({}, { requestSync: () => void asked++ })
    const versionOf = async (method: 'PUT' | 'PATCH' | 'DELETE', body?: object) =>
      JSON.parse((await send(method, url, body)).headers.etag as string) as string
    const versions = [
      await versionOf('PUT', {}),
      await versionOf('PATCH', { description: 'x' }),
      await versionOf('DELETE'),
    ]
    for (const version of versions) {
      const { status, headers } = await send('GET', url, undefined, { 'flags-min-version': `a=${version}` })
      expect([status, headers['flags-stale']]).toEqual([404, undefined])
    }
    await send('PUT', url, {})
    await send('GET', url, undefined, { 'flags-min-version': `a=${versions[2]}` })
    expect(asked).toBe(0)
  },
)

test.each(['a', 'a=', '=00', 'a=xyz', Array.from({ length: 101 }, (_, i) => `k${i}=00`).join()])(
  '%s is no Flags-Min-Version',
  async (header) => {
    const { send } = await createTestbed()
    expect((await send('GET', '/flags', undefined, { 'flags-min-version': header })).status).toBe(400)
  },
)

test('the header reveals no flag of another namespace, and none that pages do not receive', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  await as(adminKey, 'POST', '/flags?namespace=billing', { key: 'price-rise' })
  await as(adminKey, 'POST', '/flags', { key: 'pool-size', availableTo: ['server'] })
  await as(adminKey, 'POST', '/flags', { key: 'menu' })
  const key = await makeKey({ role: 'evaluate', browser: true, namespaces: ['default'], environments: ['default'] })
  const staleFor = async (query: string, name: string) =>
    (await as(key, 'GET', `/whoami${query}`, undefined, { 'flags-min-version': `${name}=01` })).headers['flags-stale']
  for (const query of ['?namespace=billing', ''])
    for (const name of ['price-rise', 'pool-size'])
      expect([query, name, await staleFor(query, name)]).toEqual([query, name, await staleFor(query, 'invented')])
  expect(await staleFor('', 'menu')).toBeUndefined()
})
