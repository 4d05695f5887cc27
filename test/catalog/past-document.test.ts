import fc from 'fast-check'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { runAtOnce } from '../../src/base/pauses/steps.ts'
import { createMemoryCatalog } from '../support/in-memory/catalog.ts'
import { inputCount } from '../support/input-count.ts'
import { writeAs } from '../support/write-as.ts'

const actor = { id: 'ada', name: 'ada', from: '127.0.0.1' }
const startMs = Date.parse('2027-01-31T14:00:00Z')

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'], now: startMs })
})
afterEach(() => {
  vi.useRealTimers()
})

const numRuns = inputCount()

const step = fc.record({
  kind: fc.constantFrom('flag', 'segment'),
  key: fc.constantFrom('a', 'b', 'c'),
  namespace: fc.constantFrom('default', 'shop'),
  change: fc.constantFrom('put', 'put', 'delete', 'import'),
  size: fc.nat(9),
})

test('the export of an earlier time equals the export at that time', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 1, maxLength: 12 }), async (steps) => {
      const { catalog } = createMemoryCatalog()
      const exported = [runAtOnce(catalog.exportDocument())]
      for (const { kind, key, namespace, change, size } of steps) {
        vi.setSystemTime(Date.now() + 1_000)
        const store = kind === 'flag' ? catalog.flags : catalog.segments
        const body =
          kind === 'flag' ? { key, enabled: size > 4, description: `${size}` } : { key, included: [`${size}`] }
        if (change === 'import')
          await catalog.importDocument({ flags: [{ key, tags: [`${size}`] }] }, 'replace', namespace, writeAs(actor))
        else if (change === 'put') await store.put(namespace, key, body, writeAs(actor))
        else if (store.get(namespace, key)) await store.remove(namespace, key, writeAs(actor))
        exported.push(runAtOnce(catalog.exportDocument()))
      }
      vi.setSystemTime(Date.now() + 1_000)
      const firstMs = Date.now() - exported.length * 1_000
      for (const [index, document] of exported.entries())
        expect(await catalog.exportAt(firstMs + index * 1_000 + 500)).toEqual(document)
    }),
    { numRuns },
  )
})
