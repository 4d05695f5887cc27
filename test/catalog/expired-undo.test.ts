import { expect, test } from 'vitest'
import { createTestMesh, type TestNode } from './testbed.ts'

test('an undo restores a flag whose earlier entries have left a full log', async () => {
  const [{ catalog, actor }] = createTestMesh(1, { logEntriesMax: 8 }).nodes as [TestNode]
  const create = (flag: object) => catalog.flags.create('default', flag, { actor })
  await create({ key: 'base' })
  for (let i = 0; i < 8; i++) await catalog.segments.create('other', { key: `s${i}` }, { actor })
  await create({ key: 'top', prerequisites: [{ flag: 'base', variations: ['on'] }] })
  await catalog.importDocument({ flags: [{ key: 'new' }] }, 'replace', 'default', { actor })
  const version = catalog.flags.get('default', 'new')?.version ?? ''
  await catalog.undo({ version }, { actor })
  expect(['base', 'top', 'new'].filter((key) => catalog.flags.get('default', key))).toEqual(['base', 'top'])
})
