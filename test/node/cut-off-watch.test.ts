import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { CutOffWatch, minoritySizeOf } from '../../src/node/cut-off/cut-off-watch.ts'
import { livePeer, loneNode } from '../support/in-memory/node-view.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'performance'] }))
afterEach(() => void vi.useRealTimers())

/** Returns a function that changes what the node sees, and resolves with whether it is then cut off. */
function watch() {
  const world = { live: 0, dead: 0, others: 0, agrees: false, isReady: false }
  const members = () =>
    Array.from({ length: world.live + world.dead }, (_, i) =>
      livePeer({ id: `${i}`, state: i < world.live ? 'alive' : 'dead' }),
    )
  const cutOff = new CutOffWatch({
    minoritySize: () => minoritySizeOf(loneNode({ members })),
    askBalancer: async () => world.others,
    agreesWithPeers: () => world.agrees,
    isActivating: () => false,
    logger: { info: () => undefined, warn: () => undefined },
  })
  void cutOff.start()
  return async (change: Partial<typeof world>, ms = 1_000) => {
    Object.assign(world, change)
    if (change.isReady) cutOff.onReady()
    await vi.advanceTimersByTimeAsync(ms)
    return cutOff.isCutOff
  }
}

test.each([
  ['one of three gives way', { live: 0, dead: 2, others: 2 }, true],
  ['two of five give way', { live: 1, dead: 3, others: 3 }, true],
  ['two of three serve', { live: 1, dead: 1, others: 1 }, false],
  ['equal halves serve', { live: 1, dead: 2, others: 2 }, false],
  ['the last node serves', { live: 0, dead: 2, others: 0 }, false],
])('in a partition, %s', async (_name, world, isCutOff) => {
  expect(await watch()(world)).toBe(isCutOff)
})

test.each([
  ['when it has caught up', { agrees: true }, 1_000],
  ['as soon as its start is complete', { isReady: true }, 0],
  ['after ten seconds without a synchronization', {}, 10_000],
])('a node that has its peers back serves %s', async (_name, change, ms) => {
  const after = watch()
  await after({ dead: 2, others: 2 })
  expect(await after({ live: 2, dead: 0, others: 0 })).toBe(true)
  expect(await after(change, ms)).toBe(false)
})
