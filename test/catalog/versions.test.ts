import { expect, test } from 'vitest'
import { hasVersion } from '../../src/catalog/visibility/known-version.ts'
import type { Flag } from '../../src/evaluation/model/model.ts'
import { writeAs } from '../support/write-as.ts'
import { createTestMesh, type TestNode } from './testbed.ts'

const base = { key: 'x', enabled: false, offVariation: 'off', fallthrough: { variation: 'off' } }

/** Starts two nodes that changed different parts of a flag during a partition. */
async function startMerged() {
  const mesh = createTestMesh(2)
  const [a, b] = mesh.nodes as [TestNode, TestNode]
  await a.catalog.flags.create('default', base, writeAs(a.actor))
  await mesh.converged()
  mesh.cut()
  const atB = await patch(b, { fallthrough: { variation: 'on' } })
  const atA = await patch(a, { enabled: true })
  return { mesh, a, b, atA, atB }
}

async function patch({ catalog, actor }: TestNode, body: object, ifMatch?: string): Promise<Flag> {
  const written = await catalog.flags.patch('default', 'x', body, { ...writeAs(actor), ...(ifMatch && { ifMatch }) })
  return written.value
}

const versionAt = ({ catalog }: TestNode) => catalog.flags.get('default', 'x')?.version

test('If-Match rejects a change based on a version that lacks a merged write', async () => {
  const { mesh, a, atA } = await startMerged()
  expect(versionAt(a)).toBe(atA.version)
  mesh.heal()
  await mesh.converged()
  await expect(patch(a, { fallthrough: { variation: 'off' } }, atA.version)).rejects.toMatchObject({
    code: 'VERSION_MISMATCH',
  })
  expect((await patch(a, { owner: 'us' }, versionAt(a))).fallthrough).toEqual({ variation: 'on' })
})

test('a node has a version once it has every write that made it, and keeps it when they are overwritten', async () => {
  const { mesh, a, b, atA, atB } = await startMerged()
  const has = ({ catalog }: TestNode, version: string) => hasVersion(catalog, 'default', 'x', version)
  expect([has(a, atA.version), has(a, atB.version)]).toEqual([true, false])
  expect([has(b, atA.version), has(b, atB.version)]).toEqual([false, true])
  mesh.heal()
  await mesh.converged()
  const merged = versionAt(a) as string
  const later = await patch(b, { enabled: false, fallthrough: { variation: 'off' }, owner: 'us' })
  await mesh.converged()
  for (const node of [a, b])
    for (const version of [atA.version, atB.version, merged, later.version]) expect(has(node, version)).toBe(true)
  expect(has(a, `f${later.version.slice(1)}`)).toBe(false)
})

test('a node has the version of a deletion after it, also if the flag was created again', async () => {
  const { mesh, a, b } = await startMerged()
  mesh.heal()
  await mesh.converged()
  mesh.cut()
  await a.catalog.flags.remove('default', 'x', writeAs(a.actor))
  const [deletion] = a.catalog.flags.history('default', 'x', 1)
  const has = ({ catalog }: TestNode) => hasVersion(catalog, 'default', 'x', deletion?.version ?? '')
  expect([has(a), has(b)]).toEqual([true, false])
  mesh.heal()
  await mesh.converged()
  expect(has(b)).toBe(true)
  await b.catalog.flags.create('default', base, writeAs(b.actor))
  await mesh.converged()
  expect([has(a), has(b)]).toEqual([true, true])
})

test('a rollback restores what had the version, be it the flag of one author or a merged one', async () => {
  const { mesh, a, b, atA } = await startMerged()
  mesh.heal()
  await mesh.converged()
  const merged = a.catalog.flags.get('default', 'x') as Flag
  await patch(b, { enabled: false, fallthrough: { variation: 'off' } })
  await mesh.converged()
  const rollback = async (version: string) =>
    (await a.catalog.flags.rollback('default', 'x', version, writeAs(a.actor))).value
  expect(await rollback(atA.version)).toMatchObject({ enabled: true, fallthrough: { variation: 'off' } })
  expect(await rollback(merged.version)).toMatchObject({ enabled: true, fallthrough: { variation: 'on' } })
  await expect(rollback(`${atA.version}${'0'.repeat(29)}`)).rejects.toMatchObject({ code: 'NOT_FOUND' })
})

test('the log marks an entry as a conflict though its later author changed another part in between', async () => {
  const { mesh, a, atB } = await startMerged()
  await patch(a, { offVariation: 'on' })
  mesh.heal()
  await mesh.converged()
  const history = a.catalog.flags.history('default', 'x')
  expect(history.filter(({ conflict }) => conflict).map(({ version }) => version)).toEqual([atB.version])
})

test('the log shows the merged flag as what a change replaced', async () => {
  const { mesh, a } = await startMerged()
  mesh.heal()
  await mesh.converged()
  await patch(a, { owner: 'us' })
  const [entry] = a.catalog.flags.history('default', 'x', 1)
  expect(entry && a.catalog.log.definitionBefore(entry)).toMatchObject({
    enabled: true,
    fallthrough: { variation: 'on' },
  })
})
