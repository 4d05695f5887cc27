import { expect, test, vi } from 'vitest'
import { createDurableWrites } from '../../../src/catalog/writes/durable-writes.ts'
import { ServingPeers } from '../../../src/catalog/writes/serving-peers.ts'
import type { Stamp } from '../../../src/crdt/stamp.ts'
import type { Collection, ReplicaEvent } from '../../../src/replica/ports.ts'
import { writeAs } from '../../support/write-as.ts'

const stamp = '0'.repeat(32) as Stamp
const options = writeAs({ id: 'test', name: 'test', from: '' })
const mebibyte = new Uint8Array(2 ** 20)

/** Creates writes on a disk that does not respond, in simulated time. */
function createWrites(rootsOfPeers: readonly string[] = []) {
  let nowMs = 0
  let id = 0
  const timers: { readonly atMs: number; readonly ring: () => void }[] = []
  const peers = rootsOfPeers.map((root) => ({ root }))
  const collection = {
    peers: () => peers,
    root: () => 'own',
    write: vi.fn(() => ({ id: ++id, stamp })),
  } as unknown as Collection
  const servingPeers = new ServingPeers(collection, () => ({ monotonicMs: nowMs, wallMs: nowMs }))
  const writes = createDurableWrites({
    reservations: { reserve() {}, cancel() {} },
    collection,
    servingPeers,
    now: () => ({ monotonicMs: nowMs, wallMs: nowMs }),
    delay: (ms) => new Promise((ring) => timers.push({ atMs: nowMs + ms, ring })),
  })
  async function pass(ms: number): Promise<void> {
    for (const endMs = nowMs + ms; nowMs < endMs; nowMs += 50) {
      for (const timer of timers.filter(({ atMs }) => atMs <= nowMs)) {
        timers.splice(timers.indexOf(timer), 1)
        timer.ring()
      }
      await new Promise(setImmediate)
    }
  }
  /** Starts a write. `result` is the code of its error, 'stored', or 'waiting'. */
  function write(value: Uint8Array | null = null): { result: string } {
    const started = { result: 'waiting' }
    writes.write([{ key: 'a', value }], options).then(
      () => Object.assign(started, { result: 'stored' }),
      ({ code }) => Object.assign(started, { result: code }),
    )
    return started
  }
  /** Reports the result of a write, whose id is its position. */
  async function report(event: ReplicaEvent): Promise<void> {
    writes.onEvent(event)
    servingPeers.onEvent(event)
    await pass(50)
  }
  return { collection, writes, write, pass, report }
}

test('all writes are unconfirmed after ten silent seconds, and others rejected until the disk has stored them', async () => {
  const { writes, write, pass, report } = createWrites()
  const first = write()
  await pass(8_000)
  const second = write()
  await pass(1_950)
  expect([first.result, second.result]).toEqual(['waiting', 'waiting'])
  await pass(500)
  const rejected = write()
  await pass(50)
  const unconfirmed = 'WRITE_UNCONFIRMED'
  expect([first.result, second.result, rejected.result]).toEqual([unconfirmed, unconfirmed, 'STORAGE_UNAVAILABLE'])
  expect(() => writes.writeNothing(options)).toThrow('Nothing was stored')
  await report({ type: 'written', id: 1, stamp })
  expect(() => writes.writeNothing(options)).toThrow('Nothing was stored')
  await report({ type: 'written', id: 2, stamp })
  const third = write()
  await report({ type: 'written', id: 3, stamp })
  expect(third.result).toBe('stored')
  expect(await writes.writeNothing(options)).toEqual({ replicated: { nodes: 1, of: 1 } })
})

test('a slow disk delays writes, but does not fail them while it stores others', async () => {
  const { write, pass, report } = createWrites()
  const started = [write(), write(), write()]
  for (const id of [1, 2, 3]) {
    // First the records of a peer.
    await pass(9_000)
    await report({ type: 'appended' })
    await pass(9_000)
    await report({ type: 'appended' })
    await report({ type: 'written', id, stamp })
  }
  expect(started.map(({ result }) => result)).toEqual(['stored', 'stored', 'stored'])
})

test('a write without changes reports the nodes that have the current state', async () => {
  const { writes } = createWrites(['own', 'earlier', ''])
  expect(await writes.writeNothing(options)).toEqual({ replicated: { nodes: 2, of: 4 } })
})

test('a write that waits for one peer ends with its acknowledgement, long before the timeout', async () => {
  const { writes, pass, report } = createWrites(['', ''])
  const written = writes.write([{ key: 'a', value: null }], { ...options, ack: { ack: 'one', timeoutMs: 60_000 } })
  await report({ type: 'written', id: 1, stamp })
  await report({ type: 'served', name: stamp, lacking: [] })
  const results: unknown[] = []
  void written.then(async ({ replication }) => results.push((await replication)?.replicated))
  await pass(1_000)
  expect(results).toEqual([])
  await report({ type: 'acknowledged', stamp, by: '10.0.0.2:7946' })
  expect(results).toEqual([{ nodes: 2, of: 3 }])
})

test.each([
  [1, {}, 2_001],
  [12_000, {}, 14_000],
  [12_000, { timeoutMs: 60_000 }, 60_000],
])('peers have more time to serve a larger write: %i registers, %j', (length, ack, servedWithinMs) => {
  const { collection, writes } = createWrites([''])
  const changes = Array.from({ length }, (_, i) => ({ key: `k${i}`, value: null }))
  void writes.write(changes, { ...options, ack })
  expect(vi.mocked(collection.write).mock.lastCall?.[2]).toMatchObject({ servedWithinMs })
})

test('a write that fails after the response no longer blocks others', async () => {
  const { write, pass, report } = createWrites()
  const first = write()
  await pass(10_500)
  expect(first.result).toBe('WRITE_UNCONFIRMED')
  await report({ type: 'refused', id: 1, reason: 'the disk is gone' })
  const next = write()
  await pass(50)
  expect(next.result).toBe('waiting')
})

test('a large write delays others, by a second for each megabyte and while it is merged', async () => {
  const { write, pass, report } = createWrites()
  const large = write(mebibyte)
  const other = write()
  await pass(10_500)
  for (let part = 0; part < 2; part++) {
    await report({ type: 'changed', keys: ['a'], local: true, write: 1 })
    await pass(9_000)
  }
  expect([large.result, other.result]).toEqual(['waiting', 'waiting'])
  await report({ type: 'written', id: 1, stamp })
  await pass(10_500)
  expect([large.result, other.result]).toEqual(['stored', 'WRITE_UNCONFIRMED'])
})

test('a large write on the disk takes the time that the node needs to prepare it, and delays no other', async () => {
  const { write, pass, report } = createWrites()
  const large = write(mebibyte)
  await report({ type: 'changed', keys: ['a'], local: true, write: 1 })
  await pass(60_000)
  const other = write()
  await report({ type: 'written', id: 2, stamp })
  expect([large.result, other.result]).toEqual(['waiting', 'stored'])
  await report({ type: 'written', id: 1, stamp })
  expect(large.result).toBe('stored')
})
