import { expect, test } from 'vitest'
import { HybridClock } from '../../src/crdt/hybrid-clock.ts'
import { packHashes } from '../../src/crdt/record-hashes.ts'
import type { RegisterRecord } from '../../src/crdt/register.ts'
import { RegisterMap } from '../../src/crdt/register-map.ts'
import { makeStamp, noStamp, stampWallMsMax } from '../../src/crdt/stamp.ts'
import type { ConflictLog } from '../../src/replica/conflict-log.ts'
import { Counters } from '../../src/replica/counters.ts'
import type { PendingWrites } from '../../src/replica/pending-writes.ts'
import type { Effects, ReplicaEvent } from '../../src/replica/ports.ts'
import { RegisterMerger } from '../../src/replica/register-merger.ts'
import { keepAll, type Retention } from '../../src/replica/retention.ts'
import { bytes } from '../simulator/workload.ts'

const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000]
const noon = Date.UTC(2026, 6, 1, 12)
const at = (wallMs: number) => ({ monotonicMs: 0, wallMs })
/** Long after the full hour, so late records are accepted. */
const now = at(noon + 30 * minuteMs)

const recordOf = (key: string, wallMs = noon, value: Uint8Array | null = bytes('v')): RegisterRecord => ({
  key,
  stamp: makeStamp(wallMs, 0, 'f'.repeat(16)),
  seen: noStamp,
  value,
})

/** Creates the merger of a node. `forgotten` lists the keys that its disk removed, by call. */
function intakeWith(more: Partial<Retention> = {}, forgetsDeletions = true) {
  const [map, counters] = [new RegisterMap(), new Counters()]
  const [events, forgotten, unsaved, lost]: [ReplicaEvent[], (readonly string[])[], string[], string[]] = [
    [],
    [],
    [],
    [],
  ]
  const merger = new RegisterMerger({
    map,
    clock: new HybridClock(),
    pendingWrites: { noteUnsaved: (key: string) => void unsaved.push(key) } as PendingWrites,
    forgetsDeletions: () => forgetsDeletions,
    conflicts: {
      report: ({ loser }: { loser: RegisterRecord }) => void lost.push(loser.key),
    } as unknown as ConflictLog,
    effects: {
      emit: (event: ReplicaEvent) => void events.push(event),
      forget: (keys: readonly string[]) => void forgotten.push(keys),
    } as Effects,
    counters,
    retention: { ...keepAll(), ...more },
  })
  const counted = () => Object.fromEntries(Object.entries(counters.snapshot()).filter(([, count]) => count > 0))
  const keys = () => Array.from(map.records(), ({ key }) => key).sort()
  return { merger, map, events, forgotten, unsaved, lost, counted, keys }
}

/** Log registers, of which a node keeps the newest two. */
const windowOfTwo = { isCounted: (key: string) => key.startsWith('log'), newestMax: 2 }

test('what peers send is merged, to be saved, and told of where it changed something', () => {
  const { merger, events, unsaved, counted } = intakeWith()
  const [old, fresh] = [recordOf('k', noon - 1), recordOf('k')]
  expect(merger.absorb(now, [old, fresh, recordOf('l')])).toEqual([old, fresh, recordOf('l')])
  expect(merger.absorb(now, [old, fresh])).toEqual([])
  expect(events).toEqual([{ type: 'changed', keys: ['k', 'l'], local: false }])
  expect(unsaved).toEqual(['k', 'k', 'l'])
  expect(merger.absorb(now, [recordOf('malformed', stampWallMsMax + 1)])).toEqual([])
  expect(counted()).toEqual({ records_received: 6, records_applied: 3, records_malformed: 1 })
})

test('what is written here is told of with the name of its write, where that comes in pieces', () => {
  const { merger, events, unsaved, lost } = intakeWith()
  expect(merger.commit(now, [recordOf('k')])).toEqual([recordOf('k')])
  expect(merger.commit(now, [recordOf('k', noon - 1), recordOf('l')], 7)).toEqual([recordOf('l')])
  expect(events).toEqual([
    { type: 'changed', keys: ['k'], local: true },
    { type: 'changed', keys: ['l'], local: true, write: 7 },
  ])
  expect([unsaved, lost]).toEqual([[], ['k']])
})

