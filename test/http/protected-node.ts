import { expect } from 'vitest'
import { adminKey } from './access-keys.ts'
import { createPeopleTestbed, type PeopleTestbed } from './signed-in.ts'

/** Creates a node with the protected environment `production`, and a flag that is on there and off elsewhere. */
export async function createNode(
  approvals = 1,
): Promise<PeopleTestbed & { readonly ada: string; readonly bob: string }> {
  const node = await createPeopleTestbed()
  const flag = { key: 'checkout', enabled: false, environments: { production: { enabled: true } } }
  expect(await node.as(adminKey, 'POST', '/flags', flag)).toMatchObject({ status: 201 })
  expect(await node.as(adminKey, 'PUT', '/protections/production', { approvals })).toMatchObject({ status: 200 })
  return { ...node, ada: node.session('ada'), bob: node.session('bob') }
}

export const rollout = { environments: { production: { fallthrough: { variation: 'off' } } } }

export async function proposed(node: PeopleTestbed, secret: string, patch: object = rollout): Promise<string> {
  const { status, json } = await node.as(secret, 'PATCH', '/flags/checkout?propose=true', patch)
  expect([status, json]).toEqual([202, expect.objectContaining({ state: 'open' })])
  return (json as { id: string }).id
}

export const served = async (node: PeopleTestbed) =>
  ((await node.as(adminKey, 'GET', '/flags/checkout/evaluate?environment=production')).json as { value: unknown }).value

/** Returns the newest entry of the flag in the audit log. */
export const newest = ({ catalog }: PeopleTestbed) =>
  catalog.log.query({ namespaces: ['default'], key: 'checkout', limit: 1 }).entries[0]
