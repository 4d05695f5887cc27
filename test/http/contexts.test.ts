import { expect, test } from 'vitest'
import { heavy } from '../support/heavy.ts'
import { createNewTestbed, createTestbed, type Testbed } from './testbed.ts'

/* How the routes that evaluate read the values of a context, and what they say about a probable mistake. */

/** Creates a flag that serves `on` if the condition matches, and `off` otherwise. */
async function withRule(condition: object): Promise<Testbed> {
  const bed = await createTestbed()
  const flag = { key: 'f', enabled: true, rules: [{ if: condition, serve: { variation: 'on' } }] }
  const response = await bed.send('POST', '/flags', { ...flag, fallthrough: { variation: 'off' } })
  expect(response.status, response.text).toBe(201)
  return bed
}

async function byGet({ send }: Testbed, query: string): Promise<unknown> {
  return ((await send('GET', `/flags/f/evaluate?${query}`)).json as { value: unknown }).value
}

async function byPost({ send }: Testbed, context: object): Promise<unknown> {
  return ((await send('POST', '/evaluate', { flagKey: 'f', context })).json as { value: unknown }).value
}

/** Returns the details of the first condition in the trace. */
async function detailsOf({ send }: Testbed, context: object): Promise<string | undefined> {
  const { json } = await send('POST', '/evaluate?explain=true', { flagKey: 'f', context })
  const { steps } = json as { steps: { kind: string; details?: string }[] }
  return steps.find(({ kind }) => kind === 'condition')?.details
}

const comparison = (attribute: string, op: string, ...values: unknown[]) => ({ attribute, op, values })

test('epoch milliseconds as text are the instant that the number is', async () => {
  const bed = await withRule(comparison('signedUp', 'before', '2026-01-01T00:00:00Z'))
  expect(await byGet(bed, 'user_id=a&signedUp=1700000000000')).toBe(true)
  expect(await byPost(bed, { signedUp: '1700000000000' })).toBe(true)
  expect(await byPost(bed, { signedUp: 1_700_000_000_000 })).toBe(true)
  expect(await byGet(bed, 'signedUp=1800000000000')).toBe(false)
})

test('premium=true in a query is the boolean that the rule names', async () => {
  const bed = await withRule(comparison('premium', 'eq', true))
  expect(await byGet(bed, 'premium=true')).toBe(true)
  expect(await byGet(bed, 'premium=false')).toBe(false)
  expect(await byPost(bed, { premium: true })).toBe(true)
})

test('age=21 in a query is the number that the rule names', async () => {
  const bed = await withRule(comparison('age', 'in', 21, 22))
  expect(await byGet(bed, 'age=21')).toBe(true)
  expect(await byGet(bed, 'age=23')).toBe(false)
})

test('a negative operator does not open because a query has only texts', async () => {
  const bed = await withRule(comparison('level', 'neq', 3))
  expect(await byGet(bed, 'level=3')).toBe(false)
  expect(await byGet(bed, 'level=4')).toBe(true)
})

test('the audit explains the response that the same values in a POST get', async () => {
  const bed = await withRule({ all: [comparison('premium', 'eq', true), comparison('age', 'notIn', 21)] })
  const audit = async (query: string) =>
    ((await bed.send('GET', `/flags/f/audit?${query}`)).json as { result: { value: unknown } }).result.value
  expect(await audit('premium=true&age=22')).toBe(await byPost(bed, { premium: true, age: 22 }))
  expect(await audit('premium=true&age=21')).toBe(await byPost(bed, { premium: true, age: 21 }))
  expect(await audit('premium=true&age=22')).toBe(true)
  expect(await audit('premium=true&age=21')).toBe(false)
})

test('a list of roles that contains a banned one is banned', async () => {
  const bed = await withRule(comparison('roles', 'notIn', 'banned'))
  expect(await byPost(bed, { roles: ['banned', 'user'] })).toBe(false)
  expect(await byGet(bed, 'roles=banned&roles=user')).toBe(false)
  expect(await byGet(bed, 'roles=editor&roles=user')).toBe(true)
  expect(await byPost(bed, { roles: [] })).toBe(true)
})

