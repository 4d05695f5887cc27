import { expect, test } from 'vitest'
import { writeAs } from '../../support/write-as.ts'
import { createTestMesh } from '../testbed.ts'

test('a key made at one node opens every other, until it is revoked anywhere', async () => {
  const mesh = createTestMesh(3)
  const [a, b, c] = mesh.nodes
  const { key, secret } = await a!.catalog.keys.create({ name: 'ci', role: 'write' }, writeAs(a!.actor))
  await mesh.converged()
  for (const { catalog } of mesh.nodes) expect(catalog.keys.authenticate(secret, Date.now())).toEqual(key)
  await c!.catalog.keys.revoke(key.id, writeAs(c!.actor))
  await mesh.converged()
  for (const { catalog } of mesh.nodes) expect(catalog.keys.authenticate(secret, Date.now())).toBeUndefined()
  expect(b!.catalog.log.query({ key: key.id, limit: 10 }).entries.map(({ change }) => change)).toEqual([
    'deleted',
    'created',
  ])
})

test('no register contains the secret of a key', async () => {
  const mesh = createTestMesh(1)
  const { catalog, rules, actor } = mesh.nodes[0]!
  const { secret } = await catalog.keys.create({ name: 'ci', role: 'read' }, writeAs(actor))
  const random = secret.slice(`flags_${'0'.repeat(16)}_`.length)
  for (const { value } of rules.records()) expect(new TextDecoder().decode(value ?? undefined)).not.toContain(random)
})

test('expired keys and guessed secrets are rejected', async () => {
  const mesh = createTestMesh(1)
  const { catalog, actor } = mesh.nodes[0]!
  const { secret } = await catalog.keys.create(
    { name: 'ci', role: 'read', expiresAt: '2030-01-01T00:00:00Z' },
    writeAs(actor),
  )
  expect(catalog.keys.authenticate(secret, Date.parse('2029-12-31T23:59:59Z'))).toBeDefined()
  expect(catalog.keys.authenticate(secret, Date.parse('2030-01-01T00:00:00Z'))).toBeUndefined()
  const { id } = catalog.keys.list()[0]!
  expect(catalog.keys.find(id, Date.parse('2029-12-31T23:59:59.999Z'))?.key).toMatchObject({ id })
  expect(catalog.keys.find(id, Date.parse('2030-01-01T00:00:00Z'))).toBeUndefined()
  const guess = `${secret.slice(0, -1)}${secret.endsWith('A') ? 'E' : 'A'}`
  expect(catalog.keys.authenticate(guess, Date.parse('2026-01-01T00:00:00Z'))).toBeUndefined()
})
