import { writeAs } from '../../support/write-as.ts'

// @module-tag heavy

import { expect, test } from 'vitest'
import { translatedTextMax } from '../../../src/base/limits.ts'
import { launchDarklyFormat } from '../../../src/features/launchdarkly/launchdarkly-format.ts'
import { serverFrameSince } from '../../../src/features/launchdarkly/server-events.ts'
import { frameSince } from '../../../src/features/unleash/feature-events.ts'
import { unleashFormat } from '../../../src/features/unleash/sdk-format.ts'
import { findOversizedFlags } from '../../../src/translation/find-oversized-flags.ts'
import { TranslationCache } from '../../../src/translation/translation-cache.ts'
import { createUnleashClient } from '../../conformance/unleash/unleash-twin.ts'
import { createMemoryCatalog } from '../../support/in-memory/catalog.ts'
import { usualCompany } from '../../support/usual-company.ts'
import { createTestbed } from '../testbed.ts'

const options = writeAs({ id: 'test', name: 'test', from: '' })
const defaultScope = { namespace: 'default', environment: 'default' }
const newSdk = { 'unleash-client-spec': '5.2.0' }

/** Returns ids with the length of a UUID. */
const usersOf = (count: number, list = 0) => Array.from({ length: count }, (_, i) => `${list}-${i}-`.padEnd(36, '0'))

function flagFor(key: string, condition: object): object {
  return {
    key,
    enabled: true,
    rules: [{ if: condition, serve: { variation: 'on' } }],
    fallthrough: { variation: 'off' },
  }
}

async function importCompany(flags: number) {
  const company = usualCompany({ flags, segmentUsers: 5, segments: 10 })
  const { catalog } = createMemoryCatalog()
  await catalog.importDocument({ flags: company.flags, segments: company.segments }, 'merge', 'default', options)
  const translated: string[] = []
  const translate: typeof launchDarklyFormat.translate = (flag, ...rest) => {
    translated.push(flag.key)
    return launchDarklyFormat.translate(flag, ...rest)
  }
  const flag = company.flags[0]!
  const switchOff = (environment: string) =>
    catalog.flags.patch('team-0', flag.key, { environments: { [environment]: { enabled: false } } }, options)
  return { company, catalog, flag, switchOff, translated, format: { ...launchDarklyFormat, translate } }
}

test('Unleash SDKs receive a list once for all flags, and older SDKs receive the same results', async () => {
  const { send } = await createTestbed()
  const included = usersOf(300)
  const customers = { segment: 'customers' }
  const flags = Array.from({ length: 30 }, (_, i) => flagFor(`f${i}`, i % 2 === 0 ? customers : { not: customers }))
  await send('POST', '/import', { flags, segments: [{ key: 'customers', included }] })
  for (const [headers, copies] of [
    [newSdk, 2],
    [{}, 30],
  ] as const) {
    const { json, text } = await send('GET', '/api/client/features', undefined, headers)
    expect(text.split(included[7]!).length - 1).toBe(copies)
    const client = createUnleashClient(json as never)
    const results = (userId: string) => ['f0', 'f1'].map((name) => client.isEnabled(name, { userId }))
    expect([results(included[7]!), results('stranger')]).toEqual([
      [true, false],
      [false, true],
    ])
  }
})

test('a stream of Unleash receives a changed list without its flags, and loses it with the last flag', async () => {
  const { catalog } = createMemoryCatalog()
  const change = (document: object) => catalog.importDocument(document, 'merge', 'default', options)
  await change({ flags: [flagFor('a', { segment: 's' })], segments: [{ key: 's', included: usersOf(100) }] })
  const cache = new TranslationCache(unleashFormat, catalog.ruleset)
  let sent = ''
  const nextEvents = async () => {
    const all = await cache.of(defaultScope)
    const frame = await frameSince(all, sent)
    sent = all.state
    return Array.from(String(frame).matchAll(/"type":"([a-z-]+)","eventId"/g), ([, type]) => type)
  }
  expect(await nextEvents()).toEqual(['hydration'])
  await change({ segments: [{ key: 's', included: usersOf(101) }, { key: 'other' }] })
  expect(await nextEvents()).toEqual(['segment-updated'])
  await change({ flags: [{ key: 'a', enabled: true }] })
  expect(await nextEvents()).toEqual(['feature-updated', 'segment-removed'])
})

test('the largest flags are omitted if all flags together are too large', () => {
  const sizes = { a: 0.6 * translatedTextMax, b: 0.5 * translatedTextMax, z: 100 }
  expect(findOversizedFlags(Object.entries(sizes).map(([key, own]) => [key, { own, segments: [] }]))).toEqual(['a'])
})

