import { expect, test } from 'vitest'
import { seededRandom } from '../../src/base/random.ts'
import type { RegisterRecord } from '../../src/crdt/register.ts'
import { RegisterMap } from '../../src/crdt/register-map.ts'
import { makeStamp, noStamp } from '../../src/crdt/stamp.ts'
import { Counters } from '../../src/replica/counters.ts'
import { DeletionHorizon } from '../../src/replica/deletion-horizon.ts'
import { AntiEntropy, type SyncOutcome } from '../../src/replica/exchange/anti-entropy.ts'
import { frameBytesWanted } from '../../src/replica/exchange/record-frames.ts'
import { SyncSession } from '../../src/replica/exchange/sync-session.ts'
import type { Outbox } from '../../src/replica/gossip/outbox.ts'
import { PeerTable } from '../../src/replica/gossip/peers.ts'
import type { CollectionTimer, Effects, ReplicaEvent } from '../../src/replica/ports.ts'
import type { Frame, SyncFrame } from '../../src/replica/wire/wire-fields.ts'

const dayMs = 86_400_000
const left = 1_000 * dayMs
const now = { monotonicMs: 0, wallMs: left + 100 * dayMs }

const recordOf = (key: string, wallMs = now.wallMs, bytes = 1): RegisterRecord => ({
  key,
  stamp: makeStamp(wallMs, 0, 'aaaaaaaaaaaaaaaa'),
  seen: noStamp,
  value: new Uint8Array(bytes),
})
const recordsOf = (count: number, bytes = 1) =>
  Array.from({ length: count }, (_, i) => recordOf(`k${i}`, now.wallMs, bytes))

/**
 * Creates one side of sessions. Its frames wait in `sent`. `ended` lists the peer, the result and the number of changes
 * of each finished session.
 */
function nodeAt(self: string, records: readonly RegisterRecord[] = [], forgotAtWallMs = 0) {
  const [map, counters, horizon] = [new RegisterMap(), new Counters(), new DeletionHorizon(true)]
  for (const record of records) map.merge(record)
  horizon.advanceTo(forgotAtWallMs)
  const sent: { readonly to: string; readonly frame: Frame }[] = []
  const ended: [string, SyncOutcome, number][] = []
  const roots: string[] = []
  const events: ReplicaEvent[] = []
  const timers: [CollectionTimer, number][] = []
  const effects = {
    isSending: () => false,
    setTimer: (timer: CollectionTimer, afterMs: number) => void timers.push([timer, afterMs]),
    emit: (event: ReplicaEvent) => void events.push(event),
  }
  const sync = new AntiEntropy(
    {
      map,
      self,
      // Session ids are random. Each node gets its own seed, so that they differ.
      random: seededRandom(self.charCodeAt(0)),
      effects: effects as unknown as Effects,
      outbox: { sendFrame: (to: string, frame: Frame) => void sent.push({ to, frame }) } as unknown as Outbox,
      horizon,
      peers: new PeerTable(),
      counters,
      isMerging: () => false,
      isLog: (key) => key.startsWith('log'),
    },
    {
      admit: (_, received) => [...received],
      absorb: (_, received) => received.filter((record) => map.merge(record).changed),
      absorbAll: (at, _, listener) => listener.onEnd(at),
      onRoot: (_, from, root) => void roots.push(`${from} ${root}`),
      onEnd: (_, session, outcome, news) => void ended.push([session.peer, outcome, news.length]),
    },
  )
  const count = (name: string) => counters.snapshot()[name]
  const keys = () => Array.from(map.records(), ({ key }) => key).sort()
  return { self, sync, map, horizon, sent, ended, roots, events, timers, count, keys }
}

type Node = ReturnType<typeof nodeAt>

/** Delivers the oldest waiting frame of a node. Returns false if there is none. */
function carry(from: Node, ...nodes: readonly Node[]): boolean {
  const next = from.sent.shift()
  if (next === undefined) return false
  const to = nodes.find(({ self }) => self === next.to) as Node
  if (next.frame.kind === 'busy') to.sync.onBusy(now, from.self, next.frame.session)
  else to.sync.onFrame(now, from.self, next.frame as SyncFrame)
  return true
}

function carryAll(...nodes: readonly Node[]): void {
  while (nodes.some((node) => carry(node, ...nodes)));
}

