import { expect, test } from 'vitest'
import { decodePeers, encodePeers, type KnownPeer } from '../../../src/mesh/discovery/known-peers.ts'
import type { MemberView } from '../../../src/replica/ports.ts'
import { type Node, seen, untilAllSee } from '../../support/cluster/loopback-network.ts'
import { untilTrue } from '../../support/cluster/until.ts'
import { networkOf } from '../network-of.ts'

/** A seed without a node. The port is reserved for discard. */
const goneSeed = { seeds: [{ host: '127.0.0.1', port: 9 }] }

/** Returns what a node stores for its next run. */
function stored({ mesh }: Node): readonly KnownPeer[] {
  return decodePeers(encodePeers(mesh.membership.members(), mesh.membership.self))
}

function member(port: number, more: Partial<MemberView> = {}): MemberView {
  const id = port.toString(16).padStart(16, '0')
  const url = `http://10.0.0.1:${port}`
  return { id, name: `n${port}`, address: `10.0.0.1:${port}`, url, state: 'alive', incarnation: 1, ...more }
}

test('live, suspect and dead members are stored, but not those that have left, and not this node', () => {
  const members = [
    member(4, { state: 'dead' }),
    member(2),
    member(3, { state: 'suspect' }),
    member(5, { state: 'left' }),
  ]
  const text = encodePeers([...members, member(6, { id: member(1).id })], member(1))
  expect(decodePeers(text).map(({ address }) => address)).toEqual(['10.0.0.1:2', '10.0.0.1:3', '10.0.0.1:4'])
  expect(encodePeers(members.toReversed(), member(1))).toBe(text)
})

test('in a large mesh, live members are stored before dead ones', () => {
  const dead = Array.from({ length: 300 }, (_, i) => member(1_000 + i, { state: 'dead' }))
  const peers = decodePeers(encodePeers([...dead, member(2)], member(1)))
  expect(peers).toHaveLength(256)
  expect(peers.map(({ address }) => address)).toContain('10.0.0.1:2')
})

test('damaged entries are ignored', () => {
  const { id, name, address, url } = member(2)
  for (const text of ['', '{}', 'null', '[1, null, []]', JSON.stringify([[id, name, 'nowhere', url]])])
    expect(decodePeers(text)).toEqual([])
  expect(decodePeers(JSON.stringify([[], [id, name, address, url, 'more']]))).toEqual([{ id, name, address, url }])
})

test.concurrent('a restarted node with another address finds its peers although the seed is gone', async (context) => {
  const net = networkOf(context, goneSeed)
  const [a, b, c] = await net.startJoined(3)
  const peers = stored(c!)
  await net.kill(a!)
  await net.kill(c!)
  const again = await net.start({ nodeId: c!.options.nodeId }, peers)
  await untilAllSee([b!, again], 'alive')
  expect(again.mesh.isolated()).toBe(false)
})

test.concurrent('a node without multicast and seeds contacts no node, and waits for its peers', async (context) => {
  const net = networkOf(context)
  const [a, b] = await net.startJoined(2)
  const peers = stored(a!)
  await net.kill(a!)
  const again = await net.start({}, peers)
  expect(seen(again, b!)).toBe('dead')
  expect(again.mesh.isolated()).toBe(true)
  expect(again.mesh.counters().datagramsSent).toBe(0)
  // A node with a seed contacts its peers in the same moment.
  const seeking = await net.start(goneSeed, [member(9, { address: '127.0.0.1:9' })])
  expect(seeking.mesh.counters().datagramsSent).toBeGreaterThan(0)
  b!.mesh.membership.join([again.mesh.address])
  await untilAllSee([b!, again], 'alive')
  expect(again.mesh.isolated()).toBe(false)
})

test.concurrent('a node whose peers are gone is isolated until they are removed, also at its other peers', async (context) => {
  const net = networkOf(context, goneSeed)
  const peers = [member(9, { address: '127.0.0.1:9' })]
  const alone = await net.start({}, peers)
  expect(alone.mesh.isolated()).toBe(true)
  const other = await net.start({}, peers)
  other.mesh.membership.join([alone.mesh.address])
  await untilAllSee([alone, other], 'alive')
  expect(alone.mesh.isolated()).toBe(false)
  const listed = ({ mesh }: Node) => mesh.membership.members().some(({ address }) => address === '127.0.0.1:9')
  expect([alone, other].map(listed)).toEqual([true, true])
  expect(alone.mesh.forget(peers[0]!.id)).toBe(true)
  await untilTrue('both have removed it', () => ![alone, other].some(listed))
  await net.kill(other)
  await untilTrue('dead', () => seen(alone, other) === 'dead')
  expect(alone.mesh.isolated()).toBe(true)
  alone.mesh.forget(other.options.nodeId)
  expect(alone.mesh.isolated()).toBe(false)
  expect(stored(alone)).toEqual([])
})

test.concurrent('a peer that left in order while this node was stopped is not missing', async (context) => {
  const net = networkOf(context, goneSeed)
  const [a, b, c] = await net.startJoined(3)
  const peers = stored(c!)
  await net.kill(c!)
  net.nodes.splice(net.nodes.indexOf(b!), 1)
  await b!.mesh.stop()
  await untilTrue('left', () => seen(a!, b!) === 'left')
  const again = await net.start({ nodeId: c!.options.nodeId }, peers)
  await untilAllSee([a!, again], 'alive')
  await untilTrue('it has learned that the other one left', () => seen(again, b!) !== 'dead')
})
