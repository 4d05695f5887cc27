import { expect, test } from 'vitest'
import { createGuardedTestbed } from '../../http/access-keys.ts'
import { createTestbed } from '../../http/testbed.ts'
import { heavy } from '../../support/heavy.ts'

const ann = { kind: 'multi', user: { key: 'ann', plan: 'pro' }, organization: { key: 'acme' } }
const inUrl = (context: object) => Buffer.from(JSON.stringify(context)).toString('base64url')
const forPro = [{ id: 'pro', if: { attribute: 'plan', op: 'eq', values: ['pro'] }, serve: { variation: 'on' } }]
const pro = { key: 'pro', enabled: true, rules: forPro, fallthrough: { variation: 'off' } }

test.each([
  ['a browser', 'GET', `/ld/sdk/evalx/any/contexts/${inUrl(ann)}`],
  ['a browser with REPORT', 'REPORT', '/ld/sdk/evalx/any/context'],
  ['an older browser SDK', 'GET', `/ld/sdk/evalx/any/users/${inUrl({ key: 'ann', custom: { plan: 'pro' } })}`],
  ['an app', 'GET', `/ld/msdk/evalx/contexts/${inUrl(ann)}`],
  ['an app with REPORT', 'REPORT', '/ld/msdk/evalx/context'],
])('%s receives all flags for its context', async (_client, method, url) => {
  const { app, send } = await createTestbed()
  await send('POST', '/flags', pro)
  await send('POST', '/flags', { key: 'unset' })
  const response = await app.inject({ method: method as 'GET', url, ...(method === 'REPORT' && { body: ann }) })
  expect(response.json()).toMatchObject({ pro: { value: true, variation: 0, version: 1 } })
  expect(response.headers['content-type']).toContain('application/json')
})

test('a context in a URL is compared by all digits of a number, and a key of null is missing', async () => {
  const { send } = await createTestbed()
  const fallthrough = { variation: 'off' }
  const rule = (attribute: string, value: string) => ({
    if: { attribute, op: 'eq', values: [value] },
    serve: { variation: 'on' },
  })
  await send('POST', '/flags', { key: 'a', enabled: true, rules: [rule('account', '9007199254740993')], fallthrough })
  await send('POST', '/flags', { key: 'b', enabled: true, rules: [rule('targetingKey', 'null')], fallthrough })
  const context = Buffer.from('{"key": null, "custom": {"account": 9007199254740993}}').toString('base64url')
  expect((await send('GET', `/ld/sdk/evalx/any/users/${context}`)).json).toMatchObject({
    a: { value: true },
    b: { value: false },
  })
})

test('reasons are in the terms of LaunchDarkly', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', pro)
  await send('POST', '/flags', { key: 'off' })
  const reasonsFor = async (context: object) => {
    const { json } = await send('GET', `/ld/sdk/evalx/any/contexts/${inUrl(context)}?withReasons=true`)
    return Object.values(json as Record<string, { reason: object }>).map(({ reason }) => reason)
  }
  expect(await reasonsFor(ann)).toEqual([{ kind: 'OFF' }, { kind: 'RULE_MATCH', ruleIndex: 0, ruleId: 'pro' }])
  expect(await reasonsFor({ kind: 'user', key: 'bob' })).toEqual([{ kind: 'OFF' }, { kind: 'FALLTHROUGH' }])
})

test('flags for servers stay secret, even for a server key', async () => {
  const { send, as, makeKey } = await createGuardedTestbed()
  const key = await makeKey({ role: 'admin' })
  await as(key, 'POST', '/flags', { key: 'secret', enabled: true, availableTo: ['server'] })
  await as(key, 'POST', '/flags', { key: 'shown', enabled: true })
  const { json } = await send('GET', `/ld/msdk/evalx/contexts/${inUrl(ann)}`, undefined, { authorization: key })
  expect(Object.keys(json as object)).toEqual(['shown'])
})

test('a browser sends the id of its key in the path, and ids of other keys are rejected', async () => {
  const { send, makeKey, catalog } = await createGuardedTestbed()
  await makeKey({ name: 'page', role: 'evaluate', browser: true })
  await makeKey({ name: 'server', role: 'admin' })
  const idOf = (name: string) => catalog.keys.list().find((key) => key.name === name)?.id ?? ''
  const statusFor = async (id: string) => (await send('GET', `/ld/sdk/evalx/${id}/contexts/${inUrl(ann)}`)).status
  expect(await statusFor(idOf('page'))).toBe(200)
  expect((await send('POST', `/ld/events/bulk/${idOf('page')}`, [])).status).toBe(202)
  expect((await send('GET', `/ld/sdk/goals/${idOf('page')}`)).json).toEqual([])
  expect(await statusFor('admin')).toBe(401)
  // Another node may have created a browser key with this id a moment ago.
  expect(await statusFor(idOf('server'))).toBe(503)
  expect((await send('GET', `/ld/all`)).status).toBe(401)
})

