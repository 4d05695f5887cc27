import { expect, test } from 'vitest'
import type { RegisterRecord } from '../../src/crdt/register.ts'
import { RegisterMap } from '../../src/crdt/register-map.ts'
import { makeStamp, noStamp } from '../../src/crdt/stamp.ts'
import { Counters } from '../../src/replica/counters.ts'
import { type LocalWrite, PendingWrites } from '../../src/replica/pending-writes.ts'
import type { Effects } from '../../src/replica/ports.ts'

const stampAt = (wallMs: number) => makeStamp(wallMs, 0, 'aaaaaaaaaaaaaaaa')
const recordOf = (key: string, wallMs: number): RegisterRecord => ({
  key,
  stamp: stampAt(wallMs),
  seen: noStamp,
  value: null,
})
const writeOf = (wallMs: number, ...keys: string[]): LocalWrite => ({
  id: wallMs,
  stamp: stampAt(wallMs),
  records: keys.map((key) => recordOf(key, wallMs)),
  startedMs: 0,
  wantAck: false,
})
const notes = { issued: stampAt(9), lastContactWallMs: 8, wallMs: 7 }

/**
 * Creates pending writes that wait 200 ms for more. `appends` lists the keys that the disk received, and `timers` the
 * requested delays.
 */
function journalOf({ saveMs = 200 } = {}) {
  const [map, counters] = [new RegisterMap(), new Counters()]
  const appends: string[][] = []
  const timers: number[] = []
  const held = { notes, isAlone: false }
  const effects = {
    append: (records: readonly RegisterRecord[], with_: unknown) => {
      expect(with_).toBe(held.notes)
      appends.push(records.map(({ key }) => key))
    },
    setTimer: ({ kind }: { kind: string }, afterMs: number) => {
      expect(kind).toBe('pendingWrites')
      timers.push(afterMs)
    },
  }
  const pendingWrites = new PendingWrites({
    effects: effects as unknown as Effects,
    map,
    counters,
    notes: () => held.notes,
    saveMs,
    isAlone: () => held.isAlone,
  })
  /** Merges a change of a peer, which must be saved. */
  const hear = (key: string, wallMs: number) => {
    map.merge(recordOf(key, wallMs))
    pendingWrites.noteUnsaved(key)
  }
  return { pendingWrites, map, counters, hear, appends, timers, held }
}

test("peers' changes wait for company, and go to the disk together", () => {
  const { pendingWrites, counters, hear, appends, timers } = journalOf()
  expect(pendingWrites.isIdle).toBe(true)
  hear('a', 1)
  hear('b', 1)
  expect([
    appends,
    timers.splice(0),
    pendingWrites.isIdle,
    pendingWrites.isSaved('a'),
    pendingWrites.isSaved('other'),
  ]).toEqual([[], [200], false, false, true])
  pendingWrites.onTimer()
  expect(appends).toEqual([['a', 'b']])
  expect(pendingWrites.onAppended(1, false)).toEqual({ writes: [], durableKeys: ['a', 'b'] })
  expect([pendingWrites.isIdle, pendingWrites.isSaved('a'), counters.snapshot().appends_failed]).toEqual([
    true,
    true,
    0,
  ])
  // The earlier timer finds nothing to save and does not restart.
  expect(timers.splice(0)).toEqual([1_000])
  pendingWrites.onTimer()
  expect([appends.length, timers]).toEqual([1, []])
  hear('c', 1)
  expect(timers).toEqual([200])
})

test("a local write reaches the disk after the peers' changes that it has seen", () => {
  const { pendingWrites, hear, appends } = journalOf()
  hear('a', 1)
  hear('b', 1)
  pendingWrites.write(writeOf(2, 'b'))
  // The write replaces the peer's change of `b`.
  expect(appends).toEqual([['a'], ['b']])
  hear('c', 1)
  pendingWrites.write(writeOf(3, 'd'))
  // The disk still works on the first batch.
  expect(appends).toEqual([['a'], ['b'], ['c'], ['d']])
})

