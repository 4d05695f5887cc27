import { expect, onTestFinished, test, vi } from 'vitest'
import { FlagsClient } from '../../src/sdk/index.ts'
import { RemoteFlagsClient } from '../../src/sdk/remote.ts'
import { FlagsSnapshot, type Snapshot } from '../../src/sdk/snapshot.ts'
import { importAnew } from './import-anew.ts'
import { connect, startTestbed } from './testbed.ts'

const german = { attribute: 'country', op: 'eq', values: ['DE'] }
const flags = [
  {
    key: 'checkout',
    variations: { on: true, off: false },
    enabled: true,
    rules: [{ id: 'de', if: german, serve: { variation: 'on' } }],
    fallthrough: { variation: 'off' },
  },
  { key: 'limit', variations: { low: 10 }, enabled: true, fallthrough: { variation: 'low' } },
  { key: 'off', variations: { x: 1 }, enabled: false },
]

test.each([
  ['FlagsClient.fromSnapshot', FlagsClient.fromSnapshot],
  ['FlagsSnapshot', (snapshot: Snapshot) => new FlagsSnapshot(snapshot)],
])('a page answers from its snapshot as the server did, with %s', async (_name, read) => {
  const server = await connect({ bootstrap: { flags: flags as never, root: 'r' }, environment: 'qa' })
  const context = { targetingKey: 'u', country: 'DE' }
  const snapshot = server.snapshot(context)
  const page = read(JSON.parse(JSON.stringify(snapshot)))
  expect(page.keys()).toEqual(['checkout', 'limit', 'off'])
  for (const key of page.keys()) expect(page.evaluate(key)).toEqual(server.evaluate(key, context))
  expect(page.getValue('off', {}, 7)).toBe(7)
  expect(page.evaluate('nope')).toMatchObject({ errorCode: 'FLAG_NOT_FOUND' })
  expect(page.status).toMatchObject({ state: 'ready', root: 'r', ageMs: expect.any(Number) })
  expect(JSON.stringify(snapshot)).not.toContain('DE')
  await page.close()
})

test('a snapshot may have some flags only', async () => {
  const server = await connect({ bootstrap: { flags: flags as never } })
  expect(server.snapshot({}, ['limit', 'nope'])).toMatchObject({
    flags: { limit: { value: 10, variation: 'low', reason: 'STATIC' }, nope: { errorCode: 'FLAG_NOT_FOUND' } },
  })
})

test('an invalid snapshot is rejected', () => {
  expect(() => FlagsClient.fromSnapshot({} as never)).toThrow('not a snapshot')
  expect(() => new FlagsSnapshot({} as never)).toThrow('not a snapshot')
  expect(() => FlagsClient.fromSnapshot({ format: 2, flags: {} } as never)).toThrow('format 2')
})

test.each<[string, (url: string) => Promise<FlagsClient | RemoteFlagsClient>]>([
  ['FlagsClient', (url) => connect({ urls: [url] })],
  ['FlagsClient with hashes instead of ids', (url) => connect({ urls: [url], private: true })],
  ['FlagsClient with overrides', (url) => connect({ urls: [url], overrides: { 'db-pool-size': 'b' } })],
  ['FlagsClient with assignments', (url) => connect({ urls: [url], assignments: new Map() as never })],
  ['RemoteFlagsClient', (url) => RemoteFlagsClient.connect({ urls: [url], context: {} })],
])('snapshots omit flags for servers only, with %s', async (_name, open) => {
  const { url, send } = await startTestbed()
  const pool = { key: 'db-pool-size', type: 'number', variations: { a: 40, b: 41 }, availableTo: ['server'] }
  for (const flag of [pool, { ...pool, key: 'limit', availableTo: ['server', 'page'] }])
    await send('POST', '/flags', { ...flag, enabled: true, fallthrough: { variation: 'a' } })
  const client = await open(url)
  onTestFinished(() => client.close())
  expect(client.getValue('db-pool-size', {})).toBeGreaterThan(39)
  expect(Object.keys(client.snapshot().flags)).toEqual(['limit'])
  expect(Object.keys(client.snapshot({}, ['db-pool-size', 'limit']).flags)).toEqual(['limit'])
})

test('flags in snapshots count as used and enroll the user, and the server reports the events of the page', async () => {
  const { url, send } = await startTestbed()
  const weights = ['on', 'off'].map((variation) => ({ variation, weight: 5_000 }))
  const experiment = { control: 'off', events: [{ name: 'buy', kind: 'conversion', better: 'up' }] }
  await send('POST', '/flags', { key: 'headline', enabled: true, fallthrough: { rollout: { weights } }, experiment })
  const server = await connect({ urls: [url] })
  for (let i = 0; i < 300; i++) {
    const user = { targetingKey: `user-${i}` }
    expect(new FlagsSnapshot(server.snapshot(user)).getValue('headline')).toBe(server.getValue('headline', user))
    server.track('buy', user)
  }
  await server.flush()
  expect((await send('GET', '/flags/headline/usage')).json).toMatchObject({ evaluations: 600 })
  const { subjects, events } = (await send('GET', '/flags/headline/experiment')).json as {
    subjects: number
    events: { variations: { outcomes: number }[] }[]
  }
  expect([subjects, events[0]?.variations.reduce((sum, { outcomes }) => sum + outcomes, 0)]).toEqual([300, 300])
})

test('snapshots warn once that they cannot send events, and each has the error', async () => {
  const fresh = (await importAnew('snapshot.ts')) as typeof import('../../src/sdk/snapshot.ts')
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined)
  onTestFinished(() => warn.mockRestore())
  const snapshot = (await connect({ bootstrap: { flags: flags as never } })).snapshot()
  const pages = [0, 1].map(() => new fresh.FlagsSnapshot(snapshot))
  const errors: string[] = []
  for (const page of pages) {
    page.on('error', ({ code }) => errors.push(code))
    page.track('buy', {})
    page.track('buy', {})
  }
  expect(warn.mock.calls).toEqual([[expect.stringContaining('cannot send the event "buy"')]])
  expect(errors).toEqual(['DROPPED', 'DROPPED'])
  expect(pages.map(({ status }) => status.error?.code)).toEqual(errors)
})

test('a fixed client serves its values to everyone, and discards events', () => {
  const flags = FlagsClient.fixed({ pay: true, limit: 3 })
  flags.track('purchase', { targetingKey: 'ann' })
  expect([flags.isEnabled('pay'), flags.getValue('limit', {}, 9), flags.isEnabled('other')]).toEqual([true, 3, false])
  expect(flags.status).toMatchObject({ state: 'ready', error: undefined })
})
