import { expect, test } from 'vitest'
import { changesRememberedMax } from '../../../src/base/limits.ts'
import type { CatalogChange } from '../../../src/catalog/ports.ts'
import { type RecentChanges, trackRecentChanges } from '../../../src/http/stream/recent-changes.ts'

/** Creates a catalog with only a root and change events. */
function fakeCatalog() {
  const listeners = new Set<(change: CatalogChange) => void>()
  let root = 'r0'
  return {
    root: () => root,
    ruleset: { flag: () => undefined, flags: () => [], segments: () => [] },
    onChange(listener: (change: CatalogChange) => void) {
      listeners.add(listener)
      return () => listeners.delete(listener)
    },
    listeners,
    change(next: string, key: string, version: string | null, namespace = 'default') {
      root = next
      const namespaces = new Map([[namespace, { flags: new Map([[key, version]]), segments: new Map() }]])
      for (const listener of listeners) listener({ root, namespaces, wasPrepared: false })
    },
  }
}

function flagsSince(recent: RecentChanges, root: string, namespace = 'default'): object | undefined {
  const change = recent.since(root, namespace)
  return change && Object.fromEntries(change.flags)
}

test('the changes since a root are combined into one, with the last change of each key', () => {
  const catalog = fakeCatalog()
  const recent = trackRecentChanges(catalog)
  catalog.change('r1', 'a', 'v1')
  catalog.change('r2', 'b', 'v2')
  catalog.change('r3', 'a', null)
  catalog.change('r4', 'c', 'v4', 'other')
  expect(flagsSince(recent, 'r0')).toEqual({ a: null, b: 'v2' })
  expect(flagsSince(recent, 'r1')).toEqual({ a: null, b: 'v2' })
  expect(flagsSince(recent, 'r2')).toEqual({ a: null })
  expect(flagsSince(recent, 'r4')).toEqual({})
  expect(flagsSince(recent, 'r3', 'other')).toEqual({ c: 'v4' })
  expect(flagsSince(recent, 'never')).toBeUndefined()
})

test('the root in force is known though no change led to it', () => {
  const catalog = fakeCatalog()
  const recent = trackRecentChanges(catalog)
  catalog.change('r1', 'a', 'v1')
  expect([recent.knows('r0'), recent.knows('r1'), recent.knows('r2')]).toEqual([true, true, false])
  catalog.root = () => 'r2'
  expect(recent.knows('r2')).toBe(true)
  expect(flagsSince(recent, 'r2')).toEqual({})
})

test('memory is bounded: a minimum number of changes is kept, and the oldest are dropped', () => {
  const catalog = fakeCatalog()
  const recent = trackRecentChanges(catalog)
  const count = 5 * changesRememberedMax
  for (let i = 1; i <= count; i++) catalog.change(`r${i}`, `k${i}`, 'v')
  expect(recent.knows(`r${count - changesRememberedMax}`)).toBe(true)
  expect(Object.keys(flagsSince(recent, `r${count - changesRememberedMax}`) ?? {})).toHaveLength(changesRememberedMax)
  expect(recent.knows(`r${count - 2 * changesRememberedMax - 1}`)).toBe(false)
  recent.stop()
  expect(catalog.listeners.size).toBe(0)
})
