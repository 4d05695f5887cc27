import { expect, test } from 'vitest'
import { stampToWallMs } from '../../src/base/register.ts'
import { RegisterMap } from '../../src/crdt/register-map.ts'
import { makeStamp, noStamp } from '../../src/crdt/stamp.ts'
import { Acknowledgement } from '../../src/replica/acknowledgement.ts'
import { Counters } from '../../src/replica/counters.ts'
import type { Outbox } from '../../src/replica/gossip/outbox.ts'
import { PeerTable } from '../../src/replica/gossip/peers.ts'
import type { LocalWrite, PendingWrites } from '../../src/replica/pending-writes.ts'
import type { Effects, ReplicaEvent } from '../../src/replica/ports.ts'
import type { Ack } from '../../src/replica/wire/wire-fields.ts'

const now = { monotonicMs: 0, wallMs: 0 }
const stampAt = (wallMs: number) => makeStamp(wallMs, 0, 'aaaaaaaaaaaaaaaa')
const recordOf = (key: string, wallMs = 1) => ({ key, stamp: stampAt(wallMs), seen: noStamp, value: null })
const writeOf = (wallMs: number, ...keys: string[]): LocalWrite => {
  const records = keys.map((key) => recordOf(key, wallMs))
  return { id: wallMs, stamp: stampAt(wallMs), records, startedMs: 0, wantAck: true }
}

/**
 * Creates the acknowledgements of one node. Its disk contains all registers except `unsaved`. Also returns the writes
 * that peers have acknowledged, and the acks that this node has sent.
 */
function nodeWith(...peers: readonly string[]) {
  const [map, table, counters] = [new RegisterMap(), new PeerTable(), new Counters()]
  for (const peer of peers) table.add(peer, peer)
  const unsaved = new Set<string>()
  const acknowledged: [number, string][] = []
  const sent: [string, readonly Ack[]][] = []
  const emit = (event: ReplicaEvent) => {
    if (event.type === 'acknowledged') acknowledged.push([stampToWallMs(event.stamp), event.by])
  }
  const acknowledgement = new Acknowledgement({
    effects: { emit } as Effects,
    map,
    pendingWrites: { isSaved: (key: string) => !unsaved.has(key) } as PendingWrites,
    peers: table,
    outbox: {
      sendPacket: (_: unknown, [to]: [string], { acks }: { acks: Ack[] }) => void sent.push([to, acks]),
    } as unknown as Outbox,
    counters,
  })
  return { acknowledgement, map, table, counters, unsaved, acknowledged, sent }
}

test('a peer has a write when it has told of each of its registers, and is named once', () => {
  const { acknowledgement, counters, acknowledged } = nodeWith('a', 'b')
  acknowledgement.await(writeOf(5, 'k', 'l'))
  const hear = (from: string, ...indexes: number[]) =>
    acknowledgement.onAcks(
      from,
      indexes.map((index) => ({ stamp: stampAt(5), index })),
    )
  hear('a', 0, 0)
  hear('b', 1, 2)
  hear('stranger', 0, 1)
  acknowledgement.onAcks('b', [{ stamp: stampAt(6), index: 0 }])
  expect(acknowledged).toEqual([])
  hear('a', 1)
  hear('a', 1, 0)
  expect(acknowledged).toEqual([[5, 'a']])
  hear('b', 0)
  expect(acknowledged).toEqual([
    [5, 'a'],
    [5, 'b'],
  ])
  expect(counters.snapshot().acks_received).toBe(2 + 2 + 2 + 1 + 1 + 2 + 1)
})

test('a peer whose root is equal to ours has every write, and is named once', () => {
  const { acknowledgement, acknowledged } = nodeWith('a')
  acknowledgement.await(writeOf(5, 'k', 'l'))
  acknowledgement.await(writeOf(6, 'k'))
  acknowledgement.onAcks('a', [{ stamp: stampAt(6), index: 0 }])
  for (let times = 0; times < 2; times++) acknowledgement.onDurableRoot('a')
  acknowledgement.onAcks('a', [{ stamp: stampAt(5), index: 0 }])
  expect(acknowledged).toEqual([
    [6, 'a'],
    [5, 'a'],
  ])
})

