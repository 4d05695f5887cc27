import { expect, test } from 'vitest'
import { packetBytesMax, rumorsMax } from '../../src/base/limits.ts'
import { seededRandom } from '../../src/base/random.ts'
import { packedBytesMax } from '../../src/crdt/delta.ts'
import type { RegisterMap } from '../../src/crdt/register-map.ts'
import { makeStamp, noStamp } from '../../src/crdt/stamp.ts'
import { Counters } from '../../src/replica/counters.ts'
import { Gossip } from '../../src/replica/gossip/gossip.ts'
import { type GossipProfile, lanProfile } from '../../src/replica/gossip/gossip-profile.ts'
import type { Content, Outbox } from '../../src/replica/gossip/outbox.ts'
import { type Peer, PeerTable } from '../../src/replica/gossip/peers.ts'
import type { CollectionTimer, Effects } from '../../src/replica/ports.ts'
import type { Rumor } from '../../src/replica/wire/wire-fields.ts'
import { packetOf } from './messages.ts'

const at = (monotonicMs: number) => ({ monotonicMs, wallMs: 0 })
const stampAt = (wallMs: number) => makeStamp(wallMs, 0, 'aaaaaaaaaaaaaaaa')
const rumorOf = (key: string, wallMs = 1, valueBytes = 1): Rumor => ({
  record: { key, stamp: stampAt(wallMs), seen: noStamp, value: new Uint8Array(valueBytes) },
  ask: null,
})
const rumorsOf = (count: number, valueBytes = 1) =>
  Array.from({ length: count }, (_, i) => rumorOf(`k${1_000 + i}`, 1, valueBytes))

/**
 * Creates the gossip of a node with the root `ours` and `peerCount` peers. `take` returns the messages sent since its
 * last call, with their recipients.
 */
function gossipAmong(peerCount: number, profile: Partial<GossipProfile> = {}) {
  const [peers, counters] = [new PeerTable(), new Counters()]
  for (let i = 0; i < peerCount; i++) peers.add(`peer-${100 + i}`, `${i}`)
  const sent: { readonly to: string; readonly content: Content }[] = []
  const timers: [CollectionTimer, number][] = []
  const outbox = {
    sendPacket: (now: ReturnType<typeof at>, to: readonly string[], content: Content) => {
      const largest = { ...content, others: 15 }
      const bytes = packetOf({ ...now, wallMs: Date.UTC(2026, 0) }, largest).length
      if (to.length > 0) expect(bytes).toBeLessThanOrEqual(packetBytesMax)
      sent.push(...to.map((address) => ({ to: address, content })))
    },
  }
  const gossip = new Gossip({
    self: 'me',
    effects: { setTimer: (timer: CollectionTimer, afterMs: number) => void timers.push([timer, afterMs]) } as Effects,
    random: seededRandom(1),
    map: { root: () => 'ours' } as RegisterMap,
    peers,
    outbox: outbox as unknown as Outbox,
    counters,
    profile: { ...lanProfile, ...profile },
  })
  /** Receives rumors from a peer, by default from a former member. */
  const hear = (now: ReturnType<typeof at>, rumors: readonly Rumor[], from = 'gone', toAll = false) =>
    gossip.spread(now, rumors, { from, toAll })
  const take = () => sent.splice(0)
  /** Runs the latest tick. */
  const tick = () => {
    const due = timers.findLast(([timer]) => timer.kind === 'gossip-tick')?.[0] as { atMs: number }
    gossip.onTickTimer(at(due.atMs), due.atMs)
    return take()
  }
  return { gossip, hear, peers, counters, timers, take, tick }
}

const receivers = (sent: readonly { to: string }[]) => [...new Set(sent.map(({ to }) => to))].sort()
const keysOf = (sent: readonly { content: Content }[]) =>
  sent.flatMap(({ content }) => (content.rumors ?? []).map(({ record }) => record.key))

test.each([
  [1, 1],
  [2, 2],
  [3, 3],
  [32, 3],
  [33, 4],
  [88, 4],
  [89, 5],
])(
  'among %i peers news go at once to %i: both neighbours in the ring, and as many more as it takes',
  (count, targets) => {
    const { hear, counters, take } = gossipAmong(count)
    hear(at(0), [rumorOf('k'), rumorOf('l')])
    const sent = take()
    expect(sent).toHaveLength(targets)
    expect(receivers(sent)).toHaveLength(targets)
    expect(receivers(sent)).toEqual(expect.arrayContaining(['peer-100', `peer-${99 + count}`]))
    expect(sent[0]?.content).toMatchObject({ rumors: [rumorOf('k'), rumorOf('l')], announcements: [] })
    expect(counters.snapshot().rumors_sent).toBe(2 * targets)
  },
)

