import { randomBytes } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import type { EventSink } from '../../../src/http/ports.ts'
import { createGuardedTestbed } from '../../http/access-keys.ts'
import { createNewTestbed, createTestbed } from '../../http/testbed.ts'
import { heavy } from '../../support/heavy.ts'
import { createMemoryUsage } from '../../support/in-memory/usage.ts'

const latest = '/ld/sdk/latest-all'

test('polling returns all flags with the segments that they need, and 304 without a change', async () => {
  const { send } = await createTestbed()
  await send('POST', '/segments', { key: 'beta', included: ['ann', 'bob'], excluded: ['bob'] })
  await send('POST', '/segments', { key: 'unused', included: ['ann'] })
  await send('POST', '/flags', {
    key: 'a',
    enabled: true,
    rules: [{ if: { segment: 'beta' }, serve: { variation: 'on' } }],
  })
  const response = await send('GET', latest)
  expect(response.json).toMatchObject({
    flags: { a: { key: 'a', on: true, variations: [true, false], rules: [{ variation: 0 }] } },
    segments: { beta: { key: 'beta', included: ['ann'], excluded: ['bob'] } },
  })
  expect(Object.keys((response.json as { segments: object }).segments)).toEqual(['beta'])
  const { etag } = response.headers as { etag: string }
  expect((await send('GET', latest, undefined, { 'if-none-match': etag })).status).toBe(304)
  await send('PATCH', '/flags/a', { enabled: false })
  expect((await send('GET', latest, undefined, { 'if-none-match': etag })).status).toBe(200)
})

test('a namespace without flags has empty documents', async () => {
  const { send } = await createTestbed()
  expect((await send('GET', latest)).json).toEqual({ flags: {}, segments: {} })
})

test('the version of a flag increases with each change and fits 31 bits', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a' })
  const versionOf = async () => ((await send('GET', '/ld/sdk/flags/a')).json as { version: number }).version
  const before = await versionOf()
  await send('PATCH', '/flags/a', { enabled: true })
  const after = await versionOf()
  expect(before).toBeLessThan(after)
  expect(after).toBeLessThan(2 ** 31)
})

test('a flag without an equivalent is approximated, and named with its children in a header and the log', async () => {
  const { send, log } = await createTestbed()
  await send('POST', '/flags', { key: 'shared', rolloutPercentage: 25 })
  await send('POST', '/flags', { key: 'child', enabled: true, prerequisites: [{ flag: 'shared', variations: ['on'] }] })
  await send('POST', '/flags', {
    key: 'grandchild',
    enabled: true,
    prerequisites: [{ flag: 'child', variations: ['on'] }],
  })
  await send('POST', '/flags', { key: 'complete', rolloutPercentage: 100 })
  const response = await send('GET', latest)
  expect(Object.keys((response.json as { flags: object }).flags)).toEqual(['child', 'complete', 'grandchild', 'shared'])
  expect(response.json).toHaveProperty('flags.shared.fallthrough', { variation: 1 })
  expect(response.headers['flags-warning']).toBe('this SDK does not support 3 flags: child, grandchild, shared')
  const flags = { shared: expect.stringContaining('algorithm'), child: expect.stringContaining('"shared"') }
  expect(log).toContainEqual(expect.objectContaining({ flags: expect.objectContaining(flags) }))
})

test('the SDK for PHP fetches all flags', async () => {
  const { send } = await createTestbed()
  expect((await send('GET', '/ld/sdk/flags')).json).toEqual({})
  await send('POST', '/import', { flags: [{ key: 'a' }, { key: 'b/c' }] })
  const { json } = await send('GET', '/ld/sdk/flags')
  expect(json).toEqual({ a: expect.objectContaining({ key: 'a' }), 'b/c': expect.objectContaining({ key: 'b/c' }) })
})

test('PHP page views do not count as connected clients', async () => {
  const { send } = await createNewTestbed()
  await send('POST', '/flags', { key: 'a' })
  for (const path of ['flags', 'flags/a', 'latest-all'])
    await send('GET', `/ld/sdk/${path}`, undefined, { 'x-launchdarkly-instance-id': path })
  expect((await send('GET', '/flags/a/reach')).json).toMatchObject({ clients: { total: 1 } })
})

test.each(['flags', 'segments'])('the SDK for PHP fetches single %s', async (kind) => {
  const { send } = await createTestbed()
  await send('POST', '/segments', { key: 'a/b', included: ['ann'] })
  await send('POST', '/flags', {
    key: 'a/b',
    enabled: true,
    rules: [{ if: { segment: 'a/b' }, serve: { variation: 'on' } }],
  })
  expect((await send('GET', `/ld/sdk/${kind}/a/b`)).json).toMatchObject({ key: 'a/b', version: expect.any(Number) })
  expect((await send('GET', `/ld/sdk/${kind}/c`)).status).toBe(404)
})

