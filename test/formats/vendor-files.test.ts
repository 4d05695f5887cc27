import { expect, test } from 'vitest'
import { createTestbed } from '../http/testbed.ts'
import { heavy } from '../support/heavy.ts'

/* Files in the formats of other servers, as people write them. */

const json = { 'content-type': 'application/json' }
const yaml = { 'content-type': 'application/yaml' }

async function importing(query = '') {
  const bed = await createTestbed()
  const send = (body: string | object, headers: Record<string, string> = json) =>
    bed.send('POST', `/import${query}`, typeof body === 'string' ? body : JSON.stringify(body), headers)
  const evaluate = async (key: string, context: object = {}, environment = 'default') =>
    (await bed.send('POST', `/evaluate?environment=${environment}`, { flagKey: key, context })).json as {
      value: unknown
    }
  return { ...bed, importDocument: send, evaluate }
}

const flagdFlag = { state: 'ENABLED', variants: { on: true }, defaultVariant: 'on' }
const feature = (more: object) => ({ name: 'f', enabled: true, strategies: [{ name: 'default' }], ...more })

test('the node imports flagd documents in YAML', async () => {
  const { importDocument, evaluate } = await importing('?format=flagd')
  const document = 'flags:\n  a:\n    state: ENABLED\n    variants: {"on": true}\n    defaultVariant: "on"\n'
  expect(await importDocument(document, yaml)).toMatchObject({ status: 200, json: { flags: { created: 1 } } })
  expect(await evaluate('a')).toMatchObject({ value: true })
})

test('truncated YAML returns an error with its position, and expanding aliases are rejected', async () => {
  const { importDocument } = await importing('?format=flagd')
  const cut = await importDocument('flags:\n  a: {state: ENABLED, variants: {"on": tr', yaml)
  expect(cut).toMatchObject({
    status: 400,
    json: { code: 'MALFORMED', detail: expect.stringMatching(/line \d+, column \d+/) },
  })
  const levels = Array.from({ length: 9 }, (_, i) => `l${i + 1}: &l${i + 1} [${`*l${i},`.repeat(9)}]`)
  const bomb = await importDocument(`l0: &l0 [x,x,x,x,x,x,x,x,x]\n${levels.join('\n')}\nflags: *l9\n`, yaml)
  expect(bomb).toMatchObject({ status: 400, json: { detail: expect.stringContaining('alias') } })
})

test('the import of a flag that can never be on returns a warning', async () => {
  const { importDocument } = await importing('?format=flagd')
  const targeting = { if: [{ '===': [{ var: 'p' }, 'X'] }, 'off', 'off'] }
  const flag = { ...flagdFlag, variants: { on: true, off: false }, targeting }
  expect(await importDocument({ flags: { s: flag } })).toMatchObject({
    status: 200,
    json: { warnings: [{ code: 'VARIATION_NEVER_SERVED', path: 'flags.s.variations.on' }] },
  })
  const ordinary = { ...flag, defaultVariant: 'off', targeting: { if: [{ '===': [{ var: 'p' }, 'X'] }, 'on'] } }
  expect((await importDocument({ flags: { s: ordinary } })).json).not.toHaveProperty('warnings')
})

test('the node imports Kubernetes resources of flagd, and errors have the paths of the file', async () => {
  const { importDocument, evaluate } = await importing()
  const wrapped = (flag: object) => ({ kind: 'FeatureFlag', spec: { flagSpec: { flags: { a: flag } } } })
  expect(await importDocument(wrapped(flagdFlag))).toMatchObject({ status: 200, json: { format: 'flagd' } })
  expect(await evaluate('a')).toMatchObject({ value: true })
  const wrong = await importDocument(wrapped({ ...flagdFlag, state: 'MAYBE' }))
  expect(wrong).toMatchObject({ status: 400, json: { errors: [{ path: 'spec.flagSpec.flags.a.state' }] } })
})

