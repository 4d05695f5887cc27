import { expect, test } from 'vitest'
import { frameSince } from '../../../src/features/unleash/feature-events.ts'
import { unleashFormat } from '../../../src/features/unleash/sdk-format.ts'
import { TranslationCache } from '../../../src/translation/translation-cache.ts'
import { createMemoryCatalog } from '../../support/in-memory/catalog.ts'
import { writeAs } from '../../support/write-as.ts'

const options = writeAs({ id: 'test', name: 'test', from: '' })
const scope = { namespace: 'default', environment: 'default' }
const inSegment = (segment: string) => [{ if: { segment }, serve: { variation: 'on' } }]

async function createCache() {
  const { catalog } = createMemoryCatalog()
  const change = (document: object, namespace = 'default') =>
    catalog.importDocument(document, 'merge', namespace, options)
  await change({
    flags: [
      { key: 'a', enabled: true, fallthrough: { variation: 'on' } },
      { key: 'b', enabled: true, rules: inSegment('s'), fallthrough: { variation: 'off' } },
      { key: 'c', enabled: true },
    ],
    segments: [{ key: 's', included: ['ann'] }],
  })
  const cache = new TranslationCache(unleashFormat, catalog.ruleset)
  const first = (await cache.of(scope)).state
  /** Returns what a stream receives that has all earlier events. */
  const eventsSince = async (state = first) => {
    const frame = await frameSince(await cache.of(scope), state)
    return frame && (JSON.parse(/^data: (.*)$/m.exec(String(frame))?.[1] ?? '') as { events: object[] }).events
  }
  return { catalog, change, eventsSince }
}

test('a stream is sent the features that changed, and no others', async () => {
  const { catalog, change, eventsSince } = await createCache()
  await change({ flags: [{ key: 'a', enabled: false }] })
  expect(await eventsSince()).toMatchObject([{ type: 'feature-updated', feature: { name: 'a', enabled: false } }])
  await catalog.flags.remove('default', 'c', options)
  expect(await eventsSince()).toMatchObject([{ feature: { name: 'a' } }, { type: 'feature-removed', featureName: 'c' }])
})

test('a feature has changed when a segment that it asks for has', async () => {
  const { change, eventsSince } = await createCache()
  await change({ segments: [{ key: 's', included: ['bob'] }] })
  expect(await eventsSince()).toMatchObject([{ type: 'feature-updated', feature: { name: 'b' } }])
})

test('changes in other namespaces are not sent', async () => {
  const { change, eventsSince } = await createCache()
  await change({ flags: [{ key: 'a' }] }, 'other')
  expect(await eventsSince()).toBeNull()
})

test('a new or outdated client receives all features', async () => {
  const { eventsSince } = await createCache()
  for (const root of ['', 'long ago'])
    expect(await eventsSince(root)).toMatchObject([{ type: 'hydration', features: [{}, {}, {}] }])
})

test('features that are too many for one event come in several, which the SDKs for Python and Ruby read', async () => {
  const { catalog } = createMemoryCatalog()
  const flags = Array.from({ length: 600 }, (_, i) => ({
    key: `many-${i}`,
    description: 'x'.repeat(2_000),
    enabled: true,
    fallthrough: { variation: 'on' },
  }))
  await catalog.importDocument({ flags }, 'merge', 'default', options)
  const cache = new TranslationCache(unleashFormat, catalog.ruleset)
  const frames = String(await frameSince(await cache.of(scope), ''))
    .trim()
    .split('\n\n')
  const events = frames.map((frame) => {
    expect(frame.length).toBeLessThan(1024 * 1024 + 1_000)
    const [, name, data = ''] = /^event: (.*)\n.*\ndata: (.*)$/.exec(frame) ?? []
    return { name, events: (JSON.parse(data) as { events: { features?: object[]; type: string }[] }).events }
  })
  expect(events.map(({ name }) => name)).toEqual(['unleash-connected', 'unleash-updated'])
  const [greeting, more] = events
  expect((greeting?.events[0]?.features?.length ?? 0) + (more?.events.length ?? 0)).toBe(600)
  expect(new Set(more?.events.map(({ type }) => type))).toEqual(new Set(['feature-updated']))
})
