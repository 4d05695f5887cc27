import { expect, test } from 'vitest'
import { BenchReplica } from './bench-replica.ts'
import { packetOf } from './messages.ts'

const peer = '10.0.0.2:7946'

/** A node with one write that is on its disk, and that asks its peer whether it may leave. */
function leaving(): BenchReplica {
  const bench = new BenchReplica()
  bench.up(peer)
  bench.write({ key: 'k', value: new Uint8Array(1) })
  bench.appended(1)
  bench.rules.leave(bench.now(), 6_000)
  return bench
}

const ends = (bench: BenchReplica) => bench.eventsOf('handed-over').map(({ to }) => to)

test('only a peer that confirms a request counts, because earlier packets of a peer that stops too can be on their way', () => {
  const bench = leaving()
  const state = { root: bench.rules.root(), durable: true }
  bench.replica.onPacket(bench.now(), peer, packetOf(bench.now(), state))
  bench.replica.onPacket(bench.now(), peer, packetOf(bench.now(), { ...state, leaving: true, farewell: 2 }))
  expect(ends(bench)).toEqual([])
  const { farewell, leaving: isLeaving } = bench.packets.at(-1)?.message ?? {}
  expect(isLeaving).toBe(true)
  bench.replica.onPacket(bench.now(), peer, packetOf(bench.now(), { ...state, farewell }))
  expect(ends(bench)).toEqual([peer])
})

test('a peer of an earlier release has everything if it reports an equal root on disk', () => {
  const bench = leaving()
  const state = { root: bench.rules.root(), farewell: 0 }
  bench.replica.onPacket(bench.now(), peer, packetOf(bench.now(), { ...state, durable: false }))
  expect(ends(bench)).toEqual([])
  bench.replica.onPacket(bench.now(), peer, packetOf(bench.now(), { ...state, durable: true }))
  expect(ends(bench)).toEqual([peer])
})

test('a node confirms a request when its disk has what it had at that time', () => {
  const bench = new BenchReplica()
  bench.up(peer)
  bench.rules.publish(bench.now(), [{ key: 'k', value: new Uint8Array(1) }])
  const request = packetOf(bench.now(), { leaving: true, answer: true, farewell: 7 })
  const confirmed = () => bench.packets.filter(({ message }) => message.farewell === 7)
  bench.replica.onPacket(bench.now(), peer, request)
  expect(confirmed()).toEqual([])
  expect(bench.appends).toHaveLength(1)
  bench.appended(1)
  expect(confirmed()).toMatchObject([{ to: peer, message: { leaving: false, durable: true } }])
})

test('a node without peers leaves immediately', () => {
  const bench = new BenchReplica()
  bench.rules.leave(bench.now(), 6_000)
  expect(bench.eventsOf('handed-over')).toEqual([{ type: 'handed-over', to: null, unshared: 0 }])
})