test.each([
  [8, [60], 'four'],
  [9, [60, 100], 'eight'],
])('among %i peers news are repeated to three after %j ms, and dropped when told %s times', (count, waits) => {
  const { hear, timers, take, tick } = gossipAmong(count)
  hear(at(0), [rumorOf('k')])
  expect(take()).toHaveLength(3)
  for (const _ of waits) expect(receivers(tick())).toHaveLength(3)
  expect(timers.map(([, afterMs]) => afterMs)).toEqual(waits)
  expect(tick()).toEqual([])
})

test.each([
  [3, 3],
  [32, 32],
  [33, 32],
  [1_000, 32],
])('among %i peers a local write goes to %i at once, however recent the last push', (count, targets) => {
  const { gossip, hear, timers, take } = gossipAmong(count)
  hear(at(0), [rumorOf('k')])
  take()
  gossip.spread(at(1), [rumorOf('l')])
  expect(receivers(take())).toHaveLength(targets)
  expect(timers.every(([timer]) => timer.kind === 'gossip-tick')).toBe(true)
})

test('a rumor that its writer sends to all is only announced to both neighbours, until one has not shown that it has it', () => {
  const { gossip, hear, timers, take, tick } = gossipAmong(31)
  gossip.spread(at(0), [rumorOf('k')])
  expect(new Set(take().map(({ content }) => content.toAll))).toEqual(new Set([true]))
  hear(at(1_000), [rumorOf('l')], 'peer-110', true)
  expect([take(), timers.at(-1)]).toEqual([[], [{ kind: 'gossip-push' }, 10]])
  gossip.onPushTimer(at(1_010))
  const announced = { key: 'l', stamp: stampAt(1), ask: null }
  expect(take()).toEqual(
    ['peer-100', 'peer-130'].map((to) => ({ to, content: { rumors: [], announcements: [announced] } })),
  )
  gossip.hearAgain(announced, 'peer-100')
  expect(receivers(tick())).toContain('peer-130')
})

test('to hear news again counts as if they were told, but not to hear an older version', () => {
  const { gossip, hear, take, tick } = gossipAmong(8)
  hear(at(0), [rumorOf('k', 2), rumorOf('l', 2)])
  take()
  gossip.hearAgain(rumorOf('k', 2).record, 'gone')
  gossip.hearAgain(rumorOf('l', 1).record, 'gone')
  gossip.hearAgain(rumorOf('other').record, 'gone')
  expect(new Set(keysOf(tick()))).toEqual(new Set(['l']))
})

test('news are repeated until both neighbours in the ring have shown that they have them', () => {
  const { gossip, hear, counters, take, tick } = gossipAmong(9)
  hear(at(0), [rumorOf('k')])
  take()
  gossip.hearAgain(rumorOf('k').record, 'peer-100')
  const repeated = receivers(tick())
  expect([repeated.includes('peer-100'), repeated.includes('peer-108')]).toEqual([false, true])
  const sent = counters.snapshot().rumors_sent
  gossip.hearAgain(rumorOf('k').record, 'peer-108')
  expect([tick(), counters.snapshot().rumors_sent]).toEqual([[], sent])
})

test('a node that writes more than a hundred times a second leaves most of the spreading to its peers', () => {
  const { gossip, take } = gossipAmong(31)
  const sentBy = (ms: number) => {
    gossip.spread(at(ms), [rumorOf(`k${ms}`)])
    return take().length
  }
  const sent = Array.from({ length: 200 }, (_, ms) => sentBy(ms))
  expect(sent.slice(0, 20)).toEqual(Array(20).fill(31))
  expect(Math.max(...sent.slice(40))).toBe(3)
  expect(sentBy(1_000)).toBe(31)
})

test('who holds our root is told nothing, and where all do the news are dropped', () => {
  const { hear, peers, timers, take, tick } = gossipAmong(9)
  const agree = (some: readonly Peer[]) => {
    for (const peer of some) peer.root = 'ours'
  }
  agree(peers.all().slice(1))
  hear(at(0), [rumorOf('k')])
  expect([receivers(take()), receivers(tick())]).toEqual([['peer-100'], ['peer-100']])
  agree(peers.all())
  const armed = timers.length
  expect([tick(), timers.length]).toEqual([[], armed])
  timers.length = 0
  hear(at(1_000), [rumorOf('l')])
  expect([take(), timers]).toEqual([[], []])
})