test('of very many writes the oldest is no longer waited for', () => {
  const { acknowledgement, acknowledged } = nodeWith('a')
  for (let wallMs = 1; wallMs <= 1_025; wallMs++) acknowledgement.await(writeOf(wallMs, 'k'))
  for (const wallMs of [1, 2]) acknowledgement.onAcks('a', [{ stamp: stampAt(wallMs), index: 0 }])
  expect(acknowledged).toEqual([[2, 'a']])
})

test('who asks is told when the register is on the disk, and has the disk hurried for it once', () => {
  const { acknowledgement, counters, map, unsaved, sent } = nodeWith('writer')
  const ask = (key: string, wallMs: number, origin = 'writer') =>
    acknowledgement.onAckRequested(key, stampAt(wallMs), { origin, index: 3 })
  for (const key of ['saved', 'unsaved']) map.merge(recordOf(key, 5))
  unsaved.add('unsaved')
  // The node lacks newer versions of its registers. It ignores requests of non-members, because any sender can forge
  // them.
  expect([ask('none', 5), ask('saved', 6), ask('unsaved', 6), ask('saved', 5, 'stranger')]).toEqual(
    Array(4).fill(false),
  )
  acknowledgement.flush(now)
  expect(sent).toEqual([])
  expect([ask('saved', 5), ask('saved', 4), ask('unsaved', 5), ask('unsaved', 5)]).toEqual([false, false, true, false])
  // Another write of the register, which lost to the stored one.
  expect(ask('unsaved', 4)).toBe(true)
  acknowledgement.flush(now)
  acknowledgement.flush(now)
  const acks = [5, 4].map((wallMs) => ({ stamp: stampAt(wallMs), index: 3 }))
  expect(sent.splice(0)).toEqual([['writer', acks]])

  acknowledgement.onDurable(['other', 'unsaved'])
  acknowledgement.onDurable(['unsaved'])
  acknowledgement.flush(now)
  expect(sent).toEqual([['writer', acks]])
  expect(counters.snapshot().acks_sent).toBe(4)
})

test('what is owed to one writer goes out 40 at a time', () => {
  const { acknowledgement, map, sent } = nodeWith('a', 'b')
  map.merge(recordOf('k', 100))
  for (let wallMs = 1; wallMs <= 41; wallMs++)
    acknowledgement.onAckRequested('k', stampAt(wallMs), { origin: 'a', index: 0 })
  for (let wallMs = 51; wallMs <= 90; wallMs++)
    acknowledgement.onAckRequested('k', stampAt(wallMs), { origin: 'b', index: 0 })
  acknowledgement.flush(now)
  expect(sent.map(([to, acks]) => [to, acks.length])).toEqual([
    ['a', 40],
    ['a', 1],
    ['b', 40],
  ])
  expect(new Set(sent.flatMap(([, acks]) => acks.map(({ stamp }) => stamp))).size).toBe(81)
})

test('ten thousand asks wait for the disk and no more, until it has answered', () => {
  const { acknowledgement, map, unsaved } = nodeWith('a')
  const ask = (key: string) => acknowledgement.onAckRequested(key, stampAt(1), { origin: 'a', index: 0 })
  const keys = Array.from({ length: 10_002 }, (_, i) => `k${i}`)
  for (const key of keys) {
    map.merge(recordOf(key))
    unsaved.add(key)
  }
  expect(keys.map(ask).filter((isTaken) => isTaken)).toHaveLength(10_000)
  acknowledgement.onDurable(['k0'])
  expect([ask('k10000'), ask('k10001')]).toEqual([true, false])
})