test('an export of Unleash keeps the state of each environment, segments, tags and variants', async () => {
  const { importDocument, evaluate, send } = await importing()
  const document = {
    features: [{ name: 'f' }, { name: 'g', type: 'release' }],
    featureStrategies: [
      { name: 'default', featureName: 'f', parameters: {}, constraints: [] },
      { id: 's1', name: 'default', featureName: 'g', environment: 'production', parameters: {}, constraints: [] },
    ],
    featureEnvironments: [
      { featureName: 'f', environment: 'development', enabled: true },
      { featureName: 'g', environment: 'production', enabled: true, variants: [{ name: 'blue', weight: 1000 }] },
    ],
    segments: [{ id: 7, name: 'pro', constraints: [{ contextName: 'plan', operator: 'IN', values: ['pro'] }] }],
    featureStrategySegments: [{ featureStrategyId: 's1', segmentId: 7 }],
    featureTags: [{ featureName: 'g', tagType: 'simple', tagValue: 'checkout' }],
  }
  expect(await importDocument(document)).toMatchObject({
    status: 200,
    json: { format: 'unleash', flags: { created: 2 } },
  })
  expect(await evaluate('f', {}, 'development')).toMatchObject({ value: true })
  expect(await evaluate('f', {}, 'production')).toMatchObject({ value: false })
  expect(await evaluate('f')).toMatchObject({ value: false })
  expect(await evaluate('g', { plan: 'pro' }, 'production')).toMatchObject({ value: { name: 'blue' } })
  expect(await evaluate('g', { plan: 'free' }, 'production')).toMatchObject({ value: false })
  expect((await send('GET', '/flags/g')).json).toMatchObject({ tags: ['type:release', 'simple:checkout'] })
})

test('the error for a flag above a limit states its size, the limit, and how to import the others', async () => {
  const large = feature({
    name: 'large',
    variants: [{ name: 'v', weight: 1, payload: { type: 'string', value: 'x'.repeat(66_000) } }],
  })
  const document = { version: 1, features: [feature({}), large] }
  const rejected = await (await importing('?format=unleash')).importDocument(document)
  expect(rejected).toMatchObject({
    status: 422,
    json: { errors: [{ path: 'features[1]', message: expect.stringMatching(/is \d+ bytes .* at most 65536/) }] },
  })
  expect(rejected.text).toContain('skipInvalid=true')
  const { importDocument, evaluate, send } = await importing('?skipInvalid=true')
  const taken = await importDocument(document)
  expect(taken).toMatchObject({ status: 200, json: { flags: { created: 1 }, skipped: [{ path: 'features[1]' }] } })
  expect(await evaluate('f')).toMatchObject({ value: true })
  expect((await send('GET', '/flags/large')).status).toBe(404)
})

test('flags that refer to a skipped flag are skipped too', async () => {
  const { importDocument } = await importing('?skipInvalid=true')
  const needs = (key: string, flag: string) => ({ key, prerequisites: [{ flag, variations: ['on'] }] })
  const document = {
    flags: [{ key: 'a', fallthrough: { variation: 'none' } }, needs('b', 'a'), needs('c', 'b'), { key: 'd' }],
  }
  const response = await importDocument(document)
  expect(response).toMatchObject({ status: 200, json: { flags: { created: 1 } } })
  const { skipped } = response.json as { skipped: { path: string }[] }
  expect(skipped.map(({ path }) => path)).toEqual([
    'flags[0].fallthrough.variation',
    'flags[1].prerequisites[0].flag',
    'flags[2].prerequisites[0].flag',
  ])
})

test('the node imports flagd documents with a list of flags, and errors have its positions', async () => {
  const { importDocument, evaluate } = await importing()
  expect(await importDocument({ flags: [{ key: 'a', ...flagdFlag }] })).toMatchObject({ status: 200 })
  expect(await evaluate('a')).toMatchObject({ value: true })
  const wrong = await importDocument({
    flags: [
      { key: 'a', ...flagdFlag },
      { key: 'b', ...flagdFlag, state: 'MAYBE' },
    ],
  })
  expect(wrong).toMatchObject({ status: 400, json: { errors: [{ path: 'flags[1].state' }] } })
})

test('keys without a value in YAML count as missing', async () => {
  const { importDocument } = await importing()
  const flag =
    'state: ENABLED\n    variants: {"on": true}\n    defaultVariant: "on"\n    description:\n    metadata:\n    targeting:\n'
  expect(await importDocument(`metadata:\n$evaluators:\nflags:\n  a:\n    ${flag}`, yaml)).toMatchObject({
    status: 200,
  })
})

test('an Unleash variant with the payload null has no payload', async () => {
  const { importDocument, evaluate } = await importing()
  const document = { version: 1, features: [feature({ variants: [{ name: 'v', weight: 1, payload: null }] })] }
  expect(await importDocument(document)).toMatchObject({ status: 200 })
  expect(await evaluate('f')).toMatchObject({ value: { name: 'v', enabled: true } })
})

