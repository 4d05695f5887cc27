import { expect, test } from 'vitest'
import { createTestbed, type Testbed } from './testbed.ts'

const good = { variations: { on: true, off: false }, defaultRule: { variation: 'on' } }
const yaml = { 'content-type': 'application/yaml' }

async function keysIn({ send }: Testbed, kind: 'flags' | 'segments' = 'flags') {
  const { json } = await send('GET', `/${kind}`)
  return (json as Record<string, { key: string }[]>)[kind]?.map(({ key }) => key).sort()
}

/** Files of each format with the valid flag `menu` and the faulty flag `search`. */
const files: readonly (readonly [format: string, file: object])[] = [
  [
    'flags',
    {
      flags: [
        { key: 'menu' },
        { key: 'search', rules: [{ if: { attribute: 'a', op: 'near' }, serve: { variation: 'on' } }] },
      ],
    },
  ],
  [
    'flags',
    { flags: [{ key: 'menu' }, { key: 'search', rules: [{ if: { segment: 'nobody' }, serve: { variation: 'on' } }] }] },
  ],
  ['goff', { menu: good, search: { percentage: 10, true: true, false: false, default: false } }],
  ['goff', { menu: good, search: { ...good, targeting: [{ query: 'a ~ 1', variation: 'on' }] } }],
  ['goff', { menu: good, search: null }],
  [
    'flagd',
    { flags: { menu: { state: 'ENABLED', variants: { on: true } }, search: { state: 'ON', variants: { on: true } } } },
  ],
  [
    'unleash',
    {
      features: [
        { name: 'menu', enabled: true },
        { name: 'search', enabled: 'yes' },
      ],
    },
  ],
  [
    'launchdarkly',
    {
      flags: {
        menu: { on: false, variations: [true, false], fallthrough: { variation: 0 } },
        search: { on: false, variations: [true, false], migration: {} },
      },
    },
  ],
]

test.for(files)('an import of the format %s never deletes a flag that is in the file', async ([format, file]) => {
  const bed = await createTestbed()
  const { send } = bed
  await send('POST', '/import', { flags: ['menu', 'search', 'gone'].map((key) => ({ key })) })
  const rejected = await send('POST', `/import?format=${format}&mode=replace`, file)
  expect([400, 422]).toContain(rejected.status)
  expect(rejected.text).toMatch(/search|\[1\]/)
  expect(await keysIn(bed)).toEqual(['gone', 'menu', 'search'])
  const { status, json } = await send('POST', `/import?format=${format}&mode=replace&skipInvalid=true`, file)
  expect([status, json]).toMatchObject([200, { flags: { deleted: 1 }, skipped: expect.any(Array) }])
  expect(await keysIn(bed)).toEqual(['menu', 'search'])
})

test('a skipped flag keeps the segments to which it refers', async () => {
  const bed = await createTestbed()
  const { send } = bed
  const rules = [{ if: { segment: 'staff' }, serve: { variation: 'on' } }]
  const segments = ['staff', 'others'].map((key) => ({ key, included: ['ann'] }))
  await send('POST', '/import', { flags: [{ key: 'search', enabled: true, rules }], segments })
  await send('POST', '/import?mode=replace&skipInvalid=true', { flags: [{ key: 'search', rules: 5 }, { key: 'menu' }] })
  expect([await keysIn(bed), await keysIn(bed, 'segments')]).toEqual([['menu', 'search'], ['staff']])
  expect((await send('GET', '/flags/search/evaluate?user_id=ann')).json).toMatchObject({ reason: 'TARGETING_MATCH' })
})

test('in YAML, only an entry to which an alias refers is an anchor of GO Feature Flag', async () => {
  const bed = await createTestbed()
  const flag = '\n  variations: { on: true, off: false }\n  defaultRule: { variation: on }\n'
  const anchored = `common: &common { metadata: { team: shop } }\nmenu:\n  <<: *common${flag}`
  expect((await bed.send('POST', '/import', anchored, yaml)).json).toMatchObject({ format: 'goff' })
  expect(await keysIn(bed)).toEqual(['menu'])
  const unused = anchored.replace('  <<: *common\n', '').replace('<<: *common', 'disable: false')
  const rejected = await bed.send('POST', '/import', unused, yaml)
  expect([rejected.status, rejected.text]).toEqual([400, expect.stringContaining('common')])
})

test('words that YAML reads as booleans stay the names of variations', async () => {
  const { send } = await createTestbed()
  const goff = 'beta:\n  variations:\n    True: true\n    False: false\n  defaultRule:\n    variation: True\n'
  const flagd = 'flags:\n  gamma:\n    state: ENABLED\n    variants: { true: 1, false: 2 }\n    defaultVariant: true\n'
  const own =
    'flags:\n  - key: delta\n    enabled: true\n    variations: { True: 1, False: 2 }\n    offVariation: False\n    fallthrough: { variation: True }\n'
  for (const text of [goff, flagd, own]) expect((await send('POST', '/import', text, yaml)).status).toBe(200)
  const variationOf = async (key: string) => (await send('GET', `/flags/${key}/evaluate`)).json
  expect(await variationOf('beta')).toMatchObject({ variation: 'True', value: true })
  expect(await variationOf('gamma')).toMatchObject({ variation: 'true', value: 1 })
  expect(await variationOf('delta')).toMatchObject({ variation: 'True', value: 1 })
})

test('LaunchDarkly keeps booleans in a list of variations', async () => {
  const { send } = await createTestbed()
  const text = 'flags:\n  a: { on: true, variations: [true, false], fallthrough: { variation: 0 }, offVariation: 1 }\n'
  expect((await send('POST', '/import', text, yaml)).json).toMatchObject({ format: 'launchdarkly' })
  expect((await send('GET', '/flags/a/evaluate')).json).toMatchObject({ value: true })
})

test('metadata with any values does not block an import', async () => {
  const { send } = await createTestbed()
  const metadata = { owner: null, teams: ['a', 'b'], contact: { mail: 'a@example.org' }, size: 5 }
  const kept = { teams: '["a","b"]', contact: '{"mail":"a@example.org"}', size: 5 }
  const flagd = { flags: { a: { state: 'ENABLED', variants: { on: true }, defaultVariant: 'on', metadata } }, metadata }
  expect((await send('POST', '/import?format=flagd', flagd)).status).toBe(200)
  expect((await send('POST', '/import?format=goff', { b: { ...good, metadata } })).status).toBe(200)
  for (const key of ['a', 'b']) expect((await send('GET', `/flags/${key}`)).json).toMatchObject({ metadata: kept })
})

test('a document with only faulty flags of another namespace deletes nothing', async () => {
  const bed = await createTestbed()
  await bed.send('POST', '/import', { flags: [{ key: 'menu' }] })
  const flags = [{ key: 'sale', namespace: 'shop', rules: 5 }]
  const { json } = await bed.send('POST', '/import?mode=replace&skipInvalid=true', { flags })
  expect(json).toMatchObject({ flags: { deleted: 0 }, skipped: [{}] })
  expect(await keysIn(bed)).toEqual(['menu'])
})
