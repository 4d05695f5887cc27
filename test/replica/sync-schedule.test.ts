import { expect, test } from 'vitest'
import type { RegisterMap } from '../../src/crdt/register-map.ts'
import type { AntiEntropy } from '../../src/replica/exchange/anti-entropy.ts'
import { SyncSchedule } from '../../src/replica/exchange/sync-schedule.ts'
import { type GossipProfile, lanProfile } from '../../src/replica/gossip/gossip-profile.ts'
import type { Content, Outbox } from '../../src/replica/gossip/outbox.ts'
import { PeerTable } from '../../src/replica/gossip/peers.ts'
import type { CollectionTimer, Effects } from '../../src/replica/ports.ts'

/**
 * Creates a schedule in a map with the root `ours`, and records its requests. Random delays have their average length
 * unless `dice` changes them.
 */
function scheduleOf(more: Partial<GossipProfile> = {}, dice = { uint32: 2 ** 31 }) {
  const peers = new PeerTable()
  const map = { ownRoot: 'ours', root: () => map.ownRoot }
  const [timers, probed, opened]: [[CollectionTimer, number][], string[][], string[]] = [[], [], []]
  const antiEntropy = {
    isBusy: false,
    served: '',
    isServing: (address: string) => address === antiEntropy.served,
    open: (_: unknown, address: string) => void opened.push(address),
  }
  const probe = (_: unknown, to: string[], content: Content) => {
    expect(content).toEqual({ answer: true })
    probed.push(to)
  }
  const schedule = new SyncSchedule({
    map: map as unknown as RegisterMap,
    random: { uint32: () => dice.uint32 },
    effects: { setTimer: (timer: CollectionTimer, afterMs: number) => void timers.push([timer, afterMs]) } as Effects,
    peers,
    outbox: { sendPacket: probe } as unknown as Outbox,
    antiEntropy: antiEntropy as unknown as AntiEntropy,
    profile: { ...lanProfile, ...more },
  })
  const peer = (address: string) => peers.get(address) ?? peers.add(address, address)
  return { schedule, map, timers, probed, opened, antiEntropy, peer }
}

const at = (monotonicMs: number) => ({ monotonicMs, wallMs: 0 })
const due = (atMs: number, afterMs: number): [CollectionTimer, number] => [{ kind: 'sync-due', atMs }, afterMs]

test('roots are asked for, and a session is held, every so often whatever the roots say', () => {
  const { schedule, timers, probed, opened, antiEntropy, peer } = scheduleOf()
  schedule.start()
  expect(timers.splice(0)).toEqual([
    [{ kind: 'probe' }, 500],
    [{ kind: 'sync-routine' }, 15_000],
  ])
  schedule.onProbeTimer(at(0))
  schedule.onRoutineTimer(at(0))
  expect([probed.splice(0), opened]).toEqual([[], []])
  peer('a')
  timers.length = 0
  schedule.onProbeTimer(at(0))
  schedule.onRoutineTimer(at(0))
  expect([probed, opened]).toEqual([[['a']], ['a']])
  expect(timers).toEqual([
    [{ kind: 'probe' }, 1_000],
    [{ kind: 'sync-routine' }, 30_000],
  ])
  antiEntropy.isBusy = true
  schedule.onRoutineTimer(at(0))
  expect(opened).toEqual(['a'])
})

test('a large mesh asks for a quarter of the roots while it agrees, and for all of them after a change', () => {
  const { schedule, map, probed, peer } = scheduleOf()
  const probesInEight = () => {
    for (let i = 0; i < 8; i++) schedule.onProbeTimer(at(0))
    return probed.splice(0).length
  }
  for (let i = 0; i < 32; i++) schedule.onRoot(at(0), peer(`p${i}`), 'ours', false)
  expect(probesInEight()).toBe(8)
  peer('unheard')
  expect(probesInEight()).toBe(2)
  map.ownRoot = 'changed'
  expect(probesInEight()).toBe(8)
})

