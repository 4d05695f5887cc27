import { expect, test } from 'vitest'
import type { LogEntry } from '../../../src/catalog/audit-log/log-entry.ts'
import { adminKey } from '../../http/access-keys.ts'
import { createNode, newest, proposed, served } from '../../http/protected-node.ts'

test('a proposal without approvals stays open when its protection ends, and is applied as an ordinary write', async () => {
  const node = await createNode()
  const id = await proposed(node, node.ada)
  const read = async () => (await node.as(node.bob, 'GET', `/proposals/${id}`)).json
  const removed = await node.as(adminKey, 'DELETE', '/protections/production')
  expect(await read()).toMatchObject({ state: 'open', required: 0 })
  expect(removed.headers['flags-warning']).toContain('can now apply 1 proposal without further approval')
  await node.as(adminKey, 'PUT', '/protections/production', { approvals: 1 })
  expect(await read()).toMatchObject({ state: 'open', required: 1 })
  expect(await node.as(node.bob, 'POST', `/proposals/${id}/apply`)).toMatchObject({ status: 403 })
  await node.as(adminKey, 'DELETE', '/protections/production')
  expect(await node.as(node.bob, 'POST', `/proposals/${id}/apply`)).toMatchObject({
    json: { state: 'applied' },
    headers: { 'flags-warning': expect.stringContaining('the proposal has no approvals') },
  })
  expect(await served(node)).toBe(false)
  const { entries } = (await node.as(adminKey, 'GET', '/audit')).json as { entries: readonly LogEntry[] }
  expect(
    entries
      .slice(0, 2)
      .map(({ kind, actor, approval }) => [kind, actor.name, approval])
      .sort(),
  ).toEqual([
    ['flag', 'bob', undefined],
    ['proposal', 'bob', { because: 'unprotected' }],
  ])
})

test('a proposal without approvals cannot change a frozen environment that is no longer protected', async () => {
  const node = await createNode()
  const id = await proposed(node, node.ada)
  await node.as(adminKey, 'DELETE', '/protections/production')
  await node.as(adminKey, 'PUT', '/freezes/production', { until: new Date(Date.now() + 3_600_000).toISOString() })
  expect(await node.as(node.bob, 'POST', `/proposals/${id}/apply`)).toMatchObject({ status: 403 })
  expect(await served(node)).toBe(true)
})

test('an administrator who requires fewer approvals learns of the proposals that then have enough', async () => {
  const node = await createNode(3)
  const id = await proposed(node, node.ada)
  await node.as(node.bob, 'POST', `/proposals/${id}/approve`)
  const warningOf = async (approvals: number) =>
    (await node.as(adminKey, 'PUT', '/protections/production', { approvals })).headers['flags-warning']
  expect(await warningOf(2)).toBeUndefined()
  expect(await warningOf(1)).toContain('can now apply 1 proposal')
  expect(await warningOf(1)).toBeUndefined()
  await node.as(node.ada, 'POST', `/proposals/${id}/apply`)
  expect(newest(node)).toMatchObject({ actor: { name: 'ada' }, approval: { by: [{ name: 'bob' }] } })
})
