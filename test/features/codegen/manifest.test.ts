import { expect, test } from 'vitest'
import { adminKey, createGuardedTestbed } from '../../http/access-keys.ts'
import { createTestbed } from '../../http/testbed.ts'

const url = '/openfeature/v0/manifest'

test('the manifest has each flag with its type and the value of its off variation', async () => {
  const { send } = await createTestbed()
  const flags = [
    {
      key: 'new-checkout',
      name: 'New checkout',
      description: 'One page',
      environments: { qa: { offVariation: 'on' } },
    },
    { key: 'limit', variations: { low: 10, high: 50 }, offVariation: 'low' },
    { key: 'ratio', variations: { low: 1, high: 1.5 }, offVariation: 'high' },
    { key: 'color', variations: { red: '#f00', blue: '#00f' }, offVariation: 'red' },
    { key: 'banner', type: 'json', variations: { none: {}, sale: { text: 'Sale' } }, offVariation: 'none' },
  ]
  for (const flag of flags) expect(await send('POST', '/flags', flag)).toMatchObject({ status: 201 })
  const response = await send('GET', url)
  expect(response).toMatchObject({ status: 200, headers: { 'x-manifest-capabilities': 'read' } })
  expect(response.json).toEqual({
    flags: [
      { key: 'banner', type: 'object', defaultValue: {} },
      { key: 'color', type: 'string', defaultValue: '#f00' },
      { key: 'limit', type: 'integer', defaultValue: 10 },
      { key: 'new-checkout', name: 'New checkout', type: 'boolean', description: 'One page', defaultValue: false },
      { key: 'ratio', type: 'float', defaultValue: 1.5 },
    ],
  })
  expect((await send('GET', `${url}?environment=qa`)).json).toMatchObject({
    flags: [{}, {}, {}, { key: 'new-checkout', defaultValue: true }, {}],
  })
})

test('flags without a default or a type for generated code are left out by name', async () => {
  const { send, log } = await createTestbed()
  await send('POST', '/flags', { key: 'a' })
  await send('POST', '/flags', { key: 'no-default', variations: { on: true }, fallthrough: { variation: 'on' } })
  const variations = { none: null, some: { text: 'Sale' } }
  await send('POST', '/flags', { key: 'no-type', type: 'json', variations, offVariation: 'some' })
  const { json, headers } = await send('GET', url)
  expect(json).toEqual({ flags: [expect.objectContaining({ key: 'a' })] })
  expect(headers['flags-warning']).toContain('no-default, no-type')
  expect(log).toContainEqual(
    expect.objectContaining({ flags: { 'no-default': expect.any(String), 'no-type': expect.any(String) } }),
  )
})

test('the manifest for the key of a web page contains nothing that its visitors may not see', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  const secret = 'db-pool'
  const flags = [
    { key: secret, variations: { low: 40 }, offVariation: 'low', availableTo: ['server'] },
    { key: `${secret}-url`, variations: { on: true }, fallthrough: { variation: 'on' }, availableTo: ['server'] },
    { key: 'banner', name: secret, description: secret },
  ]
  await as(adminKey, 'POST', '/import', { flags })
  const [server, page] = [await makeKey({ role: 'evaluate' }), await makeKey({ role: 'evaluate', browser: true })]
  const forServers = await as(server, 'GET', url)
  expect(forServers.json).toMatchObject({
    flags: [
      { key: 'banner', name: secret },
      { key: secret, defaultValue: 40 },
    ],
  })
  const forPages = await as(page, 'GET', url)
  expect(forPages).toMatchObject({ status: 200, json: { flags: [{ key: 'banner', type: 'boolean' }] } })
  expect(JSON.stringify([forPages.text, forPages.headers])).not.toContain(secret)
})

test('errors have the form that the OpenFeature CLI shows', async () => {
  const { send, as, makeKey } = await createGuardedTestbed()
  const message = expect.any(String)
  expect(await send('GET', url)).toMatchObject({ status: 401, json: { error: { message, status: 401 } } })
  const confined = await makeKey({ role: 'evaluate', environments: ['qa'] })
  const outside = await as(confined, 'GET', `${url}?environment=production`)
  expect(outside).toMatchObject({ status: 403, json: { error: { message, status: 403 } } })
  expect(await as(await makeKey({ role: 'evaluate' }), 'GET', url)).toMatchObject({ status: 200, json: { flags: [] } })
})