test.each([
  ['notContains', 'ann', ['user', 'ann'], ['user', 'bob']],
  ['neq', 'banned', ['user', 'banned'], ['user', 'editor']],
  ['notCidr', '10.0.0.0/8', ['192.168.0.1', '10.0.0.1'], ['192.168.0.1', '::1']],
  ['semverNeq', '2.0.0', ['1.0.0', '2.0.0'], ['1.0.0', '3.0.0']],
])('%s %j does not hold for the list %j, which has it, but for %j', async (op, value, having, others) => {
  const bed = await withRule(comparison('a', op, value))
  expect(await byPost(bed, { a: having })).toBe(false)
  expect(await byPost(bed, { a: others })).toBe(true)
})

test.each([
  ['startsWith', 'adm', ['user', 'admin']],
  ['endsWith', '.de', ['a.com', 'b.de']],
  ['contains', 'dmi', ['user', 'admin']],
  ['matches', '^a.*n$', ['user', 'admin']],
  ['gt', 5, [1, 9]],
  ['before', '2026-01-01', ['2027-01-01', '2025-01-01']],
  ['semverGte', '2.0.0', ['1.0.0', '2.1.0']],
  ['cidr', '10.0.0.0/8', ['::1', '10.0.0.1']],
])('%s %j holds for a list of which one item does, and for no other', async (op, value, list) => {
  const bed = await withRule(comparison('a', op, value))
  expect(await byPost(bed, { a: list })).toBe(true)
  expect(await byPost(bed, { a: list.slice(0, 1) })).toBe(false)
  expect(await byPost(bed, { a: [] })).toBe(false)
})

test('a path goes into objects, not into the length or the items of a list', async () => {
  const bed = await withRule({
    any: [
      comparison('roles.length', 'gte', 1),
      comparison('roles.0', 'eq', 'x'),
      comparison('roles.__proto__', 'exists'),
    ],
  })
  expect(await byPost(bed, { roles: ['x'] })).toBe(false)
  expect(await byPost(bed, { roles: { length: 2 } })).toBe(true)
})

test.each<[string, unknown, string, boolean]>([
  ['semverGte', '2.0.0', '2.1', true],
  ['semverGte', '2.0.0', '3', true],
  ['semverGte', '2.0.0', '1.9', false],
  ['semverNeq', '2.1.0', '2.1', false],
  ['semverEq', '2', '2.0.0', true],
  ['semverEq', '2.0', 'v2', true],
  ['semverEq', '1.2.3', 'V1.2.3', true],
  ['semverRange', '^2.1.0', '2.1', true],
])('%s %s answers the partial version %s with %s', async (op, value, actual, holds) => {
  const bed = await withRule(comparison('version', op, value))
  expect(await byPost(bed, { version: actual })).toBe(holds)
})

test('the trace says that a Windows build is no version', async () => {
  const bed = await withRule(comparison('build', 'semverGte', '10.0.0'))
  expect(await byPost(bed, { build: '10.0.19045.1' })).toBe(false)
  expect(await detailsOf(bed, { build: '10.0.19045.1' })).toBe('"10.0.19045.1" is not a valid semantic version')
})

test.each<[string, unknown, unknown, string | undefined]>([
  ['startsWith', 'a', ['b', 'c'], undefined],
  ['startsWith', 'a', [1, 2], 'the list contains no valid text'],
  ['startsWith', 'a', 7, '7 is not a valid text'],
  ['startsWith', 'a', [], 'the list is empty and counts as a missing attribute'],
  ['notContains', 'a', null, 'the attribute is missing'],
  ['gt', 5, 'many', '"many" is not a valid number'],
  ['before', '2026-01-01', 'soon', '"soon" is not a valid RFC 3339 date-time, nor epoch milliseconds'],
  ['cidr', '10.0.0.0/8', 'localhost', '"localhost" is not a valid IPv4 or IPv6 address'],
  ['eq', true, 'yes', '"yes" is not a valid boolean'],
  ['eq', 'a', 'b', undefined],
])('the step of %s %j with %j says what was wrong with it', async (op, value, actual, details) => {
  const bed = await withRule(comparison('a', op, value))
  expect(await detailsOf(bed, { a: actual })).toBe(details)
})

