import { afterEach, expect, test, vi } from 'vitest'
import { flagdFormat } from '../../src/features/flagd/sdk-format.ts'
import { goffFormat } from '../../src/features/goff/sdk-format.ts'
import { launchDarklyFormat } from '../../src/features/launchdarkly/launchdarkly-format.ts'
import { TranslationCache } from '../../src/translation/translation-cache.ts'
import { createTestMesh, type TestNode } from '../catalog/testbed.ts'
import { createTestbed } from '../http/testbed.ts'

const formats = { flagd: flagdFormat, goff: goffFormat, launchdarkly: launchDarklyFormat }

afterEach(() => {
  vi.useRealTimers()
})

test('a version that cannot be translated does not prevent later ones', async () => {
  const { send, catalog } = await createTestbed()
  await send('POST', '/flags', { key: 'a', name: 'broken' })
  const format = {
    server: 'Test',
    translate({ key, name }: { readonly key: string; readonly name?: string | undefined }) {
      if (name === 'broken') throw new Error('broken')
      return { key }
    },
    serialize: JSON.stringify,
  }
  const cache = new TranslationCache(format, catalog.ruleset)
  const scope = { namespace: 'default', environment: 'default' }
  await expect(cache.of(scope)).rejects.toThrow('broken')
  await send('PATCH', '/flags/a', { name: 'repaired' })
  expect([...(await cache.of(scope)).items.keys()]).toEqual(['a'])
})

const documents = ['/api/client/features', '/ld/sdk/latest-all', '/export?format=flagd']

test.each(documents)('%s is downloaded again only after a change of its flags', async (url) => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true })
  const { headers } = await send('GET', url)
  const again = async () => (await send('GET', url, undefined, { 'if-none-match': String(headers.etag) })).status
  await send('POST', '/keys', { name: 'shop', role: 'evaluate' })
  await send('POST', '/flags?namespace=other', { key: 'a' })
  expect(await again()).toBe(304)
  await send('PATCH', '/flags/a', { enabled: false })
  expect(await again()).toBe(200)
})

test.each(documents)('%s is downloaded again from a node that starts after a scheduled change', async (url) => {
  const { send, catalog } = await createTestbed()
  const atMs = Date.now() + 600_000
  await send('POST', '/flags', { key: 'a', switchSchedule: [{ at: new Date(atMs).toISOString(), enabled: true }] })
  const { headers } = await send('GET', url)
  vi.useFakeTimers({ now: atMs, toFake: ['Date'] })
  const restarted = await createTestbed({}, { catalog })
  const again = await restarted.send('GET', url, undefined, { 'if-none-match': String(headers.etag) })
  expect(again.status).toBe(200)
})

test.each(['flagd', 'goff', 'launchdarkly'] as const)(
  'providers of %s receive a flag again after the flag that it depends on is restored',
  async (format) => {
    const mesh = createTestMesh(2)
    const [a, b] = mesh.nodes as [TestNode, TestNode]
    const scope = { namespace: 'default', environment: 'default' }
    const parent = { key: 'parent', enabled: true }
    const cache = new TranslationCache<unknown>(formats[format], a.catalog.ruleset)
    await a.catalog.flags.create('default', parent, a)
    await a.catalog.flags.create('default', { key: 'child', enabled: true }, a)
    await mesh.converged()
    mesh.cut()
    await a.catalog.flags.remove('default', 'parent', a)
    const prerequisites = [{ flag: 'parent', variations: ['on'] }]
    await b.catalog.flags.patch('default', 'child', { prerequisites }, b)
    mesh.heal()
    await mesh.converged()
    expect((await cache.of(scope)).missing.get('child')).toMatch(/^it is invalid: .*"parent"/)
    await a.catalog.flags.create('default', parent, a)
    expect([...(await cache.of(scope)).items.keys()]).toEqual(['child', 'parent'])
  },
)
