import { expect, test } from 'vitest'
import { heavy } from '../support/heavy.ts'
import { createTestbed } from './testbed.ts'

const many = Array.from({ length: 1_001 }, (_, index) => ({ key: `m${index}`, enabled: true }))

test('a dry run shows deletions first, and counts the changes that it leaves out', heavy, async () => {
  const { send } = await createTestbed()
  await send('POST', '/import', { flags: [...many, { key: 'zz-billing', enabled: true }] })
  const owned = many.map((flag) => ({ ...flag, owner: 'shop' }))
  const { json } = await send('POST', '/import?mode=replace&dryRun=true', { flags: owned })
  expect(json).toMatchObject({ changes: { 0: { key: 'zz-billing', change: 'deleted' } }, changesLeftOut: 2 })
  const patches = Object.fromEntries([...many.map(({ key }) => [key, { owner: 'shop' }]), ['zz-billing', null]])
  const several = (await send('PATCH', '/flags?dryRun=true', patches)).json
  expect(several).toMatchObject({ changes: { 0: { key: 'zz-billing' } }, changesLeftOut: 2 })
})

test('the plan of a dry run accepts only the same changes', async () => {
  const { send } = await createTestbed()
  await send('PUT', '/flags/billing', { enabled: true })
  const body = { flags: [{ key: 'billing', enabled: true, description: 'x' }] }
  const { plan } = (await send('POST', '/import?dryRun=true', body)).json as { readonly plan: string }
  const apply = async (query: string, other: object) =>
    (await send('POST', `/import${query}`, other, { 'if-match': `"${plan}"` })).status
  expect(await apply('?mode=replace', { flags: [] })).toBe(412)
  expect(await apply('', { flags: [{ key: 'billing', enabled: false }] })).toBe(412)
  expect(await apply('', body)).toBe(200)
})