test('an import from Unleash accepts numbers as text and text as numbers', async () => {
  const { importDocument, evaluate } = await importing()
  const constraints = [{ contextName: 'age', operator: 'NUM_GTE', value: 18 }]
  const variants = [
    { name: 'five', weight: '500', payload: { type: 'number', value: 5 } },
    { name: 'none', weight: '0' },
  ]
  const alone = feature({ name: 'alone', variants: [{ name: 'v', weight: 333.33 }] })
  const document = { features: [feature({ strategies: [{ name: 'default', constraints }], variants }), alone] }
  expect(await importDocument(document)).toMatchObject({ status: 200 })
  expect(await evaluate('f', { age: '18' })).toMatchObject({
    value: { name: 'five', payload: { type: 'number', value: '5' } },
  })
  expect(await evaluate('f', { age: '17' })).toMatchObject({ value: false })
  expect(await evaluate('alone')).toMatchObject({ value: { name: 'v' } })
})

test('fractional weights are rejected with the path of each', async () => {
  const { importDocument } = await importing('?format=unleash')
  const variants = [
    { name: 'a', weight: 1.5 },
    { name: 'b', weight: 1.5 },
  ]
  const { json: response } = await importDocument({ features: [feature({ variants })] })
  const paths = (response as { errors: { path: string }[] }).errors.map(({ path }) => path)
  expect(paths).toEqual(['features[0].variants[0].weight', 'features[0].variants[1].weight'])
})

test.each(["a~b!*'()", 'with blanks', 'user@team+1'])('a feature can have the name %s', async (name) => {
  const { importDocument, evaluate, send } = await importing()
  expect(await importDocument({ features: [feature({ name })] })).toMatchObject({ status: 200 })
  expect(await evaluate(name)).toMatchObject({ value: true })
  expect((await send('GET', `/flags/${encodeURIComponent(name)}`)).json).toMatchObject({ key: name })
})

test('the node imports files with a byte order mark', async () => {
  const { importDocument } = await importing('?format=flagd')
  expect(await importDocument('\ufeff{"flags":{}}')).toMatchObject({ status: 200 })
})

test('a strategy with thousands of users becomes a segment', async () => {
  const { importDocument, evaluate } = await importing()
  const ids = Array.from({ length: 1_800 }, (_, i) => `00000000-0000-4000-8000-${String(i).padStart(12, '0')}`)
  const strategies = [{ name: 'userWithId', parameters: { userIds: ids.join(',') } }]
  expect(await importDocument({ features: [feature({ strategies })] })).toMatchObject({
    status: 200,
    json: { segments: { created: 1 } },
  })
  expect(await evaluate('f', { targetingKey: ids[1_799] })).toMatchObject({ value: true })
  expect(await evaluate('f', { targetingKey: 'somebody else' })).toMatchObject({ value: false })
})

test('a dry run writes nothing and returns the changes', async () => {
  const { importDocument, send } = await importing('?dryRun=true&mode=replace')
  await send('POST', '/flags', { key: 'kept', enabled: false })
  await send('POST', '/flags', { key: 'gone' })
  const root = (await send('GET', '/health')).json as { root: string }
  const response = await importDocument({ flags: [{ key: 'kept', enabled: true }, { key: 'new' }] })
  expect(response).toMatchObject({ status: 200, json: { dryRun: true, flags: { created: 1, updated: 1, deleted: 1 } } })
  const definition = (fields: object) => expect.objectContaining({ type: 'boolean', ...fields })
  expect((response.json as { changes: unknown }).changes).toEqual([
    { kind: 'flag', namespace: 'default', key: 'gone', change: 'deleted', before: definition({ key: 'gone' }) },
    {
      kind: 'flag',
      namespace: 'default',
      key: 'kept',
      change: 'updated',
      differs: [{ path: 'enabled', before: false, after: true }],
      before: definition({ key: 'kept', enabled: false }),
      after: definition({ key: 'kept', enabled: true }),
    },
    { kind: 'flag', namespace: 'default', key: 'new', change: 'created', after: definition({ key: 'new' }) },
  ])
  expect((await send('GET', '/health')).json).toEqual(root)
})

test('a response to ten thousand errors contains the first hundred and the total', heavy, async () => {
  const { importDocument, send } = await importing()
  const flags = Array.from({ length: 10_000 }, (_, i) => ({ key: `f${i}`, fallthrough: { variation: 'none' } }))
  const response = await importDocument({ flags })
  expect(response).toMatchObject({
    status: 422,
    json: { detail: expect.stringContaining('lists the first 100 of 10000 errors') },
  })
  expect((response.json as { errors: unknown[] }).errors).toHaveLength(100)
  expect((await send('GET', '/flags')).json).toEqual({ flags: [] })
})

test("an enabled feature from Unleash's admin API is not imported as off", async () => {
  const { importDocument } = await importing()
  const features = [{ name: 'f', environments: [{ name: 'production', enabled: true }] }]
  const { status, json } = await importDocument({ version: 2, features })
  expect([status, JSON.stringify(json)]).toEqual([422, expect.stringContaining('import --from')])
})
