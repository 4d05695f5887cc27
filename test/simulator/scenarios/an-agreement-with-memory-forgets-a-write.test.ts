import { expect, test } from 'vitest'
import { BenchReplica } from '../../replica/bench-replica.ts'
import { packetOf } from '../../replica/messages.ts'

/**
 * Found by seed 70225. A peer had received a write of a node but not stored it. Their roots were equal for a moment,
 * and then the peer lost the write in a crash. The node had recorded an agreement. When it returned after a long
 * absence, it considered its own write deleted and removed it.
 */
test('a peer that has not saved what it holds yet is no witness that the mesh has it', () => {
  const peer = '10.0.0.2:7946'
  const noteAfter = (durable: boolean) => {
    const bench = new BenchReplica()
    bench.up(peer)
    bench.write({ key: 'written here', value: new Uint8Array([1]) })
    bench.appended(bench.appends.length)
    bench.replica.onPacket(bench.now(), peer, packetOf(bench.now(), { root: bench.rules.root(), durable }))
    return bench.appends.at(-1)?.notes.lastContactWallMs
  }
  expect(noteAfter(true)).toBeGreaterThan(0)
  expect(noteAfter(false)).toBe(0)
})
