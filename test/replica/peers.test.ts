import { expect, test } from 'vitest'
import { randomInteger, seededRandom } from '../../src/base/random.ts'
import { type Peer, PeerTable } from '../../src/replica/gossip/peers.ts'

function tableOf(addresses: Iterable<string>): PeerTable {
  const table = new PeerTable()
  for (const address of addresses) table.add(address, `id of ${address}`)
  return table
}

const names = (peers: readonly Peer[]) => peers.map(({ address }) => address)
const numbered = (count: number) => Array.from({ length: count }, (_, i) => `peer-${i}`)
const always = (uint32: number) => ({ uint32: () => uint32 })

test('whoever comes and goes, those who are there are found, and stand in a ring in the order of their addresses', () => {
  const random = seededRandom(1)
  const table = new PeerTable()
  const there = new Set<string>()
  for (let i = 0; i < 500; i++) {
    const address = String.fromCharCode(97 + randomInteger(random, 26))
    if (randomInteger(random, 2) === 0) {
      table.add(address, address)
      there.add(address)
    } else {
      table.remove(address)
      there.delete(address)
    }
    const ring = [...there].sort()
    expect(names(table.all()).sort()).toEqual(ring)
    expect([table.size, table.get(address)?.address]).toEqual([there.size, there.has(address) ? address : undefined])
    // `m~` sorts after m.
    const after = ring.find((name) => name > 'm~') ?? ring[0]
    const before = ring.findLast((name) => name < 'm~') ?? ring.at(-1)
    expect(names(table.neighbours('m~'))).toEqual([...new Set([after, before])].filter((name) => name !== undefined))
  }
})

test('who is alone has no neighbours', () => {
  expect(new PeerTable().neighbours('a')).toEqual([])
})

test('who comes back is unheard', () => {
  const table = tableOf(['a', 'b'])
  Object.assign(table.get('a') as Peer, { root: 'known', syncFailures: 3, awaitsAnswer: true })
  const unheard = { root: '', lastHeardMs: Number.NEGATIVE_INFINITY, differsSinceMs: null }
  const never = {
    syncDueMs: 0,
    syncNotBeforeMs: 0,
    syncFailures: 0,
    awaitsAnswer: false,
    isLeaving: false,
    mayLackWrites: true,
  }
  expect(table.add('a', 'new')).toEqual({ address: 'a', id: 'new', ...unheard, ...never })
  expect(names(table.all()).sort()).toEqual(['a', 'b'])
})

test('as many different peers are picked as are wanted, or there are', () => {
  for (const size of [0, 1, 5, 24, 25, 500]) {
    const table = tableOf(numbered(size))
    const picked = names(table.pick(seededRandom(size), 3))
    expect(new Set(picked).size).toBe(Math.min(3, size))
    expect(picked.length).toBe(Math.min(3, size))
  }
})

test('the only one wanted is found in a small mesh, and in a large one looked for a few times', () => {
  const isLast = ({ address }: Peer) => address === 'peer-23'
  expect(names(tableOf(numbered(24)).pick(always(0), 3, isLast))).toEqual(['peer-23'])
  let looks = 0
  const isNone = () => ++looks < 0
  expect(tableOf(numbered(25)).pick(always(0), 3, isNone)).toEqual([])
  expect(looks).toBe(24)
})

test('every peer of a large mesh is picked as often as any other', () => {
  const table = tableOf(numbered(100))
  const random = seededRandom(2)
  const times = new Map<string, number>()
  for (let i = 0; i < 5_000; i++)
    for (const name of names(table.pick(random, 2))) times.set(name, (times.get(name) ?? 0) + 1)
  // The average is 100.
  expect(times.size).toBe(100)
  expect(Math.min(...times.values())).toBeGreaterThan(50)
  expect(Math.max(...times.values())).toBeLessThan(150)
})

test('people are told since when a peer differs, unless its root is equal to ours by now', () => {
  const table = tableOf(['a'])
  Object.assign(table.get('a') as Peer, { root: 'theirs', lastHeardMs: 9, differsSinceMs: 5 })
  const view = { address: 'a', id: 'id of a', root: 'theirs', lastHeardMonotonicMs: 9 }
  expect(table.views('ours')).toEqual([{ ...view, differsSinceMonotonicMs: 5 }])
  expect(table.views('theirs')).toEqual([{ ...view, differsSinceMonotonicMs: null }])
})