test('a node that is not ready returns 503, because SDKs stop after other errors', async () => {
  const { send, node } = await createTestbed()
  node.ready = 'still loading'
  expect((await send('GET', latest)).status).toBe(503)
})

test('an unknown key gets 503 while it may still replicate, and 401 if it cannot be valid', async () => {
  const { send, makeKey } = await createGuardedTestbed()
  const statusOf = async (authorization: string) => (await send('GET', latest, undefined, { authorization })).status
  const key = await makeKey({ role: 'evaluate' })
  expect(await statusOf(key)).toBe(200)
  expect(await statusOf(`api_key ${key}`)).toBe(200)
  expect(await statusOf(`${key.slice(0, -4)}abcd`)).toBe(503)
  expect(await statusOf('sdk-12345678')).toBe(401)
  expect((await send('GET', latest)).status).toBe(401)
})

test.each([
  ['plain', (body: string) => [body, {}]],
  ['compressed', (body: string) => [gzipSync(body), { 'content-encoding': 'gzip' }]],
] as const)('%s summary events count as usage', async (_form, encode) => {
  const usage = createMemoryUsage()
  const { send } = await createTestbed({}, { usage })
  await send('POST', '/flags', { key: 'a', enabled: true })
  const counters = [
    { variation: 1, value: false, count: 3, version: 1 },
    { variation: 0, value: true, count: 2, version: 1 },
    { value: null, count: -1 },
    { variation: 'length', value: true, count: 1 },
  ]
  const events = [
    { kind: 'index', context: { kind: 'user', key: 'ann' } },
    { kind: 'summary', startDate: 1, endDate: 2, features: { a: { default: false, counters }, b: { counters: null } } },
  ]
  const [body, headers] = encode(JSON.stringify(events))
  expect((await send('POST', '/ld/bulk', body, headers)).status).toBe(202)
  const counted = usage.evaluations
    .pending({ monotonicMs: performance.now(), wallMs: Date.now() })
    .filter(({ cell }) => cell.reason !== 'CLIENT')
    .map(({ cell, count }) => `${cell.flag} ${cell.variation} ${count}`)
  expect(counted.sort()).toEqual(['a off 3', 'a on 2'])
})

test('custom events count as outcomes, without amounts that are no numbers, and malformed ones are ignored', async () => {
  const tracked: unknown[] = []
  const events: EventSink = {
    withinRequest: (_headers, work) => work(),
    evaluated: () => undefined,
    tracked: ({ event, value, subject }) => tracked.push([event, value, subject]),
  }
  const { send } = await createTestbed({}, { events })
  const custom = (key: string, more: string) =>
    `{"kind": "custom", "key": "${key}", "context": {"kind": "user", "key": "ann"}${more}}`
  const sent = [
    custom('paid', ', "metricValue": 19.9'),
    custom('opened', ', "metricValue": null'),
    custom('infinite', ', "metricValue": 1e300'),
    custom('long', ', "metricValue": 9007199254740993'),
    custom('text', ', "metricValue": "19.9"'),
    custom('x'.repeat(257), ''),
  ]
  expect((await send('POST', '/ld/bulk', `[${sent.join()}]`)).status).toBe(202)
  expect(tracked).toEqual([
    ['paid', 19.9, 'ann'],
    ...['opened', 'infinite', 'long', 'text'].map((event) => [event, undefined, 'ann']),
  ])
})

test('compressed events that are too large or damaged are rejected', heavy, async () => {
  const { app } = await createTestbed()
  const base = await app.listen({ host: '127.0.0.1', port: 0 })
  const headers = { 'content-type': 'application/json', 'content-encoding': 'gzip' }
  const statusOf = async (body: Buffer) =>
    (await fetch(`${base}/ld/bulk`, { method: 'POST', headers, body: new Uint8Array(body) })).status
  for (const events of [Buffer.alloc(17 * 1024 * 1024, 32), randomBytes(17 * 1024 * 1024)])
    expect(await statusOf(gzipSync(events, { level: 0 }))).toBe(413)
  expect(await statusOf(Buffer.from('not gzip'))).toBe(400)
})

