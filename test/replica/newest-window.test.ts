import fc from 'fast-check'
import { expect, test } from 'vitest'
import { randomInteger, seededRandom } from '../../src/base/random.ts'
import { packedBytesMax } from '../../src/crdt/delta.ts'
import type { RegisterRecord } from '../../src/crdt/register.ts'
import { RegisterMap } from '../../src/crdt/register-map.ts'
import { noStamp, type Stamp } from '../../src/crdt/stamp.ts'
import { NewestWindow } from '../../src/replica/newest-window.ts'
import type { Retention } from '../../src/replica/retention.ts'
import { inputCount } from '../support/input-count.ts'

type Limits = Pick<Retention, 'newestMax' | 'newestBytesMax'>

/**
 * Entries with few different times, so that many share a stamp, like those of an import. Some keys are written twice,
 * which a correct node never does.
 */
const entries = fc.array(
  fc.record({ key: fc.integer({ min: 0, max: 40 }), moment: fc.integer({ min: 1, max: 12 }) }).map(
    ({ key, moment }): RegisterRecord => ({
      key: `log|${key}`,
      stamp: moment.toString(16).padStart(32, '0') as Stamp,
      seen: noStamp,
      value: new Uint8Array(key ** 2),
    }),
  ),
  { maxLength: 80 },
)

test('so many of the newest entries are kept, and of these so many bytes, whatever the order and the grouping in which they came', () => {
  const limits = fc.record({
    newestMax: fc.integer({ min: 1, max: 12 }),
    newestBytesMax: fc.oneof(fc.integer({ min: 1, max: 8_000 }), fc.constant(Number.POSITIVE_INFINITY)),
  })
  fc.assert(
    fc.property(entries, limits, fc.nat(), (records, most, cut) => {
      const expected = newest(records, most)
      expect(kept(records, most)).toEqual(expected)
      expect(kept([...records].reverse(), most)).toEqual(expected)
      const middle = cut % (records.length + 1)
      const parts = [...kept(records.slice(middle), most), ...kept(records.slice(0, middle), most)]
      expect(kept(parts, most)).toEqual(expected)
    }),
    { numRuns: inputCount(500) },
  )
})

test('the newest entries are kept after thousands of changes to a few of them, those of one moment by their keys', () => {
  const random = seededRandom(1)
  const written = (key: number, moment: number): RegisterRecord => ({
    key: `log|${key}`,
    stamp: moment.toString(16).padStart(32, '0') as Stamp,
    seen: noStamp,
    value: null,
  })
  const records = [
    ...Array.from({ length: 2_000 }, (_, i) => written(randomInteger(random, 5), 1 + i)),
    ...Array.from({ length: 200 }, () => written(randomInteger(random, 60), 1_990 + randomInteger(random, 20))),
  ]
  for (const newestMax of [1, 7, 30]) {
    const limits = { newestMax, newestBytesMax: Number.POSITIVE_INFINITY }
    expect(kept(records, limits)).toEqual(newest(records, limits))
  }
})

/** Returns the records that a window accepts and keeps. */
function kept(records: readonly RegisterRecord[], limits: Limits): RegisterRecord[] {
  const map = new RegisterMap()
  const window = new NewestWindow(map, limits)
  for (const record of records) {
    const before = map.get(record.key)
    if (!window.admits(record) || !map.merge(record).changed) continue
    window.onMerged(record, before)
    for (let key = window.surplus(); key !== undefined; key = window.surplus()) {
      const gone = map.get(key) as RegisterRecord
      map.forget(key)
      window.onForgotten(gone)
    }
  }
  return [...map.records()].sort(byAge)
}

/**
 * Returns the same result with a simple algorithm: an entry stays while there are few enough newer ones, with few
 * enough bytes.
 */
function newest(records: readonly RegisterRecord[], { newestMax, newestBytesMax }: Limits): RegisterRecord[] {
  const winners = new Map<string, RegisterRecord>()
  for (const record of records) {
    const held = winners.get(record.key)
    if (held === undefined || held.stamp < record.stamp) winners.set(record.key, record)
  }
  const all = [...winners.values()].sort(byAge)
  return all.filter((_, place) => {
    const newer = all.slice(place + 1)
    const bytes = newer.reduce((sum, record) => sum + packedBytesMax(record), 0)
    return newer.length < newestMax && bytes < newestBytesMax
  })
}

function byAge(a: RegisterRecord, b: RegisterRecord): number {
  return `${a.stamp} ${a.key}` < `${b.stamp} ${b.key}` ? -1 : 1
}
