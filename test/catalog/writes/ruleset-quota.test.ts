import { expect, test } from 'vitest'
import { writeAs } from '../../support/write-as.ts'
import type { TestNode } from '../testbed.ts'
import { createTestMesh } from '../testbed.ts'

const flag = (key: string, bytes: number) => ({ key, description: 'x'.repeat(bytes) })

/** Creates flags of 1 KB until one is rejected. Returns their number and the error. */
async function fill({ catalog, actor }: TestNode): Promise<{ count: number; refusal: unknown }> {
  for (let count = 0; ; count++) {
    const refusal = await catalog.flags
      .create('default', flag(`f-${count}`, 1_000), writeAs(actor))
      .catch((error) => error)
    if (refusal instanceof Error) return { count, refusal }
  }
}

test('a full ruleset rejects new flags, but existing ones can be changed, disabled and deleted', async () => {
  const [node] = createTestMesh(1, { rulesetBytesMax: 20_000 }).nodes as [TestNode]
  const { catalog, actor } = node
  const { count, refusal } = await fill(node)
  expect(refusal).toMatchObject({ code: 'RULESET_TOO_LARGE', message: expect.stringContaining('--ruleset-mb-max') })
  expect(catalog.ruleset.bytes()).toBeLessThanOrEqual(18_000)
  const document = { flags: [flag('imported', 1_000)] }
  await expect(catalog.importDocument(document, 'merge', 'default', writeAs(actor))).rejects.toMatchObject({
    code: 'RULESET_TOO_LARGE',
  })
  expect(catalog.ruleset.flags('default')).toHaveLength(count)

  await catalog.flags.patch('default', 'f-0', { description: 'y'.repeat(1_500) }, writeAs(actor))
  await expect(catalog.flags.patch('default', 'f-1', flag('f-1', 4_000), writeAs(actor))).rejects.toMatchObject({
    code: 'RULESET_TOO_LARGE',
  })
  await catalog.flags.patch('default', 'f-1', { enabled: false }, writeAs(actor))
  await catalog.flags.remove('default', 'f-2', writeAs(actor))
  await catalog.flags.remove('default', 'f-3', writeAs(actor))
  await catalog.flags.create('default', flag('f-new', 1_000), writeAs(actor))
})

test('a full node still merges changes from peers', async () => {
  const mesh = createTestMesh(2, { rulesetBytesMax: 5_000 })
  const [first, second] = mesh.nodes as [TestNode, TestNode]
  mesh.cut()
  await Promise.all([fill(first), second.catalog.flags.create('default', flag('other', 4_000), second)])
  mesh.heal()
  await mesh.converged()
  expect(first.catalog.ruleset.bytes()).toBeGreaterThan(5_000)
  expect(first.catalog.ruleset.bytes()).toBe(second.catalog.ruleset.bytes())
})