test('rare saves happen every 30 seconds while no live peer has a copy', () => {
  const { pendingWrites, hear, appends, timers, held } = journalOf({ saveMs: 90_000 })
  hear('a', 1)
  pendingWrites.onTimer()
  pendingWrites.onTimer()
  expect(appends).toEqual([])
  pendingWrites.onTimer()
  expect(appends).toEqual([['a']])
  pendingWrites.onAppended(1, false)
  hear('b', 1)
  pendingWrites.onTimer()
  expect(appends).toHaveLength(1)
  // The last peer has ended.
  held.isAlone = true
  pendingWrites.onTimer()
  expect(appends).toEqual([['a'], ['b']])
  expect(new Set(timers)).toEqual(new Set([30_000]))
  // A failed append is repeated after a second, with or without peers.
  held.isAlone = false
  timers.length = 0
  pendingWrites.onTimer()
  pendingWrites.onAppended(1, true)
  pendingWrites.onTimer()
  expect(appends).toEqual([['a'], ['b'], ['b']])
})

test('a slow disk gets one batch at a time, and the rest in the next', () => {
  const { pendingWrites, hear, appends } = journalOf()
  hear('a', 1)
  pendingWrites.onTimer()
  hear('b', 1)
  pendingWrites.onTimer()
  expect(appends).toEqual([['a']])
  pendingWrites.onAppended(1, false)
  expect(appends).toEqual([['a']])
  pendingWrites.onTimer()
  expect(appends).toEqual([['a'], ['b']])
})

test('when somebody waits, the disk is asked at once, or as soon as it has answered', () => {
  const { pendingWrites, hear, appends } = journalOf()
  pendingWrites.flushSoon()
  expect(appends).toEqual([])
  hear('a', 1)
  pendingWrites.flushSoon()
  expect(appends).toEqual([['a']])
  hear('b', 1)
  pendingWrites.flushSoon()
  expect(appends).toEqual([['a']])
  pendingWrites.onAppended(1, false)
  expect(appends).toEqual([['a'], ['b']])
  // No request waits for this change.
  hear('c', 1)
  pendingWrites.onAppended(1, false)
  expect(appends).toHaveLength(2)
})

test('what a disk rejected is offered again a second later, and counts as unsaved until then', () => {
  const { pendingWrites, counters, hear, appends, timers } = journalOf()
  hear('a', 1)
  pendingWrites.flushSoon()
  pendingWrites.onTimer()
  timers.length = 0
  pendingWrites.onTimer()
  expect(timers.splice(0)).toEqual([1_000])
  expect(pendingWrites.onAppended(1, true)).toEqual({ writes: [], durableKeys: [] })
  expect([pendingWrites.isIdle, counters.snapshot().appends_failed]).toEqual([false, 1])
  pendingWrites.onTimer()
  expect(appends).toEqual([['a'], ['a']])
})

test('a rejection sets the timer where none is set', () => {
  const { pendingWrites, map, hear, timers } = journalOf()
  hear('a', 1)
  pendingWrites.flushSoon()
  map.forget('a')
  pendingWrites.saveAll()
  pendingWrites.onTimer()
  timers.length = 0
  pendingWrites.onAppended(1, true)
  expect(timers).toEqual([1_000])
})

test('a change that was overtaken while it was written is not saved yet', () => {
  const { pendingWrites, hear } = journalOf()
  hear('a', 1)
  hear('b', 1)
  pendingWrites.flushSoon()
  hear('a', 2)
  expect(pendingWrites.onAppended(1, false).durableKeys).toEqual(['b'])
  expect([pendingWrites.isSaved('a'), pendingWrites.isSaved('b')]).toEqual([false, true])
})

test('everything from peers is saved as a whole, so that the disk never has a part of a write', () => {
  const { pendingWrites, hear, appends } = journalOf()
  for (let i = 0; i < 4_001; i++) hear(`k${i}`, 1)
  pendingWrites.onTimer()
  pendingWrites.onAppended(1, false)
  expect(appends.map((keys) => keys.length)).toEqual([4_001])
  expect(pendingWrites.isIdle).toBe(true)
})

test('a node that stops hands all that is unsaved to the disk at once', () => {
  const { pendingWrites, hear, appends } = journalOf()
  // Only the notes.
  pendingWrites.saveAll()
  expect(appends.splice(0)).toEqual([[]])
  pendingWrites.onAppended(1, false)
  for (let i = 0; i < 4_001; i++) hear(`k${i}`, 1)
  pendingWrites.saveAll()
  expect(appends.map((keys) => keys.length)).toEqual([4_001])
  // Each register is saved only once, even if a request waits.
  pendingWrites.flushSoon()
  pendingWrites.onAppended(1, false)
  expect(appends).toHaveLength(1)
})

