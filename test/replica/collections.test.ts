import { expect, test } from 'vitest'
import { seededRandom } from '../../src/base/random.ts'
import type { CollectionDeclaration } from '../../src/replica/collection-deps.ts'
import { countersProfile } from '../../src/replica/gossip/gossip-profile.ts'
import { type Address, type CollectionEffects, noNotes, type Replica } from '../../src/replica/ports.ts'
import { createReplica } from '../../src/replica/replica.ts'
import { readCollectionIndex } from '../../src/replica/wire/wire.ts'
import { EventQueue } from '../simulator/event-queue.ts'
import { bytes } from '../simulator/workload.ts'

const nothing: CollectionEffects = { append: () => {}, forget: () => {}, emit: () => {} }

interface Peer {
  readonly address: Address
  readonly replica: Replica
  /** The collection of each received message. */
  readonly heard: Set<number>
}

/** Creates replicas on a network without faults. `holds` is the number of collections of each. */
function meshOf(...holds: readonly number[]) {
  const queue = new EventQueue()
  const now = () => ({ monotonicMs: queue.nowMs, wallMs: Date.UTC(2026, 0, 1, 12) + queue.nowMs })
  const random = seededRandom(1)
  const peers = holds.map((count, i): Peer => {
    const self = `10.0.0.${i}:7946`
    const arrive = (to: Address, message: Uint8Array, take: (peer: Peer) => void) =>
      queue.after(1, () => {
        const peer = peers.find(({ address }) => address === to)
        peer?.heard.add(readCollectionIndex(message))
        if (peer !== undefined) take(peer)
      })
    const saved = (name: string): CollectionEffects => ({
      ...nothing,
      append: () => queue.after(1, () => replica.collection(name).onAppended(now(), 1)),
    })
    const more: CollectionDeclaration[] = ['second', 'third'].map((name) => ({
      name,
      effects: saved(name),
      profile: countersProfile,
    }))
    const replica: Replica = createReplica({
      self,
      id: `${i}`,
      random,
      effects: {
        sendPacket: (to, packet) => arrive(to, packet, (peer) => peer.replica.onPacket(now(), self, packet)),
        sendBulk: (to, frame) => arrive(to, frame, (peer) => peer.replica.onBulk(now(), self, frame)),
        isSending: () => false,
        setTimer: (timer, afterMs) => queue.after(afterMs, () => replica.onTimer(now(), timer)),
      },
      collections: [{ name: 'first', effects: saved('first') }, ...more],
    })
    for (const name of ['first', 'second', 'third'].slice(0, count))
      replica.collection(name).start(now(), { records: [], notes: noNotes })
    return { address: self, replica, heard: new Set() }
  })
  for (const { replica } of peers)
    for (const { address } of peers) replica.onMember(now(), { type: 'up', address, id: address })
  const run = (durationMs: number) => {
    const untilMs = queue.nowMs + durationMs
    while (queue.step(untilMs));
  }
  return { peers: peers as [Peer, Peer, Peer], now, run }
}

test('each collection has a root of its own, and what changes one moves no other', () => {
  const { peers, now, run } = meshOf(3, 3, 3)
  run(2_000)
  const [a, b] = peers
  const roots = () => ['first', 'second', 'third'].map((name) => b.replica.collection(name).root())
  const [first, second, third] = roots()
  a.replica.collection('second').publish(now(), [{ key: 'k', value: bytes('counted') }])
  run(60_000)
  expect(b.replica.collection('second').get('k')?.value).toEqual(bytes('counted'))
  expect(b.replica.collection('first').get('k')).toBeUndefined()
  expect(roots()).toEqual([first, a.replica.collection('second').root(), third])
  expect(a.replica.collection('second').root()).not.toBe(second)
})

test('a node that holds fewer collections goes on with those, and hears nothing of the others', () => {
  const { peers, now, run } = meshOf(3, 2, 1)
  run(2_000)
  const [newest, , oldest] = peers
  newest.replica.collection('first').write(now(), [{ key: 'rule', value: bytes('1') }])
  for (const name of ['second', 'third'])
    newest.replica.collection(name).publish(now(), [{ key: name, value: bytes('1') }])
  run(120_000)
  expect(oldest.replica.collection('first').get('rule')?.value).toEqual(bytes('1'))
  expect(peers.map(({ heard }) => [...heard].sort())).toEqual([[0, 1], [0, 1], [0]])
  expect(peers[1].replica.collection('second').get('second')?.value).toEqual(bytes('1'))
  expect(newest.replica.collection('third').peers()).toEqual([])
})

test('a collection that starts later than the node catches up from its peers', () => {
  const { peers, now, run } = meshOf(2, 2, 1)
  const [a, , late] = peers
  run(1_000)
  a.replica.collection('second').publish(now(), [{ key: 'k', value: bytes('before') }])
  run(300_000)
  late.replica.collection('second').start(now(), { records: [], notes: noNotes })
  run(10_000)
  expect(late.replica.collection('second').get('k')?.value).toEqual(bytes('before'))
})