test('what the disk held is taken silently; what is forged stays there, and what has no possible stamp does not', () => {
  const isGenuine = ({ key }: RegisterRecord) => key !== 'forged'
  const { merger, events, forgotten, counted, keys } = intakeWith({ isGenuine })
  merger.recover(now, [recordOf('k'), recordOf('forged'), recordOf('malformed', stampWallMsMax + 1)])
  expect([keys(), forgotten]).toEqual([['k'], [['malformed']]])
  expect(events).toEqual([{ type: 'forged', keys: ['forged'] }])
  expect(counted()).toEqual({ records_malformed: 1, records_forged: 1 })
  const clean = intakeWith()
  clean.merger.recover(now, [recordOf('k')])
  expect([clean.forgotten, clean.events, clean.counted()]).toEqual([[], [], {}])
})

test('a node computes the same digest if the storage has hashed the records', () => {
  const records = [recordOf('malformed', stampWallMsMax + 1), recordOf('k'), recordOf('é', noon, null)]
  const [hashing, hashed] = [intakeWith(), intakeWith()]
  hashing.merger.recover(now, records)
  hashed.merger.recover(now, records, packHashes(records))
  expect(hashed.map.root()).toBe(hashing.map.root())
  hashed.merger.forget(['k', 'é'])
  expect(hashed.map.root()).toBe(new RegisterMap().root())
})

test('a register from more than a day ahead is told of, whether a peer or the disk brings it', () => {
  const { merger, events, counted } = intakeWith()
  merger.recover(now, [recordOf('stored', now.wallMs + dayMs + 1)])
  expect(merger.stampLeadMs(now)).toBe(dayMs + 1)
  merger.absorb(now, [recordOf('k', now.wallMs + dayMs + 2), recordOf('l', now.wallMs + dayMs)])
  expect(events.filter(({ type }) => type === 'astray')).toEqual([
    { type: 'astray', key: 'stored', leadMs: dayMs + 1, count: 1 },
  ])
  expect([merger.stampLeadMs(now), merger.stampLeadMs(at(now.wallMs + 3 * dayMs))]).toEqual([dayMs + 2, 0])
  expect(counted()).toMatchObject({ stamps_astray: 2, stamps_from_future: 2 })
})

test.each(['before the genuine one', 'after the genuine one'])(
  'a forged entry that a peer sends %s is rejected, though it is stamped later',
  (when) => {
    const genuine = recordOf('log|x')
    const forged = recordOf('log|x', noon + 1, bytes('as it never was'))
    const { merger, map, events, counted } = intakeWith({ isGenuine: ({ value }) => value === genuine.value })
    const records = when === 'before the genuine one' ? [forged, genuine] : [genuine, forged]
    for (const record of records) expect(merger.absorb(now, [record])).toEqual(record === genuine ? [genuine] : [])
    expect(map.get('log|x')).toEqual(genuine)
    expect(events.filter(({ type }) => type === 'forged')).toEqual([{ type: 'forged', keys: ['log|x'] }])
    expect(counted()).toMatchObject({ records_forged: 1 })
  },
)

test('a genuine entry that comes again is checked no more', () => {
  let checks = 0
  const { merger } = intakeWith({ isGenuine: () => ++checks > 0 })
  for (let i = 0; i < 5; i++) merger.absorb(now, [recordOf('k')])
  expect(checks).toBe(1)
})

test('what has outlived its retention is dropped here and on the disk, and deletions are no change to tell', () => {
  const { merger, events, forgotten, counted, keys } = intakeWith({
    // The switch of a deleted flag is not needed.
    getRetentionMs: ({ key }, get) => (key.startsWith('switch of') && get(key.slice(10)) === undefined ? 0 : dayMs),
  })
  const old = noon - dayMs - 1
  merger.commit(now, [recordOf('k', old), recordOf('deleted', old, null), recordOf('young', old + 1)])
  merger.commit(now, [recordOf('switch of young', noon - 1), recordOf('switch of none', noon - 1)])
  events.length = 0
  merger.expire(at(noon - 1))
  expect(forgotten).toEqual([])
  merger.expire(at(noon))
  expect([keys(), forgotten]).toEqual([['switch of young', 'young'], [['k', 'deleted', 'switch of none']]])
  expect(events).toEqual([{ type: 'changed', keys: ['k', 'switch of none'], local: false }])
  expect(counted()).toMatchObject({ records_forgotten: 3 })
  merger.forget([])
  merger.forget(['unknown'])
  expect([forgotten.length, events.length]).toEqual([2, 1])
})