test('what was forgotten meanwhile is not saved', () => {
  const { pendingWrites, map, hear, appends } = journalOf()
  hear('a', 1)
  map.forget('a')
  pendingWrites.flushSoon()
  expect([appends, pendingWrites.isIdle]).toEqual([[], true])
  hear('b', 1)
  pendingWrites.flushSoon()
  map.forget('b')
  expect(pendingWrites.onAppended(1, false).durableKeys).toEqual([])
})

test('a write goes over what is newest of the register: in force, or under way', () => {
  const { pendingWrites, map, hear } = journalOf()
  expect(pendingWrites.lastStamp('k')).toBe(noStamp)
  hear('k', 3)
  expect(pendingWrites.lastStamp('k')).toBe(stampAt(3))
  const write = writeOf(5, 'k', 'l')
  pendingWrites.write(write)
  expect([pendingWrites.lastStamp('k'), pendingWrites.lastStamp('l'), pendingWrites.localsUnderWay]).toEqual([
    stampAt(5),
    stampAt(5),
    1,
  ])
  map.merge(recordOf('k', 6))
  expect(pendingWrites.lastStamp('k')).toBe(stampAt(6))
  expect(pendingWrites.onAppended(1, false)).toEqual({ writes: [write], durableKeys: [] })
  pendingWrites.settle(write.records, true)
  expect([pendingWrites.lastStamp('l'), pendingWrites.localsUnderWay]).toEqual([noStamp, 0])
})

test("a peer's change waits while a newer write of its register is under way, and is superseded by it", () => {
  const { pendingWrites, map, hear, appends } = journalOf()
  const write = writeOf(5, 'k', 'other')
  pendingWrites.write(write)
  hear('k', 3)
  hear('other', 6)
  pendingWrites.flushSoon()
  expect(appends).toEqual([['k', 'other'], ['other']])
  pendingWrites.onAppended(1, false)
  pendingWrites.settle(write.records, false)
  for (const record of write.records) map.merge(record)
  // The disk has the current value of `k`. The peer's change of the other register is not saved yet.
  expect([pendingWrites.isSaved('k'), pendingWrites.isSaved('other')]).toEqual([true, false])
})

test("a peer's change is saved after all where the newer write failed", () => {
  const { pendingWrites, hear, appends } = journalOf()
  const write = writeOf(5, 'k')
  pendingWrites.write(write)
  hear('k', 3)
  pendingWrites.onAppended(1, true)
  pendingWrites.settle(write.records, true)
  expect(pendingWrites.isSaved('k')).toBe(false)
  pendingWrites.flushSoon()
  expect(appends).toEqual([['k'], ['k']])
})

test('of two writes of a register the later is under way until the disk has answered for it', () => {
  const { pendingWrites } = journalOf()
  const [first, second] = [writeOf(5, 'k'), writeOf(6, 'k')]
  pendingWrites.write(first)
  pendingWrites.write(second)
  expect(pendingWrites.onAppended(2, false).writes).toEqual([first, second])
  pendingWrites.settle(first.records, false)
  expect(pendingWrites.lastStamp('k')).toBe(stampAt(6))
  pendingWrites.settle(second.records, false)
  expect(pendingWrites.lastStamp('k')).toBe(noStamp)
})

test('notes go to the disk by themselves, and settle nothing', () => {
  const { pendingWrites, hear, appends } = journalOf()
  pendingWrites.saveNotes()
  expect(appends).toEqual([[]])
  hear('a', 1)
  pendingWrites.flushSoon()
  expect(pendingWrites.onAppended(1, false)).toEqual({ writes: [], durableKeys: [] })
  expect(pendingWrites.onAppended(1, false).durableKeys).toEqual(['a'])
})

test('a stored time that was ahead is replaced once, without waiting for the next changes', () => {
  const { pendingWrites, hear, appends, held } = journalOf()
  held.notes = { ...notes, wallMs: 3_600_000 }
  pendingWrites.saveNotes()
  hear('a', 1)
  held.notes = notes
  for (let probe = 0; probe < 2; probe++) pendingWrites.correctTime()
  expect(appends).toEqual([[], []])
})
