import { expect, test } from 'vitest'
import { adminKey, createGuardedTestbed } from '../../http/access-keys.ts'
import { createTestbed } from '../../http/testbed.ts'
import { createMemoryUsage } from '../../support/in-memory/usage.ts'

const configuration = '/v1/flag/configuration'
const collector = '/v1/data/collector'
const half = [
  { variation: 'on', weight: 5_000 },
  { variation: 'off', weight: 5_000 },
]

test('a provider receives all flags, or those that it names, and 304 until they change', async () => {
  const { send } = await createTestbed()
  for (const key of ['a', 'b']) await send('POST', '/flags', { key, enabled: true })
  const all = await send('POST', configuration, { flags: [] })
  const flag = { variations: { on: true, off: false }, defaultRule: { variation: 'on' } }
  expect(all).toMatchObject({ status: 200, json: { flags: { a: flag, b: flag }, evaluationContextEnrichment: {} } })
  expect(all.headers).not.toHaveProperty('last-modified')
  const some = await send('POST', configuration, { flags: ['b', 'missing'] })
  expect(some.json).toMatchObject({ flags: { b: flag } })
  expect(Object.keys((some.json as { flags: object }).flags)).toEqual(['b'])
  for (const [response, flags] of [
    [all, undefined],
    [some, ['missing', 'b']],
  ] as const) {
    const headers = { 'if-none-match': String(response.headers.etag) }
    const again = await send('POST', configuration, { flags }, headers)
    expect([again.status, again.headers.etag]).toEqual([304, response.headers.etag])
  }
  await send('PATCH', '/flags/a', { enabled: false })
  const changed = await send('POST', configuration, {}, { 'if-none-match': String(all.headers.etag) })
  expect(changed).toMatchObject({ status: 200, json: { flags: { a: { defaultRule: { variation: 'off' } } } } })
})

test('a flag without an equivalent is named in the response, and explained in the log', async () => {
  const { send, log } = await createTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true, fallthrough: { rollout: { weights: half } } })
  const response = await send('POST', configuration, {})
  expect(response.json).toMatchObject({ flags: {} })
  expect(response.headers['flags-warning']).toBe('this SDK does not support 1 flags: a')
  expect(log.find(({ msg }) => String(msg).includes('go feature flag'))).toMatchObject({
    flags: { a: 'its percentages use the algorithm "flags", and GO Feature Flag has only "goff"' },
  })
})

test('a node that is not ready sends no definitions', async () => {
  const { send, node } = await createTestbed()
  node.ready = 'loading'
  expect((await send('POST', configuration, {})).status).toBe(503)
})

test('browser keys cannot read definitions', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  await as(adminKey, 'POST', '/flags', { key: 'a', enabled: true })
  const keys = [await makeKey({ role: 'evaluate' }), await makeKey({ role: 'evaluate', browser: true })]
  const statuses = await Promise.all(keys.map(async (key) => (await as(key, 'POST', configuration, {})).status))
  expect(statuses).toEqual([200, 403])
})

test('evaluations count as usage, and invalid events do not reject the others', async () => {
  const usage = createMemoryUsage()
  const { send } = await createTestbed({}, { usage })
  await send('POST', '/flags', { key: 'a', enabled: true })
  const feature = {
    kind: 'feature',
    contextKind: 'user',
    userKey: 'u',
    creationDate: 1_797_889_410,
    key: 'a',
    value: true,
  }
  const events = [
    { ...feature, variation: 'on', default: false },
    { ...feature, variation: 'on' },
    { ...feature, variation: 'SdkDefault', default: true },
    { ...feature, key: 'missing', variation: 'SdkDefault', default: true },
    { kind: 'feature', key: 7 },
    'nonsense',
  ]
  const response = await send('POST', collector, { meta: { provider: 'python' }, events })
  expect(response).toMatchObject({ status: 200, json: { ingestedContentCount: 6 } })
  const counted = usage.evaluations
    .pending({ monotonicMs: performance.now(), wallMs: Date.now() })
    .filter(({ cell }) => cell.reason !== 'CLIENT')
    .map(({ cell, count }) => `${cell.flag} ${cell.variation} ${count}`)
  expect(counted.sort()).toEqual(['a  1', 'a on 2'])
})

test('evaluations and tracked events reach the experiment of a flag', async () => {
  const { send, catalog } = await createTestbed()
  const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }
  const fallthrough = { rollout: { algorithm: 'goff', weights: half } }
  await send('POST', '/flags', { key: 'a', enabled: true, fallthrough, experiment })
  const evaluations = Array.from({ length: 40 }, (_, number) => {
    const userKey = `user-${number}`
    const flag = catalog.ruleset.find('default', 'default', 'a')
    const { variation } = flag?.evaluate({ targetingKey: userKey }, Date.now()) ?? {}
    return { kind: 'feature', key: 'a', default: false, userKey, variation }
  })
  const unknown = { ...evaluations[0], userKey: 'undefined-targetingKey' }
  const purchase = { kind: 'tracking', key: 'purchase', userKey: 'user-1', trackingEventDetails: { value: 19.9 } }
  await send('POST', collector, { events: [...evaluations, unknown, purchase] })
  const { json } = await send('GET', '/flags/a/experiment')
  const report = json as { subjects: number; events: { variations: { outcomes: number }[] }[] }
  expect(report.subjects).toBe(40)
  expect(report.events[0]?.variations.reduce((sum, { outcomes }) => sum + outcomes, 0)).toBe(1)
})
