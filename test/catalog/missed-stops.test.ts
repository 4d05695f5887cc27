import { expect, test } from 'vitest'
import { stopRegisterKey } from '../../src/base/register-keys.ts'
import { MissedStops } from '../../src/catalog/writes/stops/missed-stops.ts'
import { makeStamp } from '../../src/crdt/stamp.ts'

const key = stopRegisterKey({ namespace: 'default', key: 'pay', environment: 'default', id: 'a' } as never)

test.each([
  ['a short pause', 1_000, 500, 0, 0],
  ['a stop made after waking', 5_000, 5_001, 0, 0],
  ['an idle node', 5_000, 500, 0, 3],
  ['a long backlog', 5_000, 500, 20, 23],
  ['a saturated node', 5_000, 500, 1_000, 61],
])('protects a stop for the right number of ticks with %s', (_, pauseMs, stoppedMs, busyTicks, expected) => {
  let nowMs = 0
  const collection = { get: () => ({ stamp: makeStamp(stoppedMs, 0, '0'.repeat(16)) }) as never }
  const missed = new MissedStops(collection, () => ({ monotonicMs: nowMs, wallMs: nowMs }))
  missed.tick(0)
  nowMs += pauseMs
  missed.onPeerChange([key])
  let ticks = 0
  while (missed.list()?.has(key) && ticks < 100) {
    nowMs += 500
    missed.tick(Math.max(0, ++ticks - busyTicks))
  }
  expect(ticks).toBe(expected)
})