test('a user_context of tutorials names its subject by id, and its attributes', async () => {
  const bed = await createTestbed()
  await bed.send('POST', '/flags', {
    key: 'f',
    overrides: { targetingKey: { 123: 'on' } },
    enabled: true,
    rules: [{ if: comparison('plan', 'eq', 'pro'), serve: { variation: 'on' } }],
    fallthrough: { variation: 'off' },
  })
  const ask = async (user_context: object) =>
    ((await bed.send('POST', '/evaluate', { flag_key: 'f', user_context })).json as { value: unknown }).value
  expect(await ask({ id: '123', attributes: { plan: 'free' } })).toBe(true)
  expect(await ask({ id: 123 })).toBe(true)
  expect(await ask({ user_id: '123' })).toBe(true)
  expect(await ask({ id: '7', attributes: { plan: 'pro' } })).toBe(true)
  expect(await ask({ id: '7', attributes: { plan: 'free' } })).toBe(false)
  const odd = await bed.send('POST', '/evaluate', { flag_key: 'f', user_context: { id: { value: '123' } } })
  expect(odd.status).toBe(400)
  expect(odd.json).toMatchObject({ errors: [{ path: 'user_context.id' }] })
})

const evaluations: [name: string, ask: (bed: Testbed, query: string) => ReturnType<Testbed['send']>][] = [
  ['GET /flags/:key/evaluate', ({ send }, query) => send('GET', `/flags/f/evaluate?${query}`)],
  ['GET /flags/:key/audit', ({ send }, query) => send('GET', `/flags/f/audit?${query}`)],
  ['GET /features', ({ send }, query) => send('GET', `/features?${query}`)],
  ['POST /evaluate', ({ send }, query) => send('POST', `/evaluate?${query}`, { flagKey: 'f' })],
  [
    'POST /evaluate/batch',
    ({ send }, query) => send('POST', `/evaluate/batch?${query}`, { requests: [{ flagKey: 'f' }] }),
  ],
  ['POST /whatif', ({ send }, query) => send('POST', `/whatif?${query}`, { flag: { key: 'f' }, contexts: [] })],
  ['GET /ruleset', ({ send }, query) => send('GET', `/ruleset?${query}`)],
  ['OFREP', ({ send }, query) => send('POST', `/ofrep/v1/evaluate/flags/f?${query}`, {})],
  ['OFREP in bulk', ({ send }, query) => send('POST', `/ofrep/v1/evaluate/flags?${query}`, {})],
]

test.each(evaluations)(
  '%s uses the default environment if no flag has the requested one, and adds a warning',
  heavy,
  async (_, ask) => {
    const bed = await createNewTestbed()
    await bed.send('POST', '/flags', { key: 'f', enabled: true, environments: { prod: {} } })
    const asked = await ask(bed, 'environment=prd')
    expect(asked.status).toBe(200)
    expect(asked.headers['flags-warning']).toBe('no flag has the environment prd')
    for (const known of ['environment=prod', 'environment=default', ''])
      expect((await ask(bed, known)).headers['flags-warning']).toBeUndefined()
    const odd = await ask(bed, `environment=${encodeURIComponent('a\r\nb: é')}`)
    expect([undefined, 'no flag has the environment of the request']).toContain(odd.headers['flags-warning'])
    const metrics = (await bed.send('GET', '/metrics')).text
    expect(metrics).toContain('flags_unnamed_environment_total{environment="prd"} 1')
  },
)

