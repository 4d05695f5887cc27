import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Now } from '../../../src/base/clock.ts'
import type { RegisterChange } from '../../../src/base/register.ts'
import type { Cell } from '../../../src/counters/evaluations/cells.ts'
import { EvaluationCounter } from '../../../src/counters/evaluations/evaluation-counter.ts'
import { encodeSlice, readCounts, readSliceEndMs } from '../../../src/counters/evaluations/slice.ts'
import { Flush } from '../../../src/counters/flush.ts'
import { usageCollection } from '../../../src/counters/usage-collection.ts'
import { type RegisterRecord, toHead } from '../../../src/crdt/register.ts'
import { makeStamp, noStamp } from '../../../src/crdt/stamp.ts'
import { scanCounts } from '../../../src/features/usage/model/read-counts.ts'
import { isExpired } from '../../../src/replica/retention.ts'
import { heavy } from '../../support/heavy.ts'
import { inputCount } from '../../support/input-count.ts'

const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000]
const cell: Cell = { namespace: 'default', environment: 'default', flag: 'f', variation: 'on', reason: 'STATIC' }
const getRetentionMs = usageCollection({ append: () => {}, forget: () => {}, emit: () => {} }).retention!.getRetentionMs

const never = Number.POSITIVE_INFINITY
const finestFrom = { minute: [0, 0], hour: [0, never], day: [never, never] } as const
const numbers = Array.from({ length: 30_001 }, (_, number) => number)

/** The registers of all nodes: every flushed one whose retention has not ended. */
class Held {
  readonly records = new Map<string, RegisterRecord>()
  readonly #get = (key: string) => this.records.get(key)

  take(wallMs: number, changes: readonly RegisterChange[]): void {
    const stamp = makeStamp(wallMs, 0, '0'.repeat(16))
    for (const { key, value } of changes) this.records.set(key, { key, value, seen: noStamp, stamp })
  }

  expire(wallMs: number): void {
    const gone = [...this.records.values()].filter((record) =>
      isExpired(record, wallMs, getRetentionMs(toHead(record), this.#get)),
    )
    for (const { key } of gone) this.records.delete(key)
  }

  sum(nowMs: number, resolution: 'minute' | 'hour' | 'day', fromMs = 0, onPause = () => {}): number {
    let sum = 0
    const collection = { records: () => this.records.values() }
    const [hoursFromMs, minutesFromMs] = finestFrom[resolution]
    const selectCell = () => (count: number) => {
      sum += count
    }
    const query = { fromMs, toMs: Number.POSITIVE_INFINITY, hoursFromMs, minutesFromMs, nowMs, selectCell }
    for (const _ of scanCounts(collection, query)) onPause()
    return sum
  }
}

test('counts of slices are the same after a journey', () => {
  const counts = fc.dictionary(fc.nat(30_000).map(String), fc.integer({ min: 1, max: 2 ** 50 }))
  fc.assert(
    fc.property(counts, fc.nat(1_440), fc.nat(30_000), (dictionary, minutes, from) => {
      const expected = new Map(Object.entries(dictionary).map(([cell, count]) => [Number(cell), count]))
      const bytes = encodeSlice({ fromMs: dayMs, untilMs: dayMs + minutes * minuteMs, counts: expected })
      const actual = new Map<number, number>()
      readCounts(bytes, numbers, (at, count) => actual.set(at, count))
      expect(actual).toEqual(expected)
      const some = new Map<number, number>()
      readCounts(bytes, numbers.slice(from, from + 3), (at, count) => some.set(from + at, count))
      expect(some).toEqual(new Map([...expected].filter(([cell]) => cell >= from && cell < from + 3)))
      expect(readSliceEndMs(bytes, dayMs)).toBe(dayMs + minutes * minuteMs)
    }),
  )
})

test('random bytes in the place of a slice end, and throw nothing', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 300 }), (bytes) => {
      let counts = 0
      readCounts(bytes, numbers, () => counts++)
      expect(counts).toBeLessThanOrEqual(32 * bytes.length)
    }),
  )
})

