import { expect, test } from 'vitest'
import { ClientCensus, type ClientGroup } from '../../src/counters/client-census.ts'
import type { Stamp } from '../../src/crdt/stamp.ts'

const scope = { namespace: 'shop' }
const at = (wallMs: number) => ({ wallMs, monotonicMs: wallMs })
const streams = (count: number): ClientGroup => ['shop', 'production', 0, count]

/** Returns a process of the node `aaaaaaaa`. */
function processWith(run: number, groups: readonly ClientGroup[] = []): ClientCensus {
  const census = new ClientCensus(`aaaaaaaa0000000${run}`, 'node-a')
  census.feedFrom(() => groups)
  return census
}

function pass(from: ClientCensus, to: ClientCensus, wallMs: number): void {
  const stamp = wallMs.toString(16).padStart(32, '0') as Stamp
  for (const { key, value } of from.flush(at(wallMs))) to.take({ key, stamp, seen: stamp, value })
}

test.each([
  ['shutdown', 35_000],
  ['crash', 65_000],
])('after a %s, a restarted node gives its former clients %i ms, or time to poll', (event, waitMs) => {
  const next = processWith(2)
  const previous = processWith(1, [streams(3), ['shop', 'qa', 120_000, 1], ['other', 'qa', 0, 5]])
  if (event === 'shutdown') previous.stop(1)
  pass(previous, next, 1)
  expect(next.beforeStart(scope, 1)).toBeUndefined()
  const startMs = 86_400_000
  next.flush(at(startMs))
  const countAfter = (ms: number) => next.beforeStart(scope, startMs + ms)?.count
  expect([0, waitMs - 1, waitMs, 120_000, 141_000].map(countAfter)).toEqual([4, 4, 1, 1, 0])
  expect(next.beforeStart({ ...scope, environment: 'qa' }, startMs)?.count).toBe(1)
})

test('a node that restarts twice still counts the clients of its first process', () => {
  const [second, third] = [processWith(2), processWith(3)]
  pass(processWith(1, [streams(3)]), second, 1)
  pass(second, third, 2)
  third.flush(at(3))
  expect(third.beforeStart(scope, 3)?.count).toBe(3)
})

test('peers count the clients that a node had before it closed its streams, unless it is a member again', () => {
  const groups = [streams(3)]
  const [stopping, peer] = [processWith(1, groups), new ClientCensus('bbbbbbbb00000001', 'node-b')]
  pass(stopping, peer, 1)
  expect(peer.ofStopped(scope, 2, [])).toEqual([])
  stopping.stop(1_000)
  groups.length = 0
  pass(stopping, peer, 1_000)
  expect(peer.ofStopped(scope, 2_000, [])).toEqual([{ node: 'node-a', count: 3, forMs: 34_000, traces: [] }])
  expect(peer.ofStopped(scope, 2_000, ['aaaaaaaa12345678'])).toEqual([])
  expect(peer.ofStopped(scope, 36_000, [])).toEqual([])
})

test("peers count a crashed node's clients until their streams have timed out, or the node is back", () => {
  const id = 'aaaaaaaa12345678'
  const peer = new ClientCensus('bbbbbbbb00000001', 'node-b')
  pass(processWith(1, [streams(3)]), peer, 1)
  expect(peer.listCrashed(scope, 2)).toEqual([])
  peer.onMember({ type: 'down', id }, 100_000)
  expect(peer.listCrashed(scope, 160_000)).toEqual([{ id, node: 'node-a', count: 3, forMs: 5_000 }])
  expect(peer.listCrashed(scope, 165_000)).toEqual([])
  peer.onMember({ type: 'up', id }, 110_000)
  expect(peer.listCrashed(scope, 110_000)).toEqual([])
})

test('a node publishes more clients, but neither a few less nor none', () => {
  const groups: ClientGroup[] = []
  const census = processWith(1, groups)
  const published = [undefined, 100, 95, 100, 101, 50].map((count) => {
    if (count) groups[0] = streams(count)
    return census.flush(at(0)).length
  })
  expect(published).toEqual([0, 1, 0, 0, 1, 1])
})

test('clients of invented environments keep the census small, and still count', () => {
  const groups = Array.from({ length: 5_000 }, (_, i): ClientGroup => ['shop', `e${i}`, 0, 1])
  expect(processWith(1, groups).flush(at(0))[0]?.value?.length).toBeLessThan(2_000)
  const next = processWith(2)
  pass(processWith(1, groups), next, 1)
  next.flush(at(1))
  expect(next.beforeStart(scope, 1)?.count).toBe(5_000)
})