test('a page of another origin may send the headers and methods of the SDK', async () => {
  const { app } = await createTestbed()
  const preflight = await app.inject({
    method: 'OPTIONS',
    url: '/ld/sdk/evalx/any/context',
    headers: {
      origin: 'https://shop.example',
      'access-control-request-method': 'REPORT',
      'access-control-request-headers': 'content-type,x-launchdarkly-user-agent',
    },
  })
  expect(preflight.statusCode).toBe(204)
  expect(preflight.headers).toMatchObject({
    'access-control-allow-origin': '*',
    'access-control-allow-methods': expect.stringContaining('REPORT'),
    'access-control-allow-headers': expect.stringContaining('x-launchdarkly-user-agent'),
  })
})

test.each(['eval/any', 'meval'])(
  'the stream %s sends all flags, and again after a change that matters',
  async (path) => {
    const { app, send } = await createTestbed()
    await send('POST', '/flags', pro)
    const response = await app.inject({ url: `/ld/${path}/${inUrl(ann)}`, payloadAsStream: true })
    const events = eventsIn(response.stream())
    expect(await events.next()).toMatchObject({ value: ['put', { pro: { value: true } }] })
    await send('PATCH', '/flags/pro', { description: 'Nothing else changes' })
    await send('PATCH', '/flags/pro', { enabled: false })
    expect(await events.next()).toMatchObject({ value: ['put', { pro: { value: false } }] })
  },
)

test('the newer protocol sends all flags, and then that nothing is new', async () => {
  const { app, send } = await createTestbed()
  await send('POST', '/flags', pro)
  const poll = async (basis = '') => {
    const { json } = await send('GET', `/ld/sdk/poll/eval/${inUrl(ann)}?basis=${basis}`)
    return (json as { events: { event: string; data: Record<string, unknown> }[] }).events
  }
  const [intent, flag, end] = await poll()
  expect(intent?.data).toMatchObject({ payloads: [{ intentCode: 'xfer-full' }] })
  expect(flag).toMatchObject({ event: 'put-object', data: { kind: 'flag-eval', key: 'pro', object: { value: true } } })
  const state = String(end?.data.state)
  expect(await poll(state)).toMatchObject([{ data: { payloads: [{ intentCode: 'none' }] } }])

  const stream = await app.inject({ method: 'POST', url: '/ld/sdk/stream/eval', body: ann, payloadAsStream: true })
  const events = eventsIn(stream.stream())
  for (const name of ['server-intent', 'put-object', 'payload-transferred'])
    expect(await events.next()).toMatchObject({ value: [name, {}] })
  await send('PATCH', '/flags/pro', { enabled: false })
  await events.next()
  expect(await events.next()).toMatchObject({ value: ['put-object', { key: 'pro', object: { value: false } }] })
})

test.each(['ping/any', 'mping'])('the stream %s announces changes', async (path) => {
  const { app, send } = await createTestbed()
  const events = eventsIn((await app.inject({ url: `/ld/${path}`, payloadAsStream: true })).stream())
  expect(await events.next()).toMatchObject({ value: ['ping', {}] })
  await send('POST', '/flags', pro)
  expect(await events.next()).toMatchObject({ value: ['ping', {}] })
})

test('a client does not receive more than the maximum size of a response', heavy, async () => {
  const { send } = await createTestbed()
  const variations = { on: 'x'.repeat(60_000), off: '' }
  const flag = { type: 'string', enabled: true, variations, fallthrough: { variation: 'on' } }
  const flags = Array.from({ length: 300 }, (_, i) => ({ key: `f${i}`, ...flag }))
  expect((await send('POST', '/import', { flags })).status).toBe(200)
  for (const url of [`/ld/sdk/evalx/any/contexts/${inUrl(ann)}`, '/api/frontend'])
    expect(await send('GET', url)).toMatchObject({ status: 400, json: { code: 'LIMIT_EXCEEDED' } })
})

test('a context that cannot be read is rejected', async () => {
  const { send } = await createTestbed()
  for (const text of ['x', inUrl([]), 'bnVsbA'])
    for (const path of ['sdk/evalx/any/contexts', 'eval/any'])
      expect(await send('GET', `/ld/${path}/${text}`)).toMatchObject({ status: 400, json: { code: 'MALFORMED' } })
})

/** Returns the name and data of each event. */
async function* eventsIn(stream: AsyncIterable<Buffer>): AsyncGenerator<[string, unknown]> {
  let text = ''
  for await (const part of stream) {
    text += part
    for (let end = text.indexOf('\n\n'); end >= 0; end = text.indexOf('\n\n')) {
      const [, name, data] = /^event: (.*)\nid: .*\ndata: (.*)$/.exec(text.slice(0, end)) ?? []
      text = text.slice(end + 2)
      if (name !== undefined && data !== undefined) yield [name, JSON.parse(data)]
    }
  }
}