/** An empty frame of a peer. */
const silence: SyncFrame = {
  kind: 'sync',
  session: 1,
  round: 0,
  root: 'root',
  wallMs: now.wallMs,
  more: false,
  done: false,
  goesOn: false,
  onlyLog: false,
  isJoining: false,
  remaining: 0,
  forgotAtWallMs: -1,
  summaries: [],
  lists: [],
  wants: [],
  records: [],
}
/** A frame of a peer that has more records to send. */
const filling = { ...silence, more: true, records: [recordOf('theirs')] }

const timeoutOf = (peer: string, round: number, session = 1) => ({
  kind: 'sync-timeout' as const,
  peer,
  session,
  round,
})

test('two nodes are equal after a session, and each knows what it brought', () => {
  const a = nodeAt('a', [recordOf('both'), recordOf('one')])
  const b = nodeAt('b', [recordOf('both'), recordOf('two'), recordOf('three')])
  a.sync.open(now, 'b')
  expect([a.sync.isBusy, b.sync.isBusy]).toEqual([true, false])
  carryAll(a, b)
  expect(a.map.root()).toBe(b.map.root())
  expect([a.ended, b.ended]).toEqual([[['b', 'done', 2]], [['a', 'done', 1]]])
  expect(a.events).toEqual([{ type: 'synced', with: 'b', received: 2, sent: 1 }])
  expect(b.events).toEqual([{ type: 'synced', with: 'a', received: 1, sent: 2 }])
  expect(a.roots.at(-1)).toBe(`b ${b.map.root()}`)
  expect([a.sync.isBusy, b.sync.isBusy]).toEqual([false, false])
  for (const [node, opened, sent] of [[a, 1, 1] as const, [b, 0, 2] as const]) {
    expect([node.count('syncs_started'), node.count('syncs_served')]).toEqual([opened, 1 - opened])
    expect([node.count('sync_records_sent'), node.count('sync_records_received')]).toEqual([sent, 3 - sent])
    expect([node.count('syncs_completed'), node.count('syncs_timed_out')]).toEqual([1, 0])
  }
})

test('a frame that comes twice or out of round is dropped, and one of a session that nobody knows', () => {
  const [a, b] = [nodeAt('a', recordsOf(3)), nodeAt('b')]
  a.sync.open(now, 'b')
  const opening = a.sent[0]!.frame as SyncFrame
  carry(a, b)
  b.sync.onFrame(now, 'a', opening)
  expect([b.count('frames_dropped_stale'), b.sent.length]).toEqual([1, 1])
  const response = b.sent[0]!.frame as SyncFrame
  a.sync.onFrame(now, 'b', { ...response, round: response.round + 1 })
  a.sync.onFrame(now, 'b', { ...response, session: response.session + 1 })
  a.sync.onFrame(now, 'c', response)
  expect([a.count('frames_dropped_stale'), a.sent, a.count('syncs_served')]).toEqual([1, [], 0])
  carryAll(a, b)
  expect(a.map.root()).toBe(b.map.root())
})

test('three sessions are served at once, others are told to come back, and may when one has ended', () => {
  // A map with one value and one deletion is not empty.
  const node = nodeAt('m', [recordOf('k'), { ...recordOf('deleted'), value: null }])
  const summaries = [{ bits: 8, prefix: 0, count: 1, fingerprint: { high: 1, low: 1 } }]
  const open = (from: string) => {
    node.sync.onFrame(now, from, { ...silence, summaries })
    return node.sent.splice(0).map(({ to, frame }) => [to, frame.kind, frame.kind === 'busy' && frame.session])
  }
  for (const peer of ['a', 'b', 'c']) expect(open(peer)).toEqual([[peer, 'sync', false]])
  expect(open('d')).toEqual([['d', 'busy', 1]])
  expect([node.count('syncs_served'), node.count('syncs_refused')]).toEqual([3, 1])
  node.sync.onFrame(now, 'b', { ...silence, round: 2, done: true })
  expect(node.ended).toEqual([['b', 'done', 0]])
  expect(open('d')).toEqual([['d', 'sync', false]])
})

