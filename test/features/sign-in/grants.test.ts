import { expect, test } from 'vitest'
import type { NewGrant } from '../../../src/features/sign-in/grants.ts'
import { createTestMesh } from '../../catalog/testbed.ts'
import { writeAs } from '../../support/write-as.ts'
import { approvalsOf } from '../approvals/approvals-of.ts'

async function rightsOf(grants: readonly Partial<NewGrant>[], claims: Record<string, string[]>) {
  const { catalog, actor } = createTestMesh(1).nodes[0]!
  for (const grant of grants)
    await approvalsOf(catalog).grants.create({ claim: 'groups', value: 'a', role: 'read', ...grant }, writeAs(actor))
  const matching = approvalsOf(catalog).grants.pickMatchingClaims((claim) =>
    Object.hasOwn(claims, claim) ? claims[claim]! : [],
  )
  expect(approvalsOf(catalog).grants.resolveRights(matching)).toEqual(approvalsOf(catalog).grants.resolveRights(claims))
  return approvalsOf(catalog).grants.resolveRights(claims)
}

test('the strongest grants supply the defaults, and the others stay available', async () => {
  const shop = { role: 'write', namespaces: ['shop'] } as const
  const bank = { value: 'b', role: 'write', namespaces: ['bank'] } as const
  expect(await rightsOf([{}, shop], { groups: ['a'] })).toEqual({ ...shop, grants: [{ role: 'read' }, shop] })
  expect(await rightsOf([shop, bank], { groups: ['a', 'b'] })).toEqual({ role: 'write', namespaces: ['shop', 'bank'] })
  expect(await rightsOf([shop, { ...bank, namespaces: undefined }], { groups: ['a', 'b'] })).toEqual({ role: 'write' })
  const inQa = { ...bank, environments: ['qa'] }
  expect(await rightsOf([shop, inQa], { groups: ['a', 'b'] })).toEqual({
    ...shop,
    grants: [shop, { ...inQa, value: undefined }],
  })
  expect(await rightsOf([shop, bank], { groups: ['c'] })).toBeUndefined()
  expect(await rightsOf([{ claim: 'constructor' }], {})).toBeUndefined()
})

test.each([
  ['*@example.org', 'Ada@Example.org', true],
  ['*@example.org', 'ada@example.org.evil', false],
  ['*@example.org', '@example.com', false],
  ['a*c*e', 'abcde', true],
  ['a*c*e', 'ace', true],
  ['ab*ba', 'aba', false],
  ['a*b*b', 'ab', false],
  ['*', '', true],
  ['ada', 'ada2', false],
])('the pattern %s matches %s: %s', async (value, email, isMatch) => {
  const rights = await rightsOf([{ claim: 'email', value }], { email: [email] })
  expect(rights !== undefined).toBe(isMatch)
})

test('a grant and the end of a session reach every node', async () => {
  const mesh = createTestMesh(2)
  const [a, b] = mesh.nodes
  const { id } = await approvalsOf(a!.catalog).grants.create(
    { claim: 'groups', value: 'a', role: 'read' },
    writeAs(a!.actor),
  )
  await approvalsOf(b!.catalog).endedSessions.end('Ada|1@example.org', writeAs(b!.actor))
  await mesh.converged()
  expect(approvalsOf(b!.catalog).grants.resolveRights({ groups: ['a'] })).toEqual({ role: 'read' })
  expect(approvalsOf(a!.catalog).endedSessions.endedMs('ada|1@example.org')).toBeGreaterThan(0)
  await approvalsOf(b!.catalog).grants.remove(id, writeAs(b!.actor))
  await mesh.converged()
  expect(approvalsOf(a!.catalog).grants.list()).toEqual([])
})

test('an ended session stays ended without its entry in the audit log, also on nodes that join later', async () => {
  const mesh = createTestMesh(2, { logEntriesMax: 5 })
  const [a, b] = mesh.nodes
  mesh.cut()
  await approvalsOf(a!.catalog).endedSessions.end('ada', writeAs(a!.actor))
  for (let index = 0; index < 20; index++)
    await a!.catalog.flags.create('default', { key: `f${index}` }, writeAs(a!.actor))
  mesh.heal()
  await mesh.converged()
  expect(b!.catalog.log.query({ limit: 100 }).entries.some(({ kind }) => kind === 'session')).toBe(false)
  expect(approvalsOf(b!.catalog).endedSessions.endedMs('ada')).toBeGreaterThan(0)
})