test.each([
  ['events', 'POST', '/ld/bulk', { 'content-encoding': 'gzip' }, gzipSync('[]')],
  ['a context', 'REPORT', '/ld/msdk/evalx/context', {}, Buffer.from('{"kind":"user","key":"ann"}')],
])('a node counts %s in pieces only until it has answered', async (_, method, url, headers, body) => {
  const { app, send } = await createTestbed()
  const base = await app.listen({ host: '127.0.0.1', port: 0 })
  const pieces = new ReadableStream({
    start(controller) {
      for (const piece of [body.subarray(0, 5), body.subarray(5)]) controller.enqueue(piece)
      controller.close()
    },
  })
  const type = { 'content-type': 'application/json' }
  const response = await fetch(base + url, { method, body: pieces, headers: { ...type, ...headers }, duplex: 'half' })
  expect(response.ok).toBe(true)
  await expect
    .poll(async () => (await send('GET', '/metrics')).text)
    .toContain('flags_http_budget_used{budget="bodies"} 0\n')
})

const weights = [
  { variation: 'on', weight: 5000 },
  { variation: 'off', weight: 5000 },
]
const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }

test('SDKs send an event for each evaluation by a rollout that is compared, and for no other', async () => {
  const { send } = await createTestbed()
  const rollout = { algorithm: 'launchdarkly', weights }
  const rules = [
    { if: { attribute: 'plan', op: 'eq', values: ['pro'] }, serve: { rollout } },
    { if: { attribute: 'plan', op: 'eq', values: ['free'] }, serve: { variation: 'on' } },
  ]
  const guarded = { rollout: { ...rollout, guards: [{ event: 'error', against: 'off', ['then' as string]: 'off' }] } }
  const bandit = { rollout: { ...rollout, bandit: { event: 'purchase' } } }
  for (const [key, more] of Object.entries({
    experiment: { experiment, fallthrough: { rollout } },
    guard: { fallthrough: guarded },
    bandit: { fallthrough: bandit },
    none: { fallthrough: { rollout } },
  }))
    expect(await send('POST', '/flags', { key, enabled: true, rules, ...more })).toMatchObject({ status: 201 })
  const { flags } = (await send('GET', '/ld/sdk/latest-all')).json as {
    flags: Record<string, { trackEventsFallthrough: boolean; rules: { trackEvents: boolean }[] }>
  }
  const tracked = Object.entries(flags).map(([key, flag]) => [
    key,
    [...flag.rules.map(({ trackEvents }) => trackEvents), flag.trackEventsFallthrough],
  ])
  expect(Object.fromEntries(tracked)).toEqual({
    experiment: [true, false, true],
    guard: [false, false, true],
    bandit: [false, false, true],
    none: [false, false, false],
  })
})

const pro = { kind: 'user', key: 'ann', plan: 'pro' }
const company = { kind: 'organization', key: 'acme' }

test.each<[string, object, object | undefined]>([
  ['the whole context', { context: pro }, undefined],
  ['a user, as before contexts', { user: { key: 'ann', custom: { plan: 'pro' } } }, undefined],
  ['the key of a user', { userKey: 'ann' }, pro],
  ['the keys of a context', { contextKeys: { user: 'ann' } }, pro],
  [
    'several keys',
    { contextKeys: { organization: 'acme', user: 'ann' } },
    { kind: 'multi', user: pro, organization: company },
  ],
  ['hidden attributes', { context: { kind: 'user', key: 'ann', _meta: { redactedAttributes: ['plan'] } } }, pro],
])('events with %s enroll the user and count as outcomes, once for each batch', heavy, async (_, sent, indexed) => {
  const usage = createMemoryUsage()
  const { send, app, catalog } = await createTestbed({}, { usage })
  const rollout = { algorithm: 'launchdarkly', weights }
  const rules = [{ if: { attribute: 'plan', op: 'eq', values: ['pro'] }, serve: { rollout } }]
  await send('POST', '/flags', { key: 'a', enabled: true, rules, fallthrough: { variation: 'off' }, experiment })
  const flag = catalog.ruleset.find('default', 'default', 'a')
  const served = flag?.evaluate({ targetingKey: 'ann', plan: 'pro' }, 0).variation
  const payload = [
    ...(indexed ? [{ kind: 'index', context: indexed }] : []),
    { kind: 'feature', key: 'a', variation: served === 'on' ? 0 : 1, ...sent },
    { kind: 'custom', key: 'purchase', ...sent },
    { kind: 'summary', features: { a: { counters: [{ variation: 0, count: 5 }] } } },
  ]
  const headers = { 'x-launchdarkly-payload-id': 'd4f9b1c2' }
  for (let i = 0; i < 2; i++) await app.inject({ method: 'POST', url: '/ld/bulk', headers, payload })
  const { json } = await send('GET', '/flags/a/experiment')
  const variations = expect.arrayContaining([expect.objectContaining({ subjects: 1, outcomes: 1 })])
  expect(json).toMatchObject({ subjects: 1, events: [{ variations }] })
  const counted = usage.evaluations.pending({ monotonicMs: performance.now(), wallMs: Date.now() })
  expect(counted.filter(({ cell }) => cell.variation === 'on').map(({ count }) => count)).toEqual([5])
})
