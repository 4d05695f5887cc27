import type { Written } from '../../src/catalog/ports.ts'
import { writeAs } from '../support/write-as.ts'

// @module-tag heavy

import fc from 'fast-check'
import { afterEach, expect, test, vi } from 'vitest'
import { runAtOnce } from '../../src/base/pauses/steps.ts'
import { decodeReplaced, encodeReplaced } from '../../src/catalog/audit-log/replaced-definition.ts'
import { rulesRetention } from '../../src/catalog/audit-log/rules-retention.ts'
import { createMemoryCatalog } from '../support/in-memory/catalog.ts'

afterEach(() => void vi.useRealTimers())

const ns = 'default'
const dayMs = 86_400_000
const options = writeAs({ id: 'a', name: 'a', from: '' })
const users = (prefix: string, length: number) => Array.from({ length }, (_, i) => `${prefix}-${i}`)
type Catalog = ReturnType<typeof createMemoryCatalog>['catalog']

const writes: Record<string, (catalog: Catalog) => Promise<Pick<Written<unknown>, 'replication'>>> = {
  'the deletion of a flag': ({ flags }) => flags.remove(ns, 'f', options),
  'a switch-off': ({ flags }) => flags.patch(ns, 'f', { enabled: false }, options),
  'the removal of an environment': ({ flags }) => flags.patch(ns, 'f', { environments: { qa: null } }, options),
  'a rename': (catalog) => catalog.rename({ namespace: ns, key: 'f', to: 'g' }, options),
  'a new list of users': ({ segments }) => segments.put(ns, 'short', { included: ['c'] }, options),
  'a new long list of users': ({ segments }) => segments.put(ns, 'long', { included: users('b', 15_000) }, options),
  'the deletion of a long segment': ({ segments }) => segments.remove(ns, 'long', options),
  'an import that deletes everything': (catalog) => catalog.importDocument({ flags: [] }, 'replace', ns, options),
}

const cases = Object.keys(writes).flatMap((name) => [
  { name, before: 91, after: 0 },
  { name, before: 60, after: 60 },
])

test.each(cases)(
  '$name after $before quiet days is shown and undone $after days later',
  async ({ name, before, after }) => {
    vi.useFakeTimers({ toFake: ['Date'] })
    const { catalog, replica } = createMemoryCatalog()
    function pass(days: number): void {
      vi.setSystemTime(Date.now() + days * dayMs + 1)
      catalog.onForgotten(replica.forgetExpired(rulesRetention({ sha256: () => '' }), Date.now()))
    }
    const flags = [{ key: 'f', enabled: true, rolloutPercentage: 30, environments: { qa: { enabled: false } } }]
    const segments = [
      { key: 'short', included: ['a', 'b'] },
      { key: 'long', included: users('a', 25_000) },
    ]
    await catalog.importDocument({ flags, segments }, 'merge', ns, options)
    const contentOf = ({ flags, segments }: Awaited<ReturnType<Catalog['exportAt']>>) => ({
      flags,
      segments: segments.map(({ key, included }) => [key, included?.toSorted().join()]),
    })
    const original = contentOf(runAtOnce(catalog.exportDocument()))
    pass(before)
    const earlierMs = Date.now() - 20 * dayMs
    const { stamp: version = '' } = await (await writes[name]!(catalog)).replication
    pass(after)

    const entries = catalog.log.query({ limit: 100 }).entries.filter((entry) => entry.before !== null)
    expect(entries).not.toEqual([])
    for (const entry of entries) {
      expect(['f', 'short', 'long']).toContain(entry.key)
      expect(runAtOnce(catalog.log.readDefinitions(entry)).before).toMatchObject({ key: entry.key })
    }
    expect(contentOf(await catalog.exportAt(earlierMs))).toEqual(original)
    await catalog.undo({ version }, options)
    expect(contentOf(runAtOnce(catalog.exportDocument()))).toEqual(original)
  },
)

test('a stored entry gives back any definition that it has replaced', () => {
  const stored = (value: unknown) => JSON.parse(Buffer.from(JSON.stringify(value)).toString())
  const text = fc.string({ unit: fc.constantFrom('a', '"', '\\', '😀', '😁') })
  const definition = fc.record({
    included: fc.array(text),
    variations: fc.dictionary(fc.constantFrom('2', '1', 'on'), text),
  })
  fc.assert(
    fc.property(definition, fc.option(definition), (before, after) => {
      expect(decodeReplaced(stored(encodeReplaced(before, after)), stored(after))).toEqual(stored(before))
    }),
  )
})
