import { expect, test } from 'vitest'
import { writeAs } from '../support/write-as.ts'
import { createTestMesh, type TestNode } from './testbed.ts'

test('an undo restores a flag whose earlier entries have left a full log', async () => {
  const [{ catalog, actor }] = createTestMesh(1, { logEntriesMax: 8 }).nodes as [TestNode]
  const create = (flag: object) => catalog.flags.create('default', flag, writeAs(actor))
  await create({ key: 'base' })
  for (let i = 0; i < 8; i++) await catalog.segments.create('other', { key: `s${i}` }, writeAs(actor))
  await create({ key: 'top', prerequisites: [{ flag: 'base', variations: ['on'] }] })
  await catalog.importDocument({ flags: [{ key: 'new' }] }, 'replace', 'default', writeAs(actor))
  const version = catalog.flags.get('default', 'new')?.version ?? ''
  await catalog.undo({ version }, writeAs(actor))
  expect(['base', 'top', 'new'].filter((key) => catalog.flags.get('default', key))).toEqual(['base', 'top'])
})
