import { expect, test } from 'vitest'
import { createGuardedTestbed } from '../../http/access-keys.ts'
import { createTestbed } from '../../http/testbed.ts'

const on = { enabled: true, fallthrough: { variation: 'on' } }

test('the key determines the environment, not the context of the SDK', async () => {
  const { as, send, makeKey } = await createGuardedTestbed()
  const admin = await makeKey({ role: 'admin' })
  await as(admin, 'POST', '/flags', { key: 'a', environments: { production: on } })
  const authorization = await makeKey({ role: 'evaluate', browser: true, environments: ['production'] })
  // The query that unleash-proxy-client sends.
  const query = 'sessionId=1&appName=shop&environment=default'
  for (const response of [
    await send('GET', `/api/frontend?${query}`, undefined, { authorization }),
    await send('POST', '/api/frontend', { context: { environment: 'default' } }, { authorization }),
  ])
    expect(response.json).toMatchObject({ toggles: [{ name: 'a' }] })
})

test('fields of the context are asked for wherever they stand, and the address is the caller’s where none is sent', async () => {
  const { send } = await createTestbed()
  const rule = (attribute: string, value: string) => ({
    if: { attribute, op: 'eq', values: [value] },
    serve: { variation: 'on' },
  })
  const flag = (key: string, attribute: string, value: string) =>
    send('POST', '/flags', { key, enabled: true, rules: [rule(attribute, value)], fallthrough: { variation: 'off' } })
  await flag('plan', 'plan', 'pro')
  await flag('here', 'remoteAddress', '127.0.0.1')
  await flag('field', 'environment', 'qa')
  const names = async (...request: Parameters<typeof send>) =>
    ((await send(...request)).json as { toggles: { name: string }[] }).toggles.map(({ name }) => name)
  expect(await names('GET', '/api/frontend?properties[plan]=pro&environment=qa')).toEqual(['field', 'here', 'plan'])
  expect(await names('POST', '/api/frontend', { context: { properties: { plan: 'pro' } } })).toEqual(['here', 'plan'])
  expect(await names('POST', '/api/frontend', { plan: 'pro', remoteAddress: '::1' })).toEqual(['plan'])
})

test('an unchanged response returns 304', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a', ...on })
  const ask = (userId: string, etag = '') =>
    send('GET', `/api/frontend?userId=${userId}`, undefined, { 'if-none-match': etag })
  const etag = String((await ask('ann')).headers.etag)
  expect((await ask('ann', etag)).status).toBe(304)
  expect((await ask('bob', etag)).status).toBe(200)
  await send('PATCH', '/flags/a', { enabled: false })
  expect((await ask('ann', etag)).status).toBe(200)
})

test('an SDK that has counted nothing may say so', async () => {
  const { send } = await createTestbed()
  for (const path of ['/api/client', '/api/frontend/client'])
    expect((await send('POST', `${path}/metrics`, { appName: 'shop', instanceId: 'i' })).status).toBe(202)
})

test('one feature is answered alone, and at the paths of Unleash Edge', async () => {
  const { send } = await createTestbed()
  const rules = [{ if: { attribute: 'targetingKey', op: 'eq', values: ['u1'] }, serve: { variation: 'on' } }]
  await send('PUT', '/flags/new-checkout', { enabled: true, rules, fallthrough: { variation: 'off' } })
  for (const prefix of ['/api/frontend', '/api/proxy']) {
    const feature = (user: string) => send('GET', `${prefix}/features/new-checkout?userId=${user}`)
    expect(await feature('u1')).toMatchObject({ status: 200, json: { name: 'new-checkout', enabled: true } })
    expect(await feature('u2')).toMatchObject({ status: 200, json: { enabled: false, variant: { name: 'disabled' } } })
    expect((await send('GET', `${prefix}/features/none`)).status).toBe(404)
    expect((await send('GET', `${prefix}/all?userId=u2`)).json).toMatchObject({ toggles: [{ enabled: false }] })
    for (const path of ['/client/metrics', '/client/register', '/all/client/metrics'])
      expect((await send('POST', prefix + path, {})).status).toBe(202)
  }
  expect(await send('GET', '/api/client/features/new-checkout')).toMatchObject({
    status: 200,
    json: { name: 'new-checkout', strategies: [{}] },
  })
})
