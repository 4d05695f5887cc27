import { setTimeout as delay, setImmediate } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import { yieldEvery } from '../../../src/base/pauses/yield-every.ts'
import { withLongSegments } from '../../../src/catalog/long-segments/long-segments.ts'
import type { CatalogChange } from '../../../src/catalog/ports.ts'
import { findUnapprovedChanges } from '../../../src/features/approvals/find-unapproved-changes.ts'
import { watchMerges } from '../../../src/features/approvals/merge-watch.ts'
import { createFreezes } from '../../../src/features/freezes/freezes.ts'
import { createTestMesh, idOf, type TestNode } from '../../catalog/testbed.ts'
import { approvalsOf } from './approvals-of.ts'

const place = { namespace: 'default', environment: 'production' }
const inProduction = (settings: object) => ({ environments: { production: settings } })

/** Returns the warnings after one node has frozen or protected production, and a separated one then changes a flag. */
async function warnings(
  restrict: (node: TestNode) => Promise<unknown>,
  change: (node: TestNode, other: TestNode) => Promise<unknown>,
  prepare?: (node: TestNode) => Promise<unknown>,
): Promise<readonly unknown[]> {
  const mesh = createTestMesh(2)
  const [first, second] = mesh.nodes as [TestNode, TestNode]
  await first.catalog.segments.create('default', { key: 'beta', included: ['ada'] }, first)
  await first.catalog.segments.create('default', { key: 'testers', if: { segment: 'beta' } }, first)
  const rules = [{ if: { segment: 'testers' }, serve: { variation: 'on' } }]
  await first.catalog.flags.create('default', { key: 'checkout', rules, ...inProduction({ enabled: false }) }, first)
  await prepare?.(first)
  await mesh.converged()
  const warn = vi.fn()
  for (const [index, { catalog }] of mesh.nodes.entries())
    watchMerges(catalog, approvalsOf(catalog).protections, { warn }, idOf(index))
  mesh.cut()
  await restrict(first)
  await delay(5)
  await change(second, first)
  mesh.heal()
  await mesh.converged()
  // The check pauses for at most one turn after each flag and segment.
  for (let turn = 0; turn < 20; turn++) await setImmediate()
  const counts = mesh.nodes.map(({ catalog }) => catalog.policies.counts.concurrent)
  expect(counts).toEqual([warn.mock.calls.length, 0])
  return warn.mock.calls.map(([fields]) => fields)
}

const freeze = (node: TestNode) => {
  const [from, until] = [0, 3_600_000].map((ms) => new Date(Date.now() + ms).toISOString()) as [string, string]
  return createFreezes(node.catalog, Date.now).set({ ...place, from, until }, node)
}
const protect = (node: TestNode) => approvalsOf(node.catalog).protections.set({ ...place, approvals: 1 }, node)
const turnOn = (node: TestNode) =>
  node.catalog.flags.patch('default', 'checkout', inProduction({ enabled: true }), node)

test.each([
  ['frozen', freeze],
  ['protected', protect],
])('nodes report a flag that a separated node turned on in a %s environment', async (_, restrict) => {
  expect(await warnings(restrict, turnOn)).toEqual([{ ...place, key: 'checkout' }])
})

test('nodes report no change that the frozen environment would have accepted', async () => {
  const describe = (node: TestNode) => node.catalog.flags.patch('default', 'checkout', { description: 'x' }, node)
  expect(await warnings(freeze, describe)).toEqual([])
  const create = (node: TestNode) =>
    node.catalog.flags.create('default', { key: 'new', enabled: true, ...inProduction({ enabled: false }) }, node)
  expect(await warnings(freeze, create)).toEqual([])
})

test('nodes report a flag that a separated node turned on and then described', async () => {
  const change = async (node: TestNode) => {
    await turnOn(node)
    await node.catalog.flags.patch('default', 'checkout', { description: 'x' }, node)
  }
  expect(await warnings(protect, change)).toEqual([{ ...place, key: 'checkout' }])
})

const addUser = (node: TestNode) => node.catalog.segments.patch('default', 'beta', { included: ['eve'] }, node)
const approval = { because: 'reviewed' } as const
const release = (node: TestNode) =>
  node.catalog.flags.patch('default', 'checkout', inProduction({ enabled: true }), { ...node, approval })
const ofSegment = { ...place, key: 'checkout', segment: 'beta' }

test.each([
  ['frozen', freeze],
  ['protected', protect],
])('nodes report a segment that a separated node changed and brought into a %s environment', async (_, restrict) => {
  const change = (node: TestNode) => addUser(node).then(() => turnOn(node))
  expect(await warnings(restrict, change)).toEqual([{ ...place, key: 'checkout' }, ofSegment])
})

test('nodes report a segment in use that a separated node changed, but not its description', async () => {
  expect(await warnings(protect, addUser, turnOn)).toEqual([ofSegment])
  const describe = (node: TestNode) => node.catalog.segments.patch('default', 'beta', { description: 'x' }, node)
  expect(await warnings(protect, describe, turnOn)).toEqual([])
})

test('nodes report a long segment by its key', async () => {
  const included = Array.from({ length: 6_000 }, (_, index) => String(index).padEnd(200, 'x'))
  const put = (node: TestNode, users: readonly string[]) =>
    withLongSegments(node.catalog, yieldEvery).segments.put('default', 'beta', { key: 'beta', included: users }, node)
  const prepare = async (node: TestNode) => {
    await put(node, included)
    await turnOn(node)
    expect(node.catalog.ruleset.segments('default').length).toBeGreaterThan(2)
  }
  expect(await warnings(protect, (node) => put(node, [...included, 'eve']), prepare)).toEqual([ofSegment])
})

test('a node reports a changed segment that it did not have when it turned on a flag with approval', async () => {
  const changeThenRelease = async (node: TestNode, other: TestNode) => {
    await addUser(node)
    await delay(5)
    await release(other)
  }
  expect(await warnings(async () => undefined, changeThenRelease, protect)).toEqual([ofSegment])
})

test('nodes report no segment that is not in use, or that the approvers of the flag have seen', async () => {
  expect(await warnings(protect, addUser)).toEqual([])
  const change = (node: TestNode) => addUser(node).then(() => release(node))
  expect(await warnings(async () => undefined, change, protect)).toEqual([])
})

test('a node does not report its own segment if an approval overtakes the check', async () => {
  async function change(node: TestNode) {
    const changed = new Promise<CatalogChange>((resolve) => node.catalog.onChange(resolve))
    await addUser(node)
    await release(node)
    expect(await yieldEvery(findUnapprovedChanges({ ...node.catalog, nodeId: idOf(1) }, await changed))).toEqual([])
  }
  expect(await warnings(async () => undefined, change, protect)).toEqual([])
})