test.each(
  evaluations.filter(([name]) =>
    ['GET /features', 'GET /ruleset', 'OFREP in bulk', 'POST /evaluate/batch'].includes(name),
  ),
)('%s warns if only other namespaces have flags', async (_, ask) => {
  const bed = await createNewTestbed()
  expect((await ask(bed, 'namespace=shpo')).headers['flags-warning']).toBeUndefined()
  await bed.send('POST', '/flags?namespace=shop', { key: 'f', enabled: true })
  for (const query of ['namespace=shpo', 'namespace=shpo&environment=qa'])
    expect((await ask(bed, query)).headers['flags-warning']).toBe('no flag is in the namespace shpo')
  expect((await ask(bed, '')).headers['flags-warning']).toBe('no flag is in the namespace default')
  expect((await ask(bed, 'namespace=shop')).headers['flags-warning']).toBeUndefined()
})

test.each([
  ['userid=7', 'userid is an attribute, and user_id is missing'],
  ['user=7&plan=pro', 'user is an attribute, and user_id is missing'],
  ['TargetingKey=7', 'TargetingKey is an attribute, and user_id is missing'],
  ['user_id=7&Environment=qa', 'Environment is an attribute, and environment is missing'],
  ['user_id=7&env=qa', 'env is an attribute, and environment is missing'],
  ['user_id=7&name-space=shop', 'name-space is an attribute, and namespace is missing'],
  ['user_id=7&userId=8', undefined],
  ['targetingKey=7&userId=8', undefined],
  ['users=7&country=DE', undefined],
])('an evaluation by GET with ?%s warns: %s', async (query, warning) => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'f', enabled: true, environments: { qa: {} } })
  for (const route of ['evaluate', 'audit']) {
    const { status, headers } = await send('GET', `/flags/f/${route}?${query}`)
    expect([status, headers['flags-warning']]).toEqual([200, warning])
  }
})

test('an evaluation by GET without a user warns if the flag has a percentage', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'f', rolloutPercentage: 50 })
  const warning = async (query: string) => (await send('GET', `/flags/f/evaluate${query}`)).headers['flags-warning']
  expect(await warning('?country=DE')).toBe(
    'the percentage has no effect without user_id, or the attributes in bucketBy',
  )
  expect(await warning('?user_id=7')).toBeUndefined()
})

test('the responses of POST /evaluate name a missing user if the flag has a percentage', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'f', rolloutPercentage: 50 })
  const [alone, known] = [{ flagKey: 'f' }, { flagKey: 'f', context: { targetingKey: '7' } }]
  expect((await send('POST', '/evaluate', alone)).json).toMatchObject({ reason: 'DEFAULT', subjectMissing: true })
  const { json } = await send('POST', '/evaluate/batch', { requests: [alone, known] })
  expect(json).toMatchObject({ results: [{ subjectMissing: true }, { reason: 'SPLIT' }] })
  expect(json).not.toHaveProperty('results[1].subjectMissing')
})

test.each([
  [{ userId: '7' }, 'userId is an attribute, and targetingKey is missing'],
  [{ userId: '7', targetingKey: '7' }, undefined],
  [{ country: 'DE' }, undefined],
])('POST /evaluate with the context %j warns: %s', async (context, warning) => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'f', enabled: true })
  const { status, headers } = await send('POST', '/evaluate', { flagKey: 'f', context })
  expect([status, headers['flags-warning']]).toEqual([200, warning])
})

test('OFREP warns of attributes outside of the context, and of a user with another name', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'f', enabled: true })
  for (const url of ['/ofrep/v1/evaluate/flags/f', '/ofrep/v1/evaluate/flags']) {
    const warningFor = async (body: object) => (await send('POST', url, body)).headers['flags-warning']
    expect(await warningFor({ targetingKey: 'u' })).toBe('the body has attributes, but no context')
    expect(await warningFor({ context: { userId: 'u' } })).toBe('userId is an attribute, and targetingKey is missing')
    expect(await warningFor({ context: { targetingKey: 'u' } })).toBeUndefined()
    expect(await warningFor({})).toBeUndefined()
  }
})