test('a node opens no session with a peer that it serves, but resumes when that session has ended', () => {
  const { schedule, opened, antiEntropy, peer } = scheduleOf()
  schedule.onRoot(at(0), peer('a'), 'theirs', false)
  antiEntropy.served = 'a'
  schedule.onDueTimer(at(50), 50)
  schedule.onRoutineTimer(at(50))
  expect(opened).toEqual([])
  antiEntropy.served = ''
  schedule.onEnd(at(60), peer('a'), 'done', 1)
  schedule.onDueTimer(at(110), 110)
  expect(opened).toEqual(['a'])
})

test('nodes that started together do not go on together', () => {
  const dice = { uint32: 0 }
  const { schedule, timers } = scheduleOf({}, dice)
  schedule.onRoutineTimer(at(0))
  dice.uint32 = 2 ** 32 - 1
  schedule.onRoutineTimer(at(0))
  expect(timers.map(([, afterMs]) => Math.round(afterMs))).toEqual([22_500, 37_500])
})

test('a difference has time to vanish: 50 ms at the first contact, and gossip its time later', () => {
  const { schedule, timers, opened, peer } = scheduleOf()
  schedule.onRoot(at(1_000), peer('new'), 'theirs', false)
  expect(timers.splice(0)).toEqual([due(1_050, 50)])
  // Not the current timer.
  schedule.onDueTimer(at(1_049), 1_049)
  expect(opened).toEqual([])
  schedule.onDueTimer(at(1_050), 1_050)
  expect(opened).toEqual(['new'])

  schedule.onRoot(at(2_000), peer('new'), 'ours', false)
  expect(peer('new').differsSinceMs).toBeNull()
  schedule.onRoot(at(2_100), peer('new'), 'theirs', false)
  schedule.onRoot(at(2_200), peer('new'), 'theirs', false)
  expect(timers.splice(0)).toEqual([due(2_475, 375)])
  // A peer with too many changes for gossip, or a waiting reader, makes the session start sooner.
  schedule.onRoot(at(2_210), peer('new'), 'theirs', true)
  expect(timers.splice(0)).toEqual([due(2_235, 25)])
  schedule.requestSync(at(2_220))
  expect(timers.splice(0)).toEqual([due(2_220, 1)])
  schedule.onDueTimer(at(2_220), 2_220)
  expect(opened).toEqual(['new', 'new'])
})

test('while a reader waits every difference is worth a session at once, for a second', () => {
  const { schedule, timers, probed, peer } = scheduleOf()
  peer('a')
  schedule.requestSync(at(1_000))
  expect(probed).toEqual([['a']])
  schedule.onDueTimer(at(1_000), 1_000)
  timers.length = 0
  schedule.onRoot(at(1_999), peer('a'), 'theirs', false)
  expect(timers.splice(0)).toEqual([due(1_999, 1)])
  schedule.onDueTimer(at(1_999), 1_999)
  schedule.onRoot(at(2_000), peer('b'), 'theirs', false)
  expect(timers).toEqual([due(2_050, 50)])
})

test('a root that is old is asked for again before a session is spent on it', () => {
  const { schedule, timers, probed, opened, peer } = scheduleOf()
  schedule.onRoot(at(0), peer('a'), 'theirs', false)
  schedule.onDueTimer(at(201), 50)
  expect([probed, opened, peer('a').awaitsAnswer]).toEqual([[['a']], [], true])
  expect(timers.at(-1)).toEqual(due(601, 400))
  schedule.onRoot(at(210), peer('a'), 'theirs', false)
  expect(timers.at(-1)).toEqual(due(210, 1))
  schedule.onDueTimer(at(410), 210)
  expect(opened).toEqual(['a'])
  // Only a response to the request ends the wait.
  schedule.onEnd(at(500), peer('a'), 'silent', 0)
  schedule.onRoot(at(510), peer('a'), 'theirs', false)
  expect(peer('a').syncNotBeforeMs).toBe(1_250)
})

test('of those that differ one is chosen whose time has come', () => {
  const { schedule, opened, peer } = scheduleOf()
  for (const address of ['a', 'waits']) schedule.onRoot(at(0), peer(address), 'theirs', false)
  peer('waits').syncNotBeforeMs = 51
  schedule.onDueTimer(at(50), 50)
  expect(opened).toEqual(['a'])
})