test.each([
  ['a', 'b'],
  ['b', 'a'],
])('when %s and %s open sessions with each other at once, the one that a opened goes on', (first, second) => {
  const nodes = [nodeAt(first, [recordOf(first)]), nodeAt(second, [recordOf(second)])] as const
  nodes[0].sync.open(now, second)
  nodes[1].sync.open(now, first)
  // Both nodes send their first frame before they receive the other one.
  for (const node of nodes) carry(node, ...nodes)
  carryAll(...nodes)
  const [a, b] = first === 'a' ? nodes : [nodes[1], nodes[0]]
  expect(a.ended).toEqual([['b', 'done', 1]])
  expect(b.ended).toEqual([
    ['a', 'yielded', 0],
    ['a', 'done', 1],
  ])
  expect(a.map.root()).toBe(b.map.root())
  expect([a.sync.isBusy, b.sync.isBusy, a.count('syncs_refused'), b.count('syncs_refused')]).toEqual([
    false,
    false,
    1,
    0,
  ])
})

test('one that holds nothing gives way as well when both open sessions at once', () => {
  const [a, b] = [nodeAt('a', recordsOf(3)), nodeAt('b')]
  a.sync.open(now, 'b')
  b.sync.open(now, 'a')
  carryAll(a, b)
  expect(b.ended).toEqual([
    ['a', 'yielded', 0],
    ['a', 'done', 3],
  ])
})

test('a node that holds nothing is filled by one peer at a time', () => {
  const empty = nodeAt('m')
  for (const peer of ['a', 'b']) empty.sync.onFrame(now, peer, silence)
  expect(empty.ended).toEqual([
    ['a', 'done', 0],
    ['b', 'done', 0],
  ])
  const asking = { ...silence, summaries: [{ bits: 8, prefix: 0, count: 1, fingerprint: { high: 1, low: 1 } }] }
  empty.sent.length = 0
  for (const peer of ['a', 'b']) empty.sync.onFrame(now, peer, asking)
  expect(empty.sent.map(({ to, frame }) => [to, frame.kind])).toEqual([
    ['a', 'sync'],
    ['b', 'busy'],
  ])
  // It opens no session either, although the first records are still on their way.
  expect(empty.sync.isBusy).toBe(true)

  const opening = nodeAt('m')
  opening.sync.open(now, 'a')
  opening.sync.onFrame(now, 'b', asking)
  expect(opening.sent.map(({ to, frame }) => [to, frame.kind])).toEqual([
    ['a', 'sync'],
    ['b', 'busy'],
  ])
})

test('while a peer gives what it has no other session is opened or served, whoever opened that', () => {
  const serving = nodeAt('m', recordsOf(5))
  serving.sync.onFrame(now, 'a', filling)
  expect(serving.sync.isBusy).toBe(true)
  serving.sync.onFrame(now, 'b', silence)
  expect([serving.count('syncs_served'), serving.count('syncs_refused')]).toEqual([1, 1])

  const opened = nodeAt('m', recordsOf(5))
  opened.sync.open(now, 'a')
  const { session } = opened.sent[0]!.frame as SyncFrame
  opened.sync.onFrame(now, 'b', { ...silence, more: true })
  expect(opened.count('syncs_served')).toBe(1)
  opened.sync.onFrame(now, 'a', { ...filling, session, round: 1 })
  opened.sync.onFrame(now, 'c', silence)
  expect([opened.count('syncs_served'), opened.count('syncs_refused')]).toEqual([1, 1])
})

test('a peer that is busy ends the session that it was asked for, and no other', () => {
  const node = nodeAt('m', recordsOf(1))
  node.sync.onBusy(now, 'a', 1)
  node.sync.open(now, 'a')
  const { session } = node.sent[0]!.frame as SyncFrame
  node.sync.onBusy(now, 'b', session)
  node.sync.onBusy(now, 'a', session + 1)
  expect([node.ended, node.sync.isBusy]).toEqual([[], true])
  node.sync.onBusy(now, 'a', session)
  expect([node.ended, node.sync.isBusy, node.events]).toEqual([[['a', 'busy', 0]], false, []])
})

