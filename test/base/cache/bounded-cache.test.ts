import { expect, test } from 'vitest'
import { BoundedCache } from '../../../src/base/cache/bounded-cache.ts'

test('a full cache keeps the entries in use, while any number of others pass through it', () => {
  const cache = new BoundedCache<string, number>(10)
  cache.set('in use', -1)
  for (let i = 0; i < 1_000; i++) {
    cache.set(`once-${i}`, i)
    expect(cache.get('in use')).toBe(-1)
  }
  expect([...cache.values()]).toHaveLength(10)
  expect([cache.get('once-0'), cache.get('once-999')]).toEqual([undefined, 999])
})

test('a cache in which all entries are in use still drops one for a new entry, also after it was cleared', () => {
  const cache = new BoundedCache<number, number>(3)
  for (const _ of ['first', 'after clear']) {
    for (const key of [1, 2, 3, 4]) {
      cache.set(key, key)
      cache.get(key)
    }
    expect([...cache.values()]).toEqual([2, 3, 4])
    cache.clear()
  }
})
