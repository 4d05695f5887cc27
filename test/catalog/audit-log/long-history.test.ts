import { expect, test } from 'vitest'
import { runAtOnce } from '../../../src/base/pauses/steps.ts'
import { compression } from '../../../src/node/compression.ts'
import { heavy } from '../../support/heavy.ts'
import { createMemoryCatalog } from '../../support/in-memory/catalog.ts'
import { writeAs } from '../../support/write-as.ts'

const options = writeAs({ id: 'test', name: 'test', from: '' })
const changes = 450

async function createHistory() {
  const counts = { decoded: 0 }
  const inflate: typeof compression.inflate = (...input) => {
    counts.decoded++
    return compression.inflate(...input)
  }
  const { catalog } = createMemoryCatalog({ compression: { ...compression, inflate } })
  const flags = Array.from({ length: 50 }, (_, i) => ({ key: `f${i}` }))
  await catalog.importDocument({ flags }, 'merge', 'default', options)
  const [importedMs, imported] = [Date.now(), runAtOnce(catalog.exportDocument())]
  await expect.poll(() => Date.now(), { interval: 1 }).toBeGreaterThan(importedMs)
  for (let i = 0; i < changes; i++) await catalog.flags.patch('default', 'f7', { description: String(i) }, options)
  counts.decoded = 0
  return { catalog, counts, imported, importedMs }
}

test('a past export reads each entry of a changed flag once, and none of other flags', heavy, async () => {
  const { catalog, counts, imported, importedMs } = await createHistory()
  expect(await catalog.exportAt(importedMs)).toEqual(imported)
  // Also the creation of the flag, and the oldest entry for the start of the log.
  expect(counts.decoded).toBeLessThan(changes + 10)
})

test('a search of the log lets writes pass, and returns the page of its start', async () => {
  const { catalog, counts } = await createHistory()
  const query = { limit: 200, key: 'f7' }
  const expected = catalog.log.query(query)
  counts.decoded = 0
  const search = catalog.log.search(query)
  expect(counts.decoded).toBe(1)
  await catalog.flags.patch('default', 'f8', { description: 'meanwhile' }, options)
  expect(await search).toEqual(expected)
})