test('a session is over when nothing was heard for five seconds since its last frame', () => {
  const node = nodeAt('m', recordsOf(1))
  node.sync.open(now, 'a')
  const { session } = node.sent[0]!.frame as SyncFrame
  expect(node.timers).toEqual([[timeoutOf('a', 0, session), 5_000]])
  node.sync.onFrame(now, 'a', { ...silence, more: true, session, round: 1 })
  expect(node.timers.at(-1)).toEqual([timeoutOf('a', 2, session), 5_000])
  for (const stale of [timeoutOf('a', 0, session), timeoutOf('b', 2, session)]) node.sync.onTimeout(now, stale)
  expect([node.ended, node.count('syncs_timed_out')]).toEqual([[], 0])
  node.sync.onTimeout(now, timeoutOf('a', 2, session))
  expect([node.ended, node.count('syncs_timed_out'), node.count('syncs_completed')]).toEqual([
    [['a', 'silent', 0]],
    1,
    0,
  ])
  node.sync.onTimeout(now, timeoutOf('a', 2, session))
  expect(node.ended).toHaveLength(1)

  // The same holds for a session that the peer opened and stopped between frames without a response.
  node.sync.onFrame(now, 'a', { ...filling, goesOn: true })
  expect(node.timers.at(-1)).toEqual([timeoutOf('a', 0), 5_000])
  node.sync.onTimeout(now, timeoutOf('a', 0))
  expect([node.ended.at(-1), node.sync.isBusy]).toEqual([['a', 'silent', 1], false])
})

test('a frame that arrives after its timeout lengthens the next timeouts, and quick frames shorten them again', () => {
  const node = nodeAt('m', recordsOf(1))
  const open = (monotonicMs: number) => {
    node.sync.open({ ...now, monotonicMs }, 'a')
    return (node.sent.at(-1)!.frame as SyncFrame).session
  }
  const answer = (monotonicMs: number, session: number, round: number) =>
    node.sync.onFrame({ ...now, monotonicMs }, 'a', { ...silence, more: true, session, round })
  const first = open(0)
  node.sync.onTimeout({ ...now, monotonicMs: 5_000 }, timeoutOf('a', 0, first))
  answer(7_000, first, 1)
  const second = open(7_000)
  expect(node.timers.at(-1)).toEqual([timeoutOf('a', 0, second), 28_000])
  answer(33_000, second, 1)
  expect(node.timers.at(-1)).toEqual([timeoutOf('a', 2, second), 60_000])
  for (let round = 3; round < 60; round += 2) answer(33_000, second, round)
  expect(node.timers.at(-1)).toEqual([timeoutOf('a', 60, second), 5_000])
})

test('sessions end without a timeout when their peer leaves the mesh', () => {
  const node = nodeAt('m', recordsOf(1))
  node.sync.open(now, 'a')
  node.sync.onFrame(now, 'b', filling)
  for (const peer of ['a', 'b']) node.sync.onGone(now, peer)
  expect(node.ended).toEqual([
    ['a', 'silent', 0],
    ['b', 'silent', 1],
  ])
  expect(node.sync.isBusy).toBe(false)
})

test.each(['a', 'z'])('a new session of the peer %s replaces its abandoned session', (peer) => {
  const serving = nodeAt('m', recordsOf(5))
  serving.sync.onFrame(now, peer, filling)
  const opening = nodeAt('m', recordsOf(5))
  opening.sync.open(now, peer)
  opening.sync.onFrame(now, peer, { ...filling, session: (opening.sent[0]!.frame as SyncFrame).session, round: 1 })
  for (const node of [serving, opening]) {
    node.sync.onFrame(now, peer, { ...silence, session: 2 })
    expect(node.ended).toEqual([
      [peer, 'yielded', 1],
      [peer, 'done', 0],
    ])
  }
})

test('turns grow up to 1 MB while the peer answers quickly', () => {
  const [full, empty] = [nodeAt('a', recordsOf(30, frameBytesWanted)), nodeAt('b')]
  empty.sync.open(now, 'a')
  const framesPerTurn: number[] = []
  while (carry(empty, full)) {
    expect(full.sent.map(({ frame }) => (frame as SyncFrame).goesOn)).toEqual(
      full.sent.map((_, i) => i + 1 < full.sent.length),
    )
    framesPerTurn.push(full.sent.length)
    while (carry(full, empty));
  }
  expect(framesPerTurn.slice(0, 8)).toEqual([1, 1, 1, 2, 4, 8, 8, 5])
  expect(empty.map.root()).toBe(full.map.root())
})

