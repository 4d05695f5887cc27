import { expect, test } from 'vitest'
import type { FlagDefinition } from '../../src/evaluation/model/model.ts'
import { adminKey } from './access-keys.ts'
import { createPeopleTestbed } from './signed-in.ts'
import { createTestbed, type Testbed } from './testbed.ts'

const split = (percentage: number) => [
  { variation: 'on', weight: percentage * 100 },
  { variation: 'off', weight: 10_000 - percentage * 100 },
]
const variations = { on: true, off: false }
const plain = { key: 'checkout', variations, offVariation: 'off', fallthrough: { variation: 'on' } }
// SDKs of Unleash cannot evaluate this percentage, and no user matches this rule.
const mistaken = {
  fallthrough: { rollout: { weights: split(20) } },
  rules: [{ if: { any: [] }, serve: { variation: 'on' } }],
}
const mistakes = ['NEVER_HOLDS', 'SDK_UNSUPPORTED']

const codesOf = (response: unknown) =>
  ((response as { readonly warnings?: readonly { readonly code: string }[] }).warnings ?? []).map(({ code }) => code)

/** Starts a node at which an SDK of Unleash has fetched the flags. */
async function startShop(): Promise<Testbed['send']> {
  const { send } = await createTestbed()
  await send('POST', '/flags', plain)
  await send('GET', '/api/client/features')
  return send
}

test.each([
  ['POST', '/flags', { ...plain, ...mistaken, key: 'other' }],
  ['PUT', '/flags/checkout', { ...plain, ...mistaken }],
  ['PATCH', '/flags/checkout', mistaken],
  ['POST', '/whatif', { key: 'checkout', patch: mistaken, contexts: [] }],
  ['PATCH', '/flags', { checkout: mistaken }],
  ['PATCH', '/flags?dryRun=true', { checkout: mistaken }],
  ['POST', '/import', { flags: [{ ...plain, ...mistaken }] }],
  ['POST', '/import?dryRun=true', { flags: [{ ...plain, ...mistaken }] }],
  ['POST', '/import?mode=replace', { flags: [{ ...plain, ...mistaken }] }],
] as const)('%s %s warns of each mistake, once', async (method, url, body) => {
  const send = await startShop()
  const response = await send(method, url, body)
  expect(codesOf(response.json).toSorted(), response.text).toEqual(mistakes)
  if (url.includes('dryRun') || url === '/whatif') return
  const key = 'key' in body ? body.key : 'checkout'
  const again = await send('PATCH', '/flags', { [key]: { description: 'Another text' } })
  expect(again.json).toEqual({ created: 0, updated: 1, unchanged: 0, deleted: 0 })
})

test('undoing and restoring warn of the mistakes that come back', async () => {
  const send = await startShop()
  await send('PATCH', '/flags/checkout', mistaken)
  const { version: wrong } = (await send('GET', '/flags/checkout')).json as { version: string }
  await send('PUT', '/flags/checkout', plain)
  const { version } = (await send('GET', '/flags/checkout')).json as { version: string }
  expect(codesOf((await send('POST', '/undo', { version, dryRun: true })).json).toSorted()).toEqual(mistakes)
  expect(codesOf((await send('POST', '/undo', { version })).json).toSorted()).toEqual(mistakes)
  await send('PUT', '/flags/checkout', plain)
  const restored = await send('POST', '/flags/checkout/rollback', { version: wrong })
  expect(codesOf(restored.json).toSorted()).toEqual(mistakes)
})

test('a proposal warns its author and its approvers', async () => {
  const node = await createPeopleTestbed()
  await node.as(adminKey, 'POST', '/flags', { ...plain, enabled: true })
  await node.as(adminKey, 'GET', '/api/client/features')
  await node.as(adminKey, 'PUT', '/protections/default', { approvals: 1 })
  const proposed = await node.as(node.session('ada'), 'PATCH', '/flags/checkout?propose=true', mistaken)
  expect(codesOf(proposed.json).toSorted()).toEqual(mistakes)
  const { id } = proposed.json as { id: string }
  const read = await node.as(node.session('bob'), 'GET', `/proposals/${id}`)
  expect(codesOf(read.json).toSorted(), read.text).toEqual(mistakes)
})

test('parts of a change of several flags that have no effect come with a warning, as for one flag', async () => {
  const send = await startShop()
  const patch = { rolloutPercentage: 30, rollout_percentage: 20 }
  const one = await send('POST', '/whatif', { key: 'checkout', patch, contexts: [] })
  const several = await send('PATCH', '/flags', { checkout: patch })
  expect(codesOf(one.json), one.text).toContain('PROPERTY_IGNORED')
  expect(codesOf(several.json)).toEqual(codesOf(one.json))
  const repeated = await send('PATCH', '/flags', '{"checkout": {"owner": "a", "owner": "b"}}', {
    'content-type': 'application/json',
  })
  expect(codesOf(repeated.json)).toEqual(['NAME_REPEATED'])
})