test('flagd receives long lists once while they fit into a message, and a hint names the others', async () => {
  const { send } = await createTestbed()
  const segments = [24_000, 23_000, 22_000, 21_000].map((count, i) => ({ key: `s${i}`, included: usersOf(count, i) }))
  const flags = [...segments.map(({ key }) => flagFor(key, { segment: key })), flagFor('also', { segment: 's3' })]
  await send('POST', '/import', { flags, segments })
  const keys = async () => Object.keys(((await send('GET', '/export?format=flagd')).json as { flags: object }).flags)
  expect(await keys()).toEqual(['also', 's1', 's2', 's3'])
  expect((await send('GET', '/mesh')).text).toContain('flagd SDKs in default do not receive the 1 largest flags')
  await send('DELETE', '/flags/s1')
  expect(await keys()).toEqual(['also', 's0', 's2', 's3'])
  expect((await send('GET', '/mesh')).text).not.toContain('largest flags')
})

test('with streams in 50 scopes, a change translates one flag per environment and reaches one stream', async () => {
  const { company, catalog, flag, switchOff, translated, format } = await importCompany(100)
  const cache = new TranslationCache(format, catalog.ruleset, 1)
  for (const scope of company.scopes) cache.follow(scope)
  const all = () => Promise.all(company.scopes.map((scope) => cache.of(scope)))
  const before = await all()
  translated.length = 0
  await switchOff('staging')
  const frames = await Promise.all((await all()).map((next, i) => serverFrameSince(next, before[i]!.state)))
  expect(translated).toEqual(company.environments.map(() => flag.key))
  expect(frames.filter((frame) => frame !== null).map(String)).toEqual([
    expect.stringMatching(/^event: patch.{1,700}$/s),
  ])
})

test('a full cache drops the scope that was not used for longest', async () => {
  const { company, catalog, translated, format } = await importCompany(20)
  const cache = new TranslationCache(format, catalog.ruleset, 70)
  const [a, b, c] = company.environments.map((environment) => ({ namespace: 'team-0', environment }))
  for (const scope of [a, b, a, c]) await cache.of(scope!)
  expect([a, b, c].map((scope) => cache.known(scope!) !== undefined)).toEqual([true, false, true])
  const cached = translated.splice(0)
  for (const scope of [a, b, c]) await new TranslationCache(format, catalog.ruleset).of(scope!)
  expect(cached).toEqual(translated)
})

test('a translation that has followed changes equals a new one', async () => {
  const { company, catalog, switchOff } = await importCompany(40)
  const scope = { namespace: 'team-0', environment: 'production' }
  const cache = new TranslationCache(launchDarklyFormat, catalog.ruleset)
  const { key: parent } = company.flags[2]!
  const child = { key: 'a-child', enabled: true, prerequisites: [{ flag: parent, variations: ['on'] }] }
  const weights = ['on', 'off'].map((variation) => ({ variation, weight: 5_000 }))
  const serve = (fallthrough: object) =>
    catalog.flags.patch('team-0', parent, { environments: { production: { fallthrough } } }, options)
  const changes = [
    () => switchOff('production'),
    () => catalog.flags.create('team-0', child, options),
    () => serve({ rollout: { weights } }),
    () => catalog.segments.patch('team-0', 'customers-0', { included: ['ann'] }, options),
    () => serve({ variation: 'on' }),
    () => catalog.flags.remove('team-0', child.key, options),
  ]
  for (const change of changes) {
    await cache.of(scope)
    await change()
    const fresh = new TranslationCache(launchDarklyFormat, catalog.ruleset)
    const [followed, made] = (await Promise.all([cache.of(scope), fresh.of(scope)])).map((all) => {
      return [all.state, [...all.items].map(([key, { text }]) => key + text), [...all.segments], [...all.missing]]
    })
    expect(followed).toEqual(made)
  }
})

test.each(['/api/client/features', '/ld/sdk/latest-all', '/export?format=flagd'])(
  '%s is not downloaded again after a change in another environment',
  async (url) => {
    const { send } = await createTestbed()
    await send('POST', '/flags', { key: 'a', enabled: true })
    const { etag } = (await send('GET', url)).headers
    await send('PATCH', '/flags/a?environment=staging', { enabled: false })
    expect((await send('GET', url, undefined, { 'if-none-match': String(etag) })).status).toBe(304)
  },
)

test('requests for the rulesets of 30 scopes wait for their turn', async () => {
  const { send } = await createTestbed()
  const responses = await Promise.all(Array.from({ length: 30 }, (_, i) => send('GET', `/ruleset?namespace=n${i}`)))
  expect(new Set(responses.map(({ status }) => status))).toEqual(new Set([200]))
})

test('older Unleash SDKs receive a changed list, under their own entity tag and without segments', async () => {
  const { send } = await createTestbed()
  const poll = (headers = {}) => send('GET', '/api/client/features', undefined, headers)
  const flags = [flagFor('a', { segment: 's' })]
  await send('POST', '/import', { flags, segments: [{ key: 's', included: usersOf(100) }] })
  const { etag } = (await poll()).headers
  expect(etag).not.toBe((await poll(newSdk)).headers.etag)

  const included = usersOf(100, 1)
  await send('PUT', '/segments/s', { included })
  expect((await poll({ 'if-none-match': etag })).json).toMatchObject({
    features: [{ strategies: [{ constraints: [{ values: included }] }] }],
    segments: [],
  })
})
