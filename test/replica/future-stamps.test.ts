import { expect, test } from 'vitest'
import { stampToWallMs } from '../../src/base/register.ts'
import { makeStamp, noStamp, type Stamp, stampWallMsMax, wallMsMax } from '../../src/crdt/stamp.ts'
import { Simulation } from '../simulator/simulation.ts'
import { bytes } from '../simulator/workload.ts'
import { BenchReplica } from './bench-replica.ts'
import { packetOf } from './messages.ts'

const dayMs = 86_400_000
const yearMs = 365 * dayMs
const stranger = 'f'.repeat(16)
const peer = '10.0.0.2:7946'

function receive(bench: BenchReplica, key: string, stamp: Stamp): void {
  const rumors = [{ record: { key, stamp, seen: noStamp, value: bytes('theirs') }, ask: null }]
  bench.replica.onPacket(bench.now(), peer, packetOf(bench.now(), { rumors }))
}

test('a stamp beyond the year 2199 is dropped and counted, from a peer and from the disk, and stops no write', () => {
  const stray = { key: 'k', stamp: makeStamp(wallMsMax, 65_535, stranger), seen: noStamp, value: bytes('theirs') }
  const bench = new BenchReplica({ recovered: { records: [{ ...stray, key: 'stored' }] } })
  bench.up(peer)
  receive(bench, 'k', stray.stamp)
  receive(bench, 'k', makeStamp(stampWallMsMax + 1, 0, stranger))
  expect(bench.rules.size().values).toBe(0)
  expect(bench.rules.counters().records_malformed).toBe(3)
  // On disk, the record would override all later writes.
  expect(bench.forgotten).toEqual(['stored'])
  for (const key of ['k', 'stored', 'other']) bench.write({ key, value: bytes('ours') })
  bench.appended(3)
  for (const key of ['k', 'stored', 'other']) expect(bench.rules.get(key)?.value).toEqual(bytes('ours'))
})

test('what is announced with such a stamp is not asked for', () => {
  const bench = new BenchReplica()
  bench.up(peer)
  const announcements = [{ key: 'k', stamp: makeStamp(wallMsMax, 0, stranger), ask: null }]
  bench.replica.onPacket(bench.now(), peer, packetOf(bench.now(), { announcements }))
  expect(bench.frames.filter(({ message }) => message.kind === 'pull')).toEqual([])
})

test('a stamp of the last millisecond there is costs its own register, and no other', () => {
  const bench = new BenchReplica()
  bench.up(peer)
  receive(bench, 'k', makeStamp(stampWallMsMax, 65_535, stranger))
  expect(() => bench.write({ key: 'k', value: bytes('ours') })).toThrow(/last possible stamp/)
  const { stamp } = bench.write({ key: 'other', value: bytes('ours') })
  expect(stampToWallMs(stamp)).toBe(bench.now().wallMs)
})

test('a register from a century ahead is merged, told once a minute, and written just above by each of its writers', () => {
  const bench = new BenchReplica()
  bench.up(peer)
  const far = bench.now().wallMs + 100 * yearMs
  receive(bench, 'k', makeStamp(far, 7, stranger))
  receive(bench, 'l', makeStamp(far, 7, stranger))
  expect(bench.eventsOf('astray')).toEqual([{ type: 'astray', key: 'k', leadMs: 100 * yearMs, count: 1 }])
  expect(bench.rules.stampLeadMs(bench.now())).toBe(100 * yearMs)
  const stamps = ['k', 'l', 'k'].map((key) => bench.write({ key, value: bytes('ours') }).stamp)
  // The first write takes the peer's change of `l` along.
  bench.appended(4)
  expect(stamps.map((stamp) => stamp.slice(0, 16))).toEqual([8, 8, 9].map((counter) => makeStamp(far, counter, '')))
  // The two writes have different stamps at the same clock time, so that each gets its own acknowledgements.
  expect(new Set(stamps).size).toBe(3)
  expect(bench.rules.get('k')?.stamp).toBe(stamps[2])
  const other = bench.write({ key: 'other', value: bytes('ours') })
  expect(stampToWallMs(other.stamp)).toBe(bench.now().wallMs)
  bench.pass(61_000)
  receive(bench, 'm', makeStamp(far + 61_000, 7, stranger))
  expect(bench.eventsOf('astray').map(({ count }) => count)).toEqual([1, 5])
})

test('after a node whose clock was a year ahead, healthy nodes date their writes right, and all agree', () => {
  const simulation = new Simulation({ seed: 3, nodes: 3 })
  const [ahead, healthy] = [simulation.node(0), simulation.node(1)]
  simulation.run(3_000)
  ahead.clock.step(yearMs)
  // The peers have not reported the wrong clock yet, so the write succeeds.
  ahead.write([{ key: 'theirs', value: bytes('a year ahead') }])
  simulation.run(2_000)
  ahead.clock.correct(simulation.queue.nowMs)
  const over = healthy.write([{ key: 'theirs', value: bytes('over it') }])
  // Waits until the peers have received the corrected time.
  simulation.run(90_000)
  const concurrent = [ahead, simulation.node(2)].map((node) => node.write([{ key: 'theirs', value: bytes(node.id) }]))
  const others = simulation.running.map((node) => node.write([{ key: `of-${node.id}`, value: bytes('1') }]))
  for (const { stamp } of others) expect(stampToWallMs(stamp)).toBeLessThan(healthy.now().wallMs + 1_000)
  for (const { stamp } of concurrent) expect(stamp > over.stamp).toBe(true)
  simulation.run(1_000)
  simulation.converge(30_000)
  const winners = new Set(simulation.running.map((node) => node.rules.get('theirs')?.stamp))
  expect([...winners]).toEqual([concurrent.map(({ stamp }) => stamp).sort()[1]])
  // The same holds after a restart with the stored state.
  simulation.crash(ahead)
  simulation.start(ahead)
  const later = ahead.write([{ key: 'after', value: bytes('1') }])
  expect(stampToWallMs(later.stamp)).toBeLessThan(healthy.now().wallMs + 1_000)
})
