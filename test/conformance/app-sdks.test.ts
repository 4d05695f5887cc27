// @module-tag heavy

import { expect, test } from 'vitest'
import { createGuardedTestbed } from '../http/access-keys.ts'
import { createNewTestbed, createTestbed } from '../http/testbed.ts'
import * as launchdarkly from './contracts/launchdarkly.ts'
import * as unleash from './contracts/unleash.ts'

/* The SDKs for apps and for PHP, which no registry of the tests has. Their contracts stand in for them. */

const context = { kind: 'user', key: 'ann', country: 'DE' }
const inUrl = Buffer.from(JSON.stringify(context)).toString('base64url')
const rule = (id: string, country: string) => ({
  id,
  if: { attribute: 'country', op: 'eq', values: [country] },
  serve: { variation: 'on' },
})
const menu = {
  key: 'menu',
  enabled: true,
  rules: [rule('fr', 'FR'), rule('de', 'DE')],
  fallthrough: { variation: 'off' },
}

test.each(Object.entries(launchdarkly.appSdks))(
  "each request of LaunchDarkly's SDK for %s receives the flags",
  async (_name, { keyPrefix, flags, events }) => {
    const { app, as, makeKey } = await createGuardedTestbed({}, {})
    await as(await makeKey({ role: 'write' }), 'POST', '/flags', menu)
    const authorization = keyPrefix + (await makeKey({ role: 'evaluate', browser: true }))
    const url = `${await app.listen({ host: '127.0.0.1', port: 0 })}/ld`
    for (const [method, path, headers] of flags) {
      // Unlike a text, bytes have no default media type.
      const body = method === 'GET' ? undefined : Buffer.from(JSON.stringify(context))
      const init = { method, headers: { ...headers, authorization }, body }
      const response = await fetch(`${url}${path.replace('CONTEXT', inUrl)}?withReasons=true`, init)
      expect([method, path, response.status]).toEqual([method, path, 200])
      let received = ''
      for await (const chunk of response.body ?? []) {
        received += Buffer.from(chunk)
        if (received.includes('"reason"')) break
      }
      expect(received).toContain('"value":true')
    }
    for (const path of events) {
      const headers = { authorization, 'content-type': 'application/json' }
      expect((await fetch(url + path, { method: 'POST', headers, body: '[]' })).status).toBe(202)
    }
  },
)

test('each kind of reason has the fields that the SDK for Flutter requires', async () => {
  const { send } = await createTestbed()
  const required = ['on', 'off', 'menu'].map((flag) => ({ flag, variations: ['on'] }))
  const flags = [
    menu,
    { key: 'off' },
    { key: 'on', enabled: true },
    { key: 'target', enabled: true, overrides: { targetingKey: { ann: 'off' } } },
    { key: 'dependent', enabled: true, prerequisites: required },
  ]
  expect(await send('POST', '/import', { flags })).toMatchObject({ status: 200 })
  const { json } = await send('GET', `/ld/msdk/evalx/contexts/${inUrl}?withReasons=true`)
  expect(json).toMatchObject({
    menu: { reason: { kind: 'RULE_MATCH', ruleIndex: 1, ruleId: 'de' } },
    dependent: { reason: { kind: 'PREREQUISITE_FAILED', prerequisiteKey: 'off' } },
  })
  const types = Object.values(json as Record<string, { reason: { kind: string } }>).map(
    ({ reason: { kind, ...fields } }) => [
      kind,
      Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, typeof value])),
    ],
  )
  expect(Object.fromEntries(types)).toEqual(launchdarkly.reasonFields)
})

test("flags and segments have the fields that LaunchDarkly's SDK for PHP reads", async () => {
  const { send } = await createTestbed()
  await send('POST', '/segments', { key: 'staff', included: ['ann'] })
  await send('POST', '/flags', { ...menu, rules: [{ if: { segment: 'staff' }, serve: { variation: 'on' } }] })
  const flag = (await send('GET', '/ld/sdk/flags/menu')).json as { rules: [{ clauses: [{ values: [string] }] }] }
  const [clause] = flag.rules[0].clauses
  const segment = (await send('GET', `/ld/sdk/segments/${clause.values[0]}`)).json as object
  for (const [name, object] of Object.entries({ flag, clause, segment }))
    expect(Object.keys(object)).toEqual(expect.arrayContaining(launchdarkly.phpFields[name as 'flag']))
})