test('minutes become hours and days, and the sum stays correct at any time and after any crash', () => {
  const steps = fc.array(
    fc.record({
      waitMinutes: fc.constantFrom(1, 1, 1, 1, 7, 59, 61, 200, 1_500),
      count: fc.nat(5),
      end: fc.constantFrom('none', 'none', 'none', 'none', 'none', 'none', 'stop', 'kill', 'clock back'),
    }),
    { minLength: 50, maxLength: 400 },
  )
  fc.assert(
    fc.property(steps, (all) => {
      let runs = 0
      const newRun = () => `run-${runs++}`
      const held = new Held()
      let wallMs = Date.UTC(2026, 5, 1, 11, 58, 30)
      let counter = new EvaluationCounter(newRun, wallMs)
      let counted = 0
      // The clock of readers and stamps never goes back.
      let meshMs = wallMs
      for (const { waitMinutes, count, end } of all) {
        wallMs += waitMinutes * minuteMs
        meshMs = Math.max(meshMs, wallMs)
        const now = { monotonicMs: wallMs, wallMs }
        if (count > 0) counter.add(cell, count)
        counted += count
        held.take(meshMs, counter.flush(now, end === 'stop'))
        held.expire(meshMs)
        if (end === 'clock back') wallMs -= 3 * hourMs
        else if (end !== 'none') counter = new EvaluationCounter(newRun, wallMs)
        if (wallMs > Date.UTC(2026, 7, 25)) break
        for (const resolution of ['minute', 'hour', 'day'] as const) expect(held.sum(meshMs, resolution)).toBe(counted)
      }
    }),
    { numRuns: inputCount(40) },
  )
})

test('a node that counts for 100 days holds minutes of 2 hours, hours of 7 days and days of 90', heavy, () => {
  const held = new Held()
  let wallMs = Date.UTC(2026, 5, 1)
  const counter = new EvaluationCounter(() => 'run', wallMs)
  for (let minutes = 0; minutes < 100 * 24 * 60; minutes += 10) {
    wallMs += 10 * minuteMs
    counter.add(cell, 1)
    held.take(wallMs, counter.flush({ monotonicMs: wallMs, wallMs }, false))
    if (minutes % 60 === 0) held.expire(wallMs)
  }
  const kinds = Map.groupBy(held.records.keys(), (key) => key.split('|')[0])
  const countOf = (kind: string) => kinds.get(kind)?.length
  expect(countOf('minute')).toBeLessThanOrEqual(3 * 6 + 1)
  expect(countOf('hour')).toBeLessThanOrEqual(7 * 24 + 3)
  expect(countOf('day')).toBeLessThanOrEqual(92)
  expect(countOf('day')).toBeGreaterThanOrEqual(90)
  expect(held.sum(wallMs, 'hour', wallMs - 30 * dayMs)).toBeGreaterThanOrEqual(30 * 24 * 6)
})

test('processes that continue from the same memory do not overwrite the counts of each other', () => {
  const held = new Held()
  const startedMs = Date.UTC(2026, 5, 1, 11, 10)
  let runs = 0
  const collection = {
    peers: () => [],
    publish: ({ wallMs }: Now, changes: readonly RegisterChange[]) => held.take(wallMs, changes),
  }
  const processes = ['original', 'copy'].map(() => {
    const counter = new EvaluationCounter(() => 'same', startedMs)
    const flush = new Flush({ collection, bytesPerSecond: 2_048, newRun: () => `run-${runs++}` })
    flush.add(counter)
    return { counter, flush }
  })
  const flush = (index: number, count: number, monotonicMs: number, wallMs: number) => {
    processes[index]!.counter.add(cell, count)
    processes[index]!.flush.run({ monotonicMs, wallMs })
  }
  // Both remember these counts, but only one process made them.
  for (const index of processes.keys()) flush(index, 5, 1_000, startedMs + 1_000)
  for (let minute = 1; minute < 200; minute++) {
    const [monotonicMs, wallMs] = [1_000 + minute * minuteMs, startedMs + minute * minuteMs]
    flush(0, 1, monotonicMs, wallMs)
    // The copy continues half an hour later.
    if (minute >= 30) flush(1, 1, monotonicMs - 29 * minuteMs, wallMs)
    held.expire(wallMs)
    const expected = 5 + minute + Math.max(0, minute - 29)
    expect([held.sum(wallMs, 'minute'), held.sum(wallMs, 'day')]).toEqual([expected, expected])
  }
})

test('a read keeps its counts if a flush rolls minutes up into an hour while it is paused', () => {
  const held = new Held()
  const startMs = Date.UTC(2026, 5, 1, 11, 59, 30)
  const counter = new EvaluationCounter(() => 'run', startMs)
  const flush = (wallMs: number) => held.take(wallMs, counter.flush({ monotonicMs: wallMs, wallMs }, false))
  counter.add(cell, 7)
  flush(startMs)
  expect(held.sum(startMs, 'hour', 0, () => flush(startMs + minuteMs))).toBe(7)
})
