import { expect, test } from 'vitest'
import { registersAtOnceMax } from '../../src/base/limits.ts'
import { makeStamp, noStamp } from '../../src/crdt/stamp.ts'
import { LargeWrites } from '../../src/replica/large-writes.ts'
import { MergeQueue } from '../../src/replica/merge-queue.ts'
import type { LocalWrite } from '../../src/replica/pending-writes.ts'
import type { CollectionTimer } from '../../src/replica/ports.ts'
import { BenchReplica } from './bench-replica.ts'
import { packetOf } from './messages.ts'

const now = { monotonicMs: 0, wallMs: 0 }
const stamp = makeStamp(1, 0, 'f'.repeat(16))
const writeOf = (id: number, count: number): LocalWrite => {
  const records = Array.from({ length: count }, (_, i) => ({ key: `k${i}`, stamp, seen: noStamp, value: null }))
  return { id, stamp, records, startedMs: 0, wantAck: false }
}

test('large writes are merged one after the other, a piece in each turn', () => {
  const steps: unknown[] = []
  const timers: [CollectionTimer, number][] = []
  const queue = new MergeQueue({ setTimer: (timer, afterMs) => void timers.push([timer, afterMs]) })
  const writes = new LargeWrites(queue, {
    // Every second register has lost to a newer write.
    merge: (_, records, { id }) => {
      steps.push([id, records.length, records[0]?.key])
      return records.filter((__, i) => i % 2 === 0)
    },
    end: (_, { id }, inForce) => void steps.push([id, 'ends', inForce.length]),
  })
  queue.onTimer(now)
  expect(timers).toEqual([])
  const small = writeOf(3, registersAtOnceMax)
  expect(writes.takeLarge([writeOf(1, 2 * registersAtOnceMax), small])).toEqual([small])
  writes.takeLarge([writeOf(2, registersAtOnceMax + 1)])
  expect(timers).toHaveLength(1)
  for (let turns = 0; turns < timers.length; turns++) queue.onTimer(now)
  expect(timers).toEqual(Array(4).fill([{ kind: 'merge' }, 0]))
  expect(steps).toEqual([
    [1, registersAtOnceMax, 'k0'],
    [1, registersAtOnceMax, `k${registersAtOnceMax}`],
    [1, 'ends', registersAtOnceMax],
    [2, registersAtOnceMax, 'k0'],
    [2, 1, `k${registersAtOnceMax}`],
    [2, 'ends', registersAtOnceMax / 2 + 1],
  ])
})

test('a large write is merged completely before changes of a peer that it can replace in part', () => {
  const bench = new BenchReplica()
  const count = 2 * registersAtOnceMax
  const peer = '10.0.0.2:7946'
  bench.up(peer)
  const older = makeStamp(bench.wallMs - 1_000, 0, 'f'.repeat(16))
  const hear = (...keys: string[]) => {
    const rumors = keys.map((key) => ({ record: { key, stamp: older, seen: noStamp, value: null }, ask: null }))
    bench.replica.onPacket(bench.now(), peer, packetOf(bench.now(), { rumors }))
  }
  const value = new Uint8Array(1)
  bench.write(...Array.from({ length: count }, (_, i) => ({ key: `k${i}`, value })))
  bench.appended(1)
  bench.replica.onTimer(bench.now(), { kind: 'merge', collection: 0 })
  expect(bench.rules.size().values).toBe(registersAtOnceMax)
  hear('single')
  expect(bench.rules.size().values).toBe(registersAtOnceMax)
  hear('k0', `k${count - 1}`)
  expect(bench.rules.size()).toEqual({ values: count, tombstones: 1 })
  const remote = bench.eventsOf('changed').filter(({ local }) => !local)
  expect(remote.map(({ keys }) => keys)).toEqual([['single']])
})