test('names that callers make up cost the metrics no more than 21 series', async () => {
  const bed = await createNewTestbed()
  await bed.send('POST', '/flags', { key: 'f' })
  for (let i = 0; i < 50; i++) await bed.send('GET', `/flags/f/evaluate?environment=e${i}`)
  const series = (await bed.send('GET', '/metrics')).text.match(/^flags_unnamed_environment_total\{.*$/gm)
  expect(series).toHaveLength(21)
  expect(series).toContain('flags_unnamed_environment_total{environment=""} 30')
})

test.each(evaluations)('%s rejects an empty namespace and an empty environment', async (_, ask) => {
  const bed = await createTestbed()
  await bed.send('POST', '/flags', { key: 'f' })
  expect((await ask(bed, 'namespace=')).status).toBe(400)
  expect((await ask(bed, 'environment=')).status).toBe(400)
})

test('a new flag without a fallthrough returns a warning', async () => {
  const { send } = await createTestbed()
  const flag = { key: 's', type: 'string', variations: { a: 'x', b: 'y' } }
  const created = await send('POST', '/flags', flag)
  expect(created.status).toBe(201)
  const warnings = [{ code: 'NOTHING_SERVED', path: 'fallthrough', message: 'nothing is served: add a fallthrough' }]
  expect(created.json).toMatchObject({ warnings })
  expect((await send('GET', '/flags/s')).json).not.toHaveProperty('warnings')
  expect((await send('POST', '/whatif', { flag, contexts: [] })).json).toMatchObject({ warnings })
  // Clients can write a response back. A corrected flag has no warnings.
  const mended = await send('PUT', '/flags/s', { ...(created.json as object), fallthrough: { variation: 'a' } })
  expect(mended.status).toBe(200)
  expect(mended.json).not.toHaveProperty('warnings')
  expect((await send('PATCH', '/flags/s', { fallthrough: null })).json).toMatchObject({ warnings })
})

test('an import and its dry run warn of the same, by the key of the flag', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'stays', environments: { prod: {} } })
  const document = {
    flags: [
      { key: 's', type: 'boolean', variations: { a: 'x' } },
      { key: 't', environments: { prd: {} } },
      { key: 'u', environments: { prod: {} } },
    ],
    segments: [{ key: 'nobody' }],
  }
  for (const query of ['?dryRun=true', '']) {
    const { json } = await send('POST', `/import${query}`, document)
    expect(
      (json as { warnings: { code: string; path: string }[] }).warnings.map(({ code, path }) => [code, path]),
    ).toEqual([
      ['NOTHING_SERVED', 'flags.s.fallthrough'],
      ['VALUE_OF_OTHER_TYPE', 'flags.s.variations.a'],
      ['ENVIRONMENT_NAMED_ALONE', 'flags.t.environments.prd'],
      ['SEGMENT_EMPTY', 'segments.nobody'],
    ])
  }
})

test('a typo has a hint in each namespace and a series, after any number of previews that were evaluated early', async () => {
  const { send } = await createNewTestbed()
  for (const namespace of ['default', 'shop']) await send('POST', `/flags?namespace=${namespace}`, { key: 'f' })
  for (let i = 0; i < 25; i++) {
    await send('GET', `/flags/f/evaluate?environment=preview-${i}`)
    await send('PATCH', `/flags/f?environment=preview-${i}`, { enabled: false })
  }
  for (const namespace of ['default', 'shop'])
    await send('GET', `/flags/f/evaluate?namespace=${namespace}&environment=prodution`)
  expect((await send('GET', '/mesh')).text.match(/no flag[^,]*/g)).toEqual([
    'no flag has the environment prodution',
    'no flag of the namespace shop has the environment prodution',
  ])
  expect((await send('GET', '/metrics')).text).toContain('flags_unnamed_environment_total{environment="prodution"} 2')
})
