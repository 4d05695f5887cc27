import { expect, test, vi } from 'vitest'
import { findUnseenMerges } from '../../../src/features/approvals/find-unseen-merges.ts'
import { watchMerges } from '../../../src/features/approvals/merge-watch.ts'
import { createTestMesh, idOf, type TestNode } from '../../catalog/testbed.ts'
import { approvalsOf } from './approvals-of.ts'

const approved = { approval: { because: 'reviewed' } } as const
const inProduction = (settings: object) => ({ environments: { production: settings } })

/** Returns the warnings of two nodes that changed a flag while they were separated. */
async function warnings(one: object, other: object): Promise<readonly unknown[]> {
  const mesh = createTestMesh(2)
  const [first, second] = mesh.nodes as [TestNode, TestNode]
  const flag = { key: 'checkout', ...inProduction({ enabled: false }) }
  await first.catalog.flags.create('default', flag, first)
  await approvalsOf(first.catalog).protections.set(
    { namespace: 'default', environment: 'production', approvals: 1 },
    first,
  )
  await mesh.converged()
  const warn = vi.fn()
  for (const [index, { catalog }] of mesh.nodes.entries())
    watchMerges(catalog, approvalsOf(catalog).protections, { warn }, idOf(index))
  mesh.cut()
  await first.catalog.flags.patch('default', 'checkout', one, { ...first, ...approved })
  await second.catalog.flags.patch('default', 'checkout', other, second)
  mesh.heal()
  await mesh.converged()
  const unlogged = { ...first.catalog, flags: { ...first.catalog.flags, history: () => [] } }
  const version = first.catalog.flags.get('default', 'checkout')?.version ?? ''
  const namespaces = new Map([['default', { flags: new Map([['checkout', version]]), segments: new Map() }]])
  expect(findUnseenMerges(unlogged.flags, approvalsOf(unlogged).protections, { namespaces })).toEqual([])
  const counted = mesh.nodes.reduce((sum, { catalog }) => sum + catalog.policies.counts.concurrent, 0)
  expect(counted).toBe(warn.mock.calls.length)
  return warn.mock.calls.map(([fields]) => fields)
}

test('nodes report a flag that was turned on with approval while a separated node changed its rules', async () => {
  const merge = { namespace: 'default', key: 'checkout', environment: 'production' }
  const rules = inProduction({ rules: [{ if: { attribute: 'plan', op: 'exists' }, serve: { variation: 'off' } }] })
  expect(await warnings(inProduction({ enabled: true }), rules)).toEqual([merge, merge])
})

test('nodes report no merge whose settings for the protected environment were approved', async () => {
  expect(await warnings(inProduction({ enabled: true }), { enabled: true, description: 'x' })).toEqual([])
})