test('news are not told to whom they came from', () => {
  const { hear, counters, take, tick } = gossipAmong(3)
  hear(at(0), [rumorOf('k')], 'peer-100')
  expect([receivers(take()), receivers(tick())]).toEqual(Array(2).fill(['peer-101', 'peer-102']))
  expect(counters.snapshot().rumors_sent).toBe(4)
})

test('what came from several goes out together, to each without its own', () => {
  const { gossip, hear, take } = gossipAmong(3)
  hear(at(0), [rumorOf('first')])
  take()
  hear(at(1), [rumorOf('a')], 'peer-100')
  hear(at(2), [rumorOf('b')], 'peer-101')
  gossip.onPushTimer(at(10))
  const targets = take().map(({ to, content }) => [to, ...keysOf([{ content }])])
  expect(targets.sort()).toEqual([
    ['peer-100', 'b'],
    ['peer-101', 'a'],
    ['peer-102', 'a', 'b'],
  ])
})

test('who has told us all that is due gets no empty packet', () => {
  const { gossip, hear, take, tick } = gossipAmong(2)
  hear(at(0), [rumorOf('first')])
  take()
  hear(at(1), [rumorOf('a')], 'peer-100')
  gossip.hearAgain(rumorOf('first').record, 'gone')
  gossip.hearAgain(rumorOf('first').record, 'gone')
  expect(tick().map(({ to, content }) => [to, keysOf([{ content }])])).toEqual([['peer-101', ['a']]])
})

test('news that everybody has told us before they are due are pushed no more', () => {
  const { gossip, hear, counters, timers, take } = gossipAmong(3)
  hear(at(0), [rumorOf('first')])
  hear(at(1), [rumorOf('k')])
  for (let times = 0; times < 4; times++)
    for (const key of ['first', 'k']) gossip.hearAgain(rumorOf(key).record, 'gone')
  take()
  const armed = timers.length
  gossip.onPushTimer(at(10))
  expect([take(), timers.length, counters.snapshot().rumors_sent]).toEqual([[], armed, 3])
})

test('news within 10 ms of others wait for the end of them, and the last value of a register is told alone', () => {
  const { gossip, hear, timers, take, tick } = gossipAmong(3)
  hear(at(0), [])
  hear(at(0), [rumorOf('k', 1)])
  expect(take()).toHaveLength(3)
  const pushes = () => timers.filter(([timer]) => timer.kind === 'gossip-push').map(([, afterMs]) => afterMs)
  for (const ms of [2, 4, 9]) hear(at(ms), [rumorOf('k', ms)])
  expect([take(), pushes()]).toEqual([[], [8]])
  gossip.onPushTimer(at(10))
  expect(take().map(({ content }) => content.rumors)).toEqual(Array(3).fill([rumorOf('k', 9)]))
  hear(at(19), [rumorOf('l')])
  expect([take(), pushes()]).toEqual([[], [8, 1]])
  gossip.onPushTimer(at(20))
  take()
  hear(at(30), [rumorOf('m')])
  expect(new Set(keysOf(take()))).toEqual(new Set(['m']))
  expect(new Set(keysOf(tick()))).toEqual(new Set(['k', 'l', 'm']))
})

test('one tick is in force, the earliest asked for', () => {
  const { gossip, hear, timers, take, tick } = gossipAmong(9)
  hear(at(0), [rumorOf('k')])
  hear(at(20), [rumorOf('l')])
  expect(timers).toEqual([[{ kind: 'gossip-tick', atMs: 60 }, 60]])
  take()
  gossip.onTickTimer(at(59), 59)
  expect(take()).toEqual([])
  expect(tick()).not.toEqual([])
  gossip.onTickTimer(at(60), 60)
  expect(take()).toEqual([])
  expect(timers.at(-1)).toEqual([{ kind: 'gossip-tick', atMs: 160 }, 100])
  // New rumors are repeated sooner than earlier ones.
  hear(at(70), [rumorOf('m')])
  expect(timers.at(-1)).toEqual([{ kind: 'gossip-tick', atMs: 130 }, 60])
})

test('a collection that is not eager tells everything with its next tick, and asks nobody to sync', () => {
  const { hear, timers, take, tick } = gossipAmong(9, { isEager: false, tickMs: 2_000 })
  hear(at(0), rumorsOf(65))
  for (let times = 0; times < 2; times++) hear(at(0), [rumorOf('k')])
  expect([take(), timers]).toEqual([[], [[{ kind: 'gossip-tick', atMs: 2_000 }, 2_000]]])
  expect(keysOf(tick())).toEqual(['k', 'k', 'k'])
})