test('turns shrink while the peer answers slowly', () => {
  const session = new SyncSession(new RegisterMap(), 1, 'a')
  const after = (ms: number) => {
    session.onSpeak(0)
    session.onAnswer(ms)
    return session.roundBytes / 1_024
  }
  expect([400, 1_000, 2_000, 2_000, 2_000, 2_000, 100].map(after)).toEqual([64, 64, 32, 16, 8, 8, 16])
})

test('a node that starts receives the log last, and is synchronized before it', () => {
  const [flags, log] = [
    ['f1', 'f2', 'f3'],
    ['log1', 'log2', 'log3'],
  ]
  const full = nodeAt(
    'a',
    [...log, ...flags].map((key) => ({ ...recordOf(key), value: new Uint8Array(30_000) })),
  )
  const empty = nodeAt('b')
  empty.sync.open(now, 'a')
  const progress: unknown[] = []
  while (empty.events.length === 0) {
    carry(empty, full)
    carry(full, empty)
    progress.push(empty.sync.joining())
  }
  expect(empty.keys().slice(0, 3)).toEqual(flags)
  expect(empty.keys()).not.toContain('log3')
  expect(progress).toContainEqual({ received: 1, expected: 3 })
  carryAll(full, empty)
  expect(empty.map.root()).toBe(full.map.root())
  expect(empty.sync.joining()).toBeNull()
})

test('a node that starts is not synchronized while it still has to request listed records', () => {
  const empty = nodeAt('b')
  empty.sync.open(now, 'a')
  const frame = { ...silence, session: (empty.sent[0]!.frame as SyncFrame).session, more: true, goesOn: true }
  const lists = [{ bits: 8, prefix: 0, fingerprints: ['0123456789abcdef'] }]
  empty.sync.onFrame(now, 'a', { ...frame, round: 1, lists })
  empty.sync.onFrame(now, 'a', { ...frame, round: 2, records: [recordOf('log1')], onlyLog: true })
  expect(empty.events).toEqual([])
})

test('records of a session that has ended count for the next one', () => {
  const [full, empty] = [nodeAt('a', recordsOf(1)), nodeAt('b')]
  empty.sync.open(now, 'a')
  carry(empty, full)
  const { session } = full.sent[0]!.frame as SyncFrame
  empty.sync.onTimeout(now, timeoutOf('a', 0, session))
  carry(full, empty)
  expect(empty.map.root()).toBe(full.map.root())
})

test.each(['copy', 'mesh'])('nothing merges if the peer can have forgotten a deletion, when the %s opens', (opener) => {
  const copy = nodeAt('copy', [recordOf('deleted', left), recordOf('kept', left), recordOf('written alone')], left)
  const mesh = nodeAt('mesh', [recordOf('kept', left), recordOf('new')], now.wallMs)
  const before = [copy.keys(), mesh.keys()]
  if (opener === 'copy') copy.sync.open(now, 'mesh')
  else mesh.sync.open(now, 'copy')
  carryAll(copy, mesh)
  expect([copy.keys(), mesh.keys()]).toEqual(before)
  expect(copy.events).toEqual([{ type: 'too-old', peer: 'mesh', doubtful: ['deleted'] }])
})

test('an old copy merges in its second session if the peer has a version of each old value', () => {
  const copy = nodeAt('copy', [recordOf('changed', left), recordOf('log', left), recordOf('written alone')], left)
  const mesh = nodeAt('mesh', [recordOf('changed'), recordOf('new')], now.wallMs)
  for (const outcome of ['unsettled', 'done']) {
    copy.sync.open(now, 'mesh')
    carryAll(copy, mesh)
    expect(copy.ended.at(-1)?.[1]).toBe(outcome)
  }
  expect([mesh.map.root(), copy.horizon.forgotAtWallMs]).toEqual([copy.map.root(), now.wallMs])
})

test('copies of the same age merge', () => {
  const nodes = ['a', 'b'].map((self) => nodeAt(self, [recordOf(self, left - 99 * dayMs)], left)) as [Node, Node]
  nodes[0].sync.open(now, 'b')
  carryAll(...nodes)
  for (const node of nodes) expect(node.keys()).toEqual(['a', 'b'])
})

test('a node takes no records from a peer that is behind it', () => {
  const mesh = nodeAt('mesh', [recordOf('new')], now.wallMs)
  mesh.sync.onFrame(now, 'copy', { ...filling, forgotAtWallMs: left })
  expect(mesh.keys()).toEqual(['new'])
})
