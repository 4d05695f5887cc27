import { expect, test } from 'vitest'
import { adminKey, createGuardedTestbed } from '../../http/access-keys.ts'
import { createTestbed } from '../../http/testbed.ts'
import { flagds } from './model/flagd-twin.ts'

const url = '/export?format=flagd'
const half = ['on', 'off'].map((variation) => ({ variation, weight: 5_000 }))

test('flagd receives the flags of one environment, and 304 until they change', async () => {
  const { send } = await createTestbed()
  const rules = [{ if: { segment: 'staff' }, serve: { variation: 'on' } }]
  await send('POST', '/segments', { key: 'staff', included: ['alice'] })
  const environments = { qa: { enabled: false } }
  await send('POST', '/flags', { key: 'a', enabled: true, rules, fallthrough: { variation: 'off' }, environments })
  const first = await send('GET', url)
  expect(first.headers['content-type']).toContain('application/json')
  expect(first.json).toMatchObject({ metadata: { flagSetId: 'default|default' } })
  const ask = flagds(first.json)
  expect(['alice', 'bob'].map((targetingKey) => ask('a', { targetingKey }))).toMatchObject([
    { value: true },
    { value: false },
  ])
  const known = { 'if-none-match': String(first.headers.etag) }
  expect((await send('GET', url, undefined, known)).status).toBe(304)
  const other = await send('GET', `${url}&environment=qa`, undefined, known)
  expect(other.json).toMatchObject({ metadata: { flagSetId: 'default|qa' }, flags: { a: { defaultVariant: 'off' } } })
  await send('PATCH', '/segments/staff', { included: ['bob'] })
  const changed = await send('GET', url, undefined, known)
  expect(flagds(changed.json)('a', { targetingKey: 'bob' })).toMatchObject({ value: true })
})

test('flags that a format cannot express are listed with the reason', async () => {
  const { send, node } = await createTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true, fallthrough: { rollout: { weights: half } } })
  await send('POST', '/flags', { key: 'b', enabled: true })
  const { json, headers } = await send('GET', url)
  expect(json).toMatchObject({ flags: { a: { defaultVariant: 'off' }, b: { defaultVariant: 'on' } } })
  expect(headers['flags-warning']).toBe('this SDK does not support 1 flags: a')
  const reason = 'its percentages use the algorithm "flags", and flagd has only "flagd"'
  const omitted = [{ key: 'a', format: 'flagd', reason, approximated: true }]
  expect((await send('GET', '/export/omitted?format=flagd')).json).toEqual({ omitted })
  expect((await send('GET', '/export/omitted?key=a')).json).toMatchObject({
    omitted: [omitted[0], { format: 'goff' }, { format: 'launchdarkly' }, { format: 'unleash' }],
  })
  expect((await send('GET', '/export/omitted?key=b')).json).toEqual({ omitted: [] })
  node.ready = 'loading'
  expect((await send('GET', url)).status).toBe(503)
})

test('a key with the role evaluate reads only the format of flagd, within its restrictions', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  await as(adminKey, 'POST', '/flags', { key: 'a', enabled: true })
  const key = await makeKey({ role: 'evaluate' })
  expect([(await as(key, 'GET', url)).status, (await as(key, 'GET', '/export')).status]).toEqual([200, 403])
  const qa = await makeKey({ role: 'evaluate', environments: ['qa'] })
  expect((await as(qa, 'GET', url)).json).toMatchObject({ metadata: { flagSetId: 'default|default' } })
  expect((await as(qa, 'GET', `${url}&environment=production`)).status).toBe(403)
  const page = await makeKey({ role: 'evaluate', browser: true })
  expect((await as(page, 'GET', url)).status).toBe(403)
})

test('a new rollout can use the hash of another server, whose clients then receive it', async () => {
  const { send } = await createTestbed()
  const formats = { flagd: 'flagd', goff: 'goff', launchdarkly: 'launchdarkly', unleash: 'unleash' }
  for (const [key, algorithm] of Object.entries(formats)) {
    await send('POST', '/flags', { key, enabled: true })
    expect((await send('POST', `/flags/${key}/rollout`, { percentage: 10, algorithm })).status).toBe(200)
    expect((await send('GET', `/export/omitted?format=${key}&key=${key}`)).json).toEqual({ omitted: [] })
  }
  // A larger percentage keeps the hash. Another hash would move users.
  const grown = await send('POST', '/flags/flagd/rollout', { percentage: 20 })
  expect(grown.json).toMatchObject({ fallthrough: { rollout: { algorithm: 'flagd' } } })
  const other = await send('POST', '/flags/flagd/rollout', { percentage: 20, algorithm: 'flags' })
  expect(other).toMatchObject({ status: 422, json: { detail: expect.stringContaining('must stay "flagd"') } })
})
