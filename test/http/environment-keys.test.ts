import { expect, test } from 'vitest'
import { heavy } from '../support/heavy.ts'
import { adminKey } from './access-keys.ts'
import { createNode, proposed, rollout } from './protected-node.ts'

test('a key for one environment lists its freezes and the patterns for keys, and sees no authors', heavy, async () => {
  const { as, makeKey } = await createNode()
  const included = Array.from({ length: 5_500 }, (_, i) => `${i}`.padEnd(200, 'x'))
  await as(adminKey, 'PUT', '/segments/long', { included })
  await as(adminKey, 'PUT', '/key-patterns/default', { pattern: '^[a-z]+$' })
  for (const name of ['production', 'qa'])
    await as(adminKey, 'PUT', `/freezes/${name}`, { until: '2099-01-01T00:00:00Z' })
  const own = await makeKey({ role: 'admin', environments: ['production'] })

  expect((await as(own, 'GET', '/freezes')).json).toMatchObject({ freezes: [{ environment: 'production' }] })
  for (const path of [
    'freezes',
    'key-patterns',
    'default-algorithms',
    'protections',
    'keys',
    'segments',
    'segments/long',
    'ruleset',
    'export',
  ]) {
    const { status, text } = await as(own, 'GET', `/${path}`)
    expect([path, status, /By":"admin"/.test(text)]).toEqual([path, 200, false])
  }
})

test('the hints of the mesh name no other environment to a key for one', async () => {
  const { as, makeKey } = await createNode()
  await as(await makeKey({ role: 'evaluate' }), 'GET', '/flags/checkout/evaluate?environment=secret-launch')
  expect((await as(adminKey, 'GET', '/mesh')).text).toContain('secret-launch')
  expect((await as(await makeKey({ environments: ['qa'] }), 'GET', '/mesh')).text).not.toContain('secret-launch')
})

test('a proposal stays hidden from keys for other environments after an emergency has made its change', async () => {
  const node = await createNode()
  const id = await proposed(node, node.ada)
  await node.as(adminKey, 'PATCH', '/flags/checkout?emergency=true&reason=urgent', rollout)
  const [other, own] = await Promise.all(
    ['dev', 'production'].map((name) => node.makeKey({ role: 'admin', environments: [name] })),
  )
  for (const method of ['GET', 'DELETE'] as const)
    expect(await node.as(other as string, method, `/proposals/${id}`)).toMatchObject({ status: 404 })
  expect(await node.as(own as string, 'GET', `/proposals/${id}`)).toMatchObject({ status: 200 })
})

test('the reason of an alert names no other environment to a key for one', async () => {
  const { as, send, makeKey } = await createNode()
  await send('POST', `/alerts/${await makeKey({ role: 'alert', alert: { flag: 'checkout', action: 'off' } })}`, {})
  const historyFor = async (name: string) =>
    (await as(await makeKey({ environments: [name] }), 'GET', '/flags/checkout/history')).text
  expect(await historyFor('production')).toContain('Alert (unchanged in production)')
  expect(await historyFor('qa')).toContain('Alert (unchanged in other environments)')
})

test('the errors of an import name no other environment to a key for one', async () => {
  const { as, makeKey } = await createNode()
  const prerequisites = [{ flag: 'checkout', variations: ['on'] }]
  await as(adminKey, 'POST', '/flags', { key: 'cart', environments: { secret: { prerequisites } } })
  const own = await makeKey({ role: 'write', environments: ['qa'] })
  for (const cart of [{ key: 'cart' }, { key: 'cart', prerequisites }]) {
    const { status, text } = await as(own, 'POST', '/import?mode=replace', { flags: [cart] })
    expect([status >= 400, text.includes('secret')]).toEqual([true, false])
  }
})

test('a key that adds a reason to a change of another environment does not learn its name', async () => {
  const { as, makeKey } = await createNode()
  const environments = { qa: { enabled: true }, secret: { enabled: true } }
  const { headers } = await as(adminKey, 'PATCH', '/flags/checkout', { environments })
  const own = await makeKey({ role: 'write', environments: ['qa'] })
  const { status, text } = await as(own, 'POST', `/flags/checkout/history/${headers['flags-write']}/reason`, {
    reason: 'x',
  })
  expect([status, text.includes('secret')]).toEqual([403, false])
})