test('while a session goes on none is opened', () => {
  const { schedule, opened, antiEntropy, peer } = scheduleOf()
  schedule.onRoot(at(0), peer('a'), 'theirs', false)
  antiEntropy.isBusy = true
  schedule.onDueTimer(at(50), 50)
  expect(opened).toEqual([])
})

test('when our own map changes a peer differs once it has told its root anew', () => {
  const { schedule, map, timers, peer } = scheduleOf()
  schedule.onRoot(at(0), peer('a'), 'ours', false)
  map.ownRoot = 'newer'
  schedule.onEnd(at(10), peer('b'), 'busy', 0)
  expect(timers).toEqual([])
  schedule.onRoot(at(20), peer('a'), 'ours', false)
  expect(timers).toHaveLength(1)
})

test('a peer that is busy is left alone for a moment, one that is silent or has nothing for ever longer', () => {
  const { schedule, peer } = scheduleOf()
  const a = peer('a')
  schedule.onRoot(at(0), a, 'theirs', false)
  const waitsAfter = (outcome: 'busy' | 'silent' | 'done' | 'yielded', applied: number) => {
    a.syncNotBeforeMs = 0
    schedule.onEnd(at(1_000), a, outcome, applied)
    return [a.syncNotBeforeMs - 1_000, a.syncFailures]
  }
  expect(waitsAfter('busy', 0)).toEqual([250, 0])
  expect(waitsAfter('silent', 0)).toEqual([750, 1])
  expect([a.differsSinceMs, a.syncDueMs]).toEqual([0, 50])
  expect(waitsAfter('done', 0)).toEqual([1_500, 2])
  for (const ms of [3_000, 6_000, 11_250, 11_250]) expect(waitsAfter('silent', 0)[0]).toBe(ms)
  expect(waitsAfter('yielded', 0)).toEqual([-1_000, 6])
  expect(waitsAfter('done', 5)).toEqual([-1_000, 0])
  expect([a.differsSinceMs, a.syncDueMs]).toEqual([1_000, 1_050])
  Object.assign(a, { root: 'ours', differsSinceMs: null })
  expect(waitsAfter('done', 0)).toEqual([-1_000, 0])
  expect(a.differsSinceMs).toBeNull()
})

test('after a session that ended well a frugal collection rests', () => {
  const { schedule, timers, opened, peer } = scheduleOf({ restMs: 5_000 })
  schedule.onRoot(at(0), peer('a'), 'theirs', false)
  schedule.onDueTimer(at(50), 50)
  schedule.onEnd(at(100), peer('a'), 'done', 1)
  expect(timers.at(-1)).toEqual(due(5_100, 5_000))
  schedule.onRoot(at(5_099), peer('a'), 'theirs', false)
  schedule.onDueTimer(at(5_100), 5_100)
  expect(opened).toEqual(['a', 'a'])
  // A session that failed does not change the pause.
  schedule.onEnd(at(6_000), peer('a'), 'silent', 0)
  expect(timers.at(-1)).toEqual(due(6_750, 750))
})

test('a difference that was due before the rest waits for its end', () => {
  const { schedule, timers, opened, peer } = scheduleOf({ restMs: 5_000 })
  schedule.onRoot(at(0), peer('a'), 'theirs', false)
  schedule.onEnd(at(40), peer('b'), 'done', 1)
  schedule.onDueTimer(at(50), 50)
  expect([opened, timers.at(-1)]).toEqual([[], due(5_040, 4_990)])
})

test('a new member is greeted, and of very many only some', () => {
  const { schedule, probed, peer } = scheduleOf()
  schedule.onUp(at(0), peer('first'))
  for (let i = 0; i < 63; i++) peer(`${i}`)
  schedule.onUp(at(0), peer('late'))
  expect(probed).toEqual([['first']])
})

test.each([
  { greetedMax: 8, greeted: [['late']] },
  { greetedMax: 2, greeted: [] },
])('among nine peers, a new member is greeted by $greetedMax on average', ({ greetedMax, greeted }) => {
  const { schedule, probed, peer } = scheduleOf({ greetedMax })
  for (let i = 0; i < 8; i++) peer(`${i}`)
  schedule.onUp(at(0), peer('late'))
  expect(probed).toEqual(greeted)
})
