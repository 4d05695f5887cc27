import { expect, test } from 'vitest'
import { createTestbed, type Testbed } from './testbed.ts'

const onlyNew = { 'if-none-match': '*' }
const unchangedSince = (version: unknown) => ({ 'if-match': String(version) })

/** Creates the flags `a` and `b`, and changes `a`. Returns the ETags of both creations and the stamp of the change. */
async function createFlags(): Promise<Pick<Testbed, 'send'> & { a: unknown; b: unknown; changed: unknown }> {
  const { send } = await createTestbed()
  const [a, b] = [await send('POST', '/flags', { key: 'a' }), await send('POST', '/flags', { key: 'b' })]
  const changed = await send('PATCH', '/flags', { a: { description: 'second' } })
  return { send, a: a.headers.etag, b: b.headers.etag, changed: changed.headers['flags-write'] }
}

test.each([
  ['a batch', 'PATCH', '/flags', () => ({ a: { description: 'third' }, b: {} })],
  ['a deletion', 'PATCH', '/flags', () => ({ a: null })],
  ['a dry run', 'PATCH', '/flags?dryRun=true', () => ({ a: { description: 'third' } })],
  ['a copy', 'PATCH', '/flags?from=default&environment=qa', () => ({})],
  ['an undo', 'POST', '/undo', (version: unknown) => ({ version })],
] as const)(
  '%s is rejected if one of its flags has changed after the version of If-Match',
  async (...[, method, url, body]) => {
    const { send, a, b, changed } = await createFlags()
    const before = (await send('GET', '/flags')).json
    for (const version of [a, b]) {
      const rejected = await send(method, url, body(changed), unchangedSince(version))
      expect(rejected).toMatchObject({ status: 412, json: { code: 'VERSION_MISMATCH' } })
    }
    expect((await send(method, url, body(changed), onlyNew)).status).toBe(412)
    expect((await send('GET', '/flags')).json).toEqual(before)
    expect((await send(method, url, body(changed), unchangedSince(`"${changed}"`))).status).toBe(200)
  },
)

test('a batch accepts the version of any write that its node has, and no other', async () => {
  const { send, b, changed } = await createFlags()
  const change = (key: string, version: unknown) => send('PATCH', '/flags', { [key]: {} }, unchangedSince(version))
  expect((await change('b', changed)).status).toBe(200)
  expect((await change('b', b)).status).toBe(200)
  expect((await change('b', '*')).status).toBe(200)
  // The version of a write at another node, which this node lacks.
  const unknown = `${String(changed).slice(0, 16)}ffffffffffffffff`
  for (const version of [unknown, 'zzz']) expect((await change('b', version)).status).toBe(412)
  expect((await change('missing', changed)).status).toBe(412)
})

test('the creation of a flag with If-Match is rejected, because it has no version yet', async () => {
  const { send, a } = await createFlags()
  for (const url of ['/flags', '/segments'])
    expect((await send('POST', url, { key: 'new' }, unchangedSince(a))).status).toBe(412)
  expect((await send('POST', '/flags', { key: 'new' }, onlyNew)).status).toBe(201)
})

test('an import with If-None-Match creates only new flags', async () => {
  const { send } = await createFlags()
  expect((await send('POST', '/import', { flags: [{ key: 'new' }, { key: 'a' }] }, onlyNew)).status).toBe(412)
  expect((await send('GET', '/flags/new')).status).toBe(404)
  expect((await send('POST', '/import', { flags: [{ key: 'new' }] }, onlyNew)).status).toBe(200)
})

test('the deletion of a webhook respects If-Match', async () => {
  const { send } = await createTestbed()
  const made = await send('POST', '/hooks', { url: 'https://ci.example/flags', events: ['flag.changed'] }, onlyNew)
  const url = `/hooks/${(made.json as { id: string }).id}`
  expect((await send('DELETE', url, undefined, onlyNew)).status).toBe(412)
  expect((await send('DELETE', url, undefined, unchangedSince('unknown'))).status).toBe(412)
  expect((await send('DELETE', url, undefined, unchangedSince('*'))).status).toBe(204)
})
