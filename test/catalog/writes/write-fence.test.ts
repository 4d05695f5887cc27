import { expect, test } from 'vitest'
import { WriteFence } from '../../../src/catalog/writes/write-fence.ts'
import type { Stamp } from '../../../src/crdt/stamp.ts'

test.each([
  ['a large write next to an unrelated edit is in order', { isLarge: true, edited: 'other', stored: 'ours' }, true],
  ['an edit of its own data is reported', { isLarge: true, edited: 'a', stored: 'ours' }, false],
  ['so is one that arrives after the store', { isLarge: true, edited: 'other', stored: 'theirs' }, false],
  ['so is a small write, which reserves nothing', { isLarge: false, edited: 'other', stored: 'ours' }, false],
])('after a lost turn, %s', async (_name, { isLarge, edited, stored }, isInOrder) => {
  let stamp = 'ours'
  const fence = new WriteFence({
    turns: { take: async () => ({ isUnanimous: true, extend: () => false, end() {} }) } as never,
    collection: {
      fault: () => undefined,
      get: () => ({ stamp }) as never,
      isOutdated: () => false,
      silentPeers: () => [],
    },
    reservations: { hasAny: false, cover: async () => false },
    feed: { activation: () => undefined, isActive: () => true },
    now: () => ({ monotonicMs: 0, wallMs: 0 }),
    delay: async () => {},
  })
  await fence.takeTurn()
  fence.beforeStore(['a', 'b'])
  fence.onPeerChange([edited])
  fence.afterStore(stamp as Stamp, isLarge)
  stamp = stored
  expect(fence.ranInOrder()).toBe(isInOrder)
})