test('who has more than 64 news at once asks others to sync instead, but not whom they came from', () => {
  const { hear, counters, timers, take } = gossipAmong(3)
  hear(at(0), rumorsOf(65), 'peer-101')
  expect(take()).toEqual(['peer-100', 'peer-102'].map((to) => ({ to, content: { syncHint: true } })))
  expect([counters.snapshot().nudges_sent, counters.snapshot().rumors_sent, timers]).toEqual([2, 0, []])
  hear(at(0), rumorsOf(64))
  expect(new Set(keysOf(take())).size).toBe(64)
})

test('one push carries 64 registers, and the rest goes with the tick', () => {
  const { gossip, hear, take, tick } = gossipAmong(3)
  hear(at(0), [rumorOf('first')])
  hear(at(1), rumorsOf(64))
  hear(at(1), [rumorOf('last')])
  take()
  gossip.onPushTimer(at(10))
  const pushed = new Set(keysOf(take()))
  expect([pushed.size, pushed.has('first'), pushed.has('last')]).toEqual([64, false, false])
  expect(keysOf(tick())).toContain('last')
})

test('of more news than may wait the oldest are dropped', () => {
  const { hear, counters, tick } = gossipAmong(3, { isEager: false })
  const spread = (key: string) => hear(at(0), [rumorOf(key)])
  for (let i = 0; i < rumorsMax; i++) spread(`k${i}`)
  expect(counters.snapshot().rumors_dropped).toBe(0)
  // A register that is written again moves to the end of the queue.
  spread('k0')
  spread('last')
  spread('k0')
  expect(counters.snapshot().rumors_dropped).toBe(1)
  const sentKeys = new Set(keysOf(tick()))
  expect(['k0', 'k1', 'k2'].map((key) => sentKeys.has(key))).toEqual([false, false, true])
})

test('packets are filled, and what fits none is announced', () => {
  const room = packetBytesMax - 40
  const overhead = packedBytesMax(rumorOf('k1000', 1, 0).record) + 2
  const packetsFor = (rumors: readonly Rumor[], profile: Partial<GossipProfile> = {}) => {
    const { hear, take } = gossipAmong(1, profile)
    hear(at(0), rumors)
    return take().map(({ content }) => [content.rumors?.length, content.announcements?.length])
  }
  expect(packetsFor(rumorsOf(1, room - overhead))).toEqual([[1, 0]])
  expect(packetsFor(rumorsOf(1, room - overhead + 1))).toEqual([[0, 1]])
  // Four rumors fill a packet with a quarter each. The next one is a byte too large.
  expect(packetsFor(rumorsOf(9, room / 4 - overhead))).toEqual([
    [4, 0],
    [4, 0],
    [1, 0],
  ])
  expect(packetsFor(rumorsOf(4, room / 4 - overhead + 1))).toEqual([
    [3, 0],
    [1, 0],
  ])
  // 22 rumors of 52 bytes each. Packets after the first take no more.
  expect(packetsFor(rumorsOf(60, 52 - overhead)).map(([count]) => count)).toEqual([22, 22, 16])
  expect(packetsFor([...rumorsOf(3, 5_000), rumorOf('small')])).toEqual([[1, 3]])
  expect(packetsFor(rumorsOf(1, 128 - overhead), { inlineBytesMax: 128 })).toEqual([[1, 0]])
  expect(packetsFor(rumorsOf(1, 129 - overhead), { inlineBytesMax: 128 })).toEqual([[0, 1]])
  // 31 bytes each.
  expect(packetsFor(rumorsOf(64, 5_000))).toEqual([
    [0, 37],
    [0, 27],
  ])
})

test('who wants to know is named with the news and with the announcement, and takes room', () => {
  const ask = { origin: `${'long.'.repeat(40)}:7946`, index: 3 }
  const { hear, take } = gossipAmong(1)
  hear(
    at(0),
    [...rumorsOf(10), ...rumorsOf(20, 5_000).slice(10)].map((rumor) => ({ ...rumor, ask })),
  )
  const contents = take().map(({ content }) => content)
  const asks = contents.flatMap(({ rumors = [], announcements = [] }) => [...rumors, ...announcements])
  expect(asks.map((rumor) => rumor.ask)).toEqual(Array(20).fill(ask))
  expect(contents.flatMap(({ announcements = [] }) => announcements)[0]).toEqual({
    key: 'k1010',
    stamp: stampAt(1),
    ask,
  })
})

test('without peers nothing waits to be told', () => {
  const { hear, peers, timers, take } = gossipAmong(0)
  hear(at(0), [rumorOf('k')])
  expect([take(), timers]).toEqual([[], []])
  peers.add('peer', 'id')
  hear(at(0), [rumorOf('l')])
  expect(keysOf(take())).toEqual(['l'])
})