test('SDKs also miss a flag whose parent they do not receive, but not one whose parent comes with it', async () => {
  const send = await startShop()
  const child = { ...plain, key: 'child', prerequisites: [{ flag: 'parent', variations: ['on'] }] }
  const parent = { ...plain, key: 'parent', enabled: true }
  const asked = async (flags: readonly Partial<FlagDefinition>[]) => {
    const { json } = await send('POST', '/import?dryRun=true', { flags })
    return (json as { warnings?: { path: string }[] }).warnings?.map(({ path }) => path)
  }
  expect(await asked([child, parent])).toBeUndefined()
  const unsupported = { ...parent, fallthrough: mistaken.fallthrough }
  expect(await asked([child, unsupported] as never)).toEqual(['flags.child.fallthrough', 'flags.parent.fallthrough'])
})

test('a new flag that is on comes with a warning for each environment in which it starts off', async () => {
  const { send } = await createTestbed()
  for (const name of ['production', 'staging']) await send('PUT', `/environments/${name}`)
  const features = [{ name: 'search', enabled: true, strategies: [{ name: 'default' }] }]
  const { json } = await send('POST', '/import', { version: 1, features })
  const off = { code: 'STARTS_OFF', message: expect.stringContaining('must be true to turn the flag on there') }
  const paths = ['production', 'staging'].map((name) => `environments.${name}.enabled`)
  expect(json).toMatchObject({ warnings: paths.map((path) => ({ ...off, path: `flags.search.${path}` })) })
  const created = await send('POST', '/flags', {
    key: 'a',
    enabled: true,
    environments: { staging: { enabled: false } },
  })
  expect(created.json).toMatchObject({ warnings: [{ ...off, path: 'environments.production.enabled' }] })
  // An export names all switches, and a flag that is off has no surprise.
  const exported = (await send('GET', '/export')).json
  expect(codesOf((await send('POST', '/import?namespace=copy', exported)).json)).toEqual([])
  expect(codesOf((await send('POST', '/flags', { key: 'b', enabled: false })).json)).toEqual([])
})

test('the warnings of a large import name each kind, and count what they leave out', async () => {
  const { send } = await createTestbed()
  const flags = Array.from({ length: 150 }, (_, i) => ({ ...plain, key: `f${i}`, rules: mistaken.rules }))
  const segments = [{ key: 'empty', excluded: ['ada'] }]
  for (const url of ['/import?dryRun=true', '/import']) {
    const { json } = await send('POST', url, { flags, segments })
    const codes = codesOf(json)
    expect(codes.filter((code) => code === 'NEVER_HOLDS')).toHaveLength(100)
    expect([...new Set(codes)]).toEqual(['NEVER_HOLDS', 'SEGMENT_EMPTY', 'WARNINGS_LEFT_OUT'])
    expect((json as { readonly warnings: readonly { readonly message: string }[] }).warnings.at(-1)?.message).toBe(
      '50 more warnings of the same kinds are left out',
    )
  }
})

test('a schedule in the past is named once, because a mistyped year changes the flag immediately', async () => {
  const { send } = await createTestbed()
  const codes = (response: { readonly json: unknown }) =>
    (response.json as { warnings?: { code: string; path: string }[] }).warnings?.map(
      ({ code, path }) => `${code} ${path}`,
    )
  const weights = (on: number) => [
    { variation: 'on', weight: on },
    { variation: 'off', weight: 10_000 - on },
  ]
  const past = '2020-01-02T08:00:00Z'
  const flag = {
    enabled: false,
    switchSchedule: [{ at: past, enabled: true }],
    environments: {
      qa: { fallthrough: { rollout: { weights: weights(0), schedule: [{ at: past, weights: weights(10_000) }] } } },
    },
  }
  expect(codes(await send('PUT', '/flags/sale', flag))).toEqual([
    'SCHEDULE_OVER switchSchedule',
    'SCHEDULE_OVER environments.qa.fallthrough.rollout.schedule',
  ])
  expect(codes(await send('PATCH', '/flags/sale', { description: 'Winter' }))).toBeUndefined()
  const future = { switchSchedule: [...flag.switchSchedule, { at: '2099-01-01T00:00:00Z', enabled: false }] }
  expect(codes(await send('PUT', '/flags/other', { enabled: false, ...future }))).toBeUndefined()
})

test('a guard that can only pause a missing schedule is named', async () => {
  const { send } = await createTestbed()
  const guards = [{ event: 'error', against: 'off', ['then' as string]: 'pause' }]
  const flag = (more: object) => ({ enabled: true, fallthrough: { rollout: { weights: split(10), guards, ...more } } })
  expect(codesOf((await send('PUT', '/flags/risky', flag({}))).json)).toContain('GUARD_WITHOUT_EFFECT')
  const schedule = [{ at: '2099-01-01T00:00:00Z', weights: split(100) }]
  expect(codesOf((await send('PUT', '/flags/growing', flag({ schedule }))).json)).not.toContain('GUARD_WITHOUT_EFFECT')
})