test('single evaluations count as usage only if the SDK sends no summary', async () => {
  const { send } = await createNewTestbed()
  await send('POST', '/flags', menu)
  const feature = { kind: 'feature', key: 'menu', variation: 0, value: true, context }
  const summary = { kind: 'summary', features: { menu: { counters: [{ variation: 0, count: 1 }] } } }
  const php = { [launchdarkly.unsummarizedHeader]: 'true', 'user-agent': 'PHPClient/6.8.2' }
  const usage = async () => (await send('GET', '/flags/menu/usage')).json
  await send('POST', '/ld/bulk', [feature, feature, { kind: 'feature', key: 'missing', context }], php)
  expect(await usage()).toMatchObject({ evaluations: 2 })
  expect(JSON.stringify(await usage())).toContain('PHPClient')
  await send('POST', '/ld/bulk', [feature])
  await send('POST', '/ld/bulk', [feature, summary], php)
  expect(await usage()).toMatchObject({ evaluations: 3 })
})

test("features of every type have the form that Unleash's SDKs for apps and PHP require", async () => {
  const { send } = await createTestbed()
  const values = { text: 'blue', number: 1.5, object: { a: 1 } }
  const typed = Object.entries(values).map(([key, value]) => ({
    key,
    enabled: true,
    variations: { only: value },
    fallthrough: { variation: 'only' },
  }))
  expect(await send('POST', '/import', { flags: [menu, { key: 'off' }, ...typed] })).toMatchObject({ status: 200 })
  const { toggles } = (await send('GET', '/api/frontend/all?properties[country]=DE')).json as { toggles: unknown[] }
  expect(unleash.toggleSchema.array().parse(toggles)).toHaveLength(5)
  unleash.toggleSchema.parse((await send('GET', '/api/frontend/features/object?userId=ann')).json)
})

test.each(unleash.phpCounts)("the counts %j of Unleash's SDK for PHP are usage", async (counts) => {
  const { send } = await createNewTestbed()
  await send('POST', '/flags', { key: 'f', enabled: true, variations: { 0: 'a' }, fallthrough: { variation: '0' } })
  expect((await send('POST', '/api/client/metrics', { bucket: { toggles: { f: counts } } })).status).toBe(202)
  expect((await send('GET', '/flags/f/usage')).json).toMatchObject({ evaluations: 1 })
})

test('a percentage for an app without users has a warning and a hint, whose advice splits by session', async () => {
  const { send } = await createNewTestbed()
  const hints = async () => ((await send('GET', '/mesh')).json as { hints: string[] }).hints
  await send('POST', '/flags', { key: 'menu', enabled: true })
  await send('GET', '/api/frontend?sessionId=1')
  expect(await hints()).toEqual([])
  const message = expect.stringContaining('--by targetingKey,sessionId')
  const written = await send('POST', '/flags/menu/rollout', { percentage: 90 })
  expect(written.json).toMatchObject({ warnings: [{ code: 'SUBJECT_MISSING', path: 'fallthrough', message }] })
  expect(await hints()).toEqual([expect.stringMatching(/"menu".*--by targetingKey,sessionId/)])

  await send('POST', '/flags/menu/rollout', { percentage: 90, bucketBy: ['targetingKey', 'sessionId'] })
  expect(await hints()).toEqual([])
  let served = 0
  for (let i = 0; i < 100; i++) if ((await send('GET', `/api/frontend?sessionId=${i}`)).text.includes('menu')) served++
  expect(served).toBeGreaterThan(80)
})

test('a percentage has no hint while most requests of apps have a user', async () => {
  const { send } = await createNewTestbed()
  await send('POST', '/flags', { key: 'menu', enabled: true, rolloutPercentage: 90 })
  await send('GET', `/ld/msdk/evalx/contexts/${Buffer.from('{"kind":"device","key":"d"}').toString('base64url')}`)
  expect((await send('GET', '/mesh')).json).toMatchObject({ hints: [expect.stringContaining('--by')] })
  await send('GET', `/ld/msdk/evalx/contexts/${inUrl}`)
  expect((await send('GET', '/mesh')).json).toMatchObject({ hints: [] })
})