test('without a peer of an earlier release, a node takes and keeps tombstones of any age', () => {
  const { merger, forgotten, keys } = intakeWith({}, false)
  const deleted = recordOf('deleted', noon - 31 * dayMs, null)
  merger.absorb(at(noon), [deleted])
  merger.expire(at(noon))
  expect([keys(), forgotten]).toEqual([['deleted'], []])
})

test('for ten minutes after the full hour what has expired is not taken back, unless it replaces something', () => {
  const late = recordOf('deleted', noon - 30 * dayMs - 1, null)
  const takenAt = (wallMs: number, held: readonly RegisterRecord[] = []) => {
    const { merger, counted } = intakeWith()
    merger.commit(at(wallMs), held)
    const isTaken = merger.absorb(at(wallMs), [late]).length === 1
    expect(counted().records_expired).toBe(isTaken ? undefined : 1)
    return isTaken
  }
  expect([takenAt(noon), takenAt(noon + 10 * minuteMs - 1), takenAt(noon + 10 * minuteMs)]).toEqual([
    false,
    false,
    true,
  ])
  expect(takenAt(noon, [recordOf('deleted', noon - 31 * dayMs)])).toBe(true)
  expect(takenAt(noon - hourMs)).toBe(true)
})

test('a full window takes what is newer than its oldest entry, which goes, and rejects what is older', () => {
  const { merger, events, counted, keys } = intakeWith(windowOfTwo)
  merger.absorb(now, [recordOf('log|2', noon + 2), recordOf('log|3', noon + 3), recordOf('k', noon)])
  events.length = 0
  expect(merger.absorb(now, [recordOf('log|1', noon + 1)])).toEqual([])
  expect([events, counted().records_expired]).toEqual([[], 1])
  merger.absorb(now, [recordOf('log|4', noon + 4)])
  expect(keys()).toEqual(['k', 'log|3', 'log|4'])
  // A newer version of a stored entry removes no other.
  merger.absorb(now, [recordOf('log|3', noon + 5)])
  expect(keys()).toEqual(['k', 'log|3', 'log|4'])
  // One place is free again. `k` is not counted, so it frees none.
  merger.forget(['log|4', 'k'])
  merger.absorb(now, [recordOf('log|1', noon + 1), recordOf('log|2', noon + 2)])
  expect(keys()).toEqual(['log|2', 'log|3'])
})

test.each(['absorb', 'commit'] as const)(
  'what the window cut off by %s leaves the disk 256 at a time, with the next full hour, and at the next start',
  (take) => {
    const { merger, forgotten, counted } = intakeWith(windowOfTwo)
    const entries = Array.from({ length: 259 }, (_, i) => recordOf(`log|${i}`, noon + i))
    for (const entry of entries.slice(0, -1)) merger[take](now, [entry])
    expect(forgotten.map((keys) => keys.length)).toEqual([256])
    merger[take](now, entries.slice(-1))
    expect(forgotten).toHaveLength(1)
    merger.expire(now)
    merger.expire(now)
    expect(forgotten.slice(1)).toEqual([['log|256']])
    expect(counted()).toMatchObject({ records_forgotten: 257, records_displaced: 257 })

    const next = intakeWith(windowOfTwo)
    next.merger.recover(now, entries.slice(0, 3))
    expect(next.forgotten).toEqual([['log|0']])
  },
)

test('an entry that was cut off and written anew stays on the disk', () => {
  const { merger, forgotten } = intakeWith(windowOfTwo)
  for (const [i, key] of ['log|a', 'log|b', 'log|c', 'log|a'].entries()) merger.commit(now, [recordOf(key, noon + i)])
  merger.expire(now)
  expect(forgotten.splice(0)).toEqual([['log|b']])

  merger.commit(now, [recordOf('log|d', noon + 9)])
  merger.forget(['log|a'])
  merger.commit(now, [recordOf('log|c', noon + 10)])
  merger.expire(now)
  expect(forgotten).toEqual([['log|a']])
})
