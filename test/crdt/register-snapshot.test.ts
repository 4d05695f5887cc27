import fc from 'fast-check'
import { expect, test } from 'vitest'
import { RegisterMap } from '../../src/crdt/register-map.ts'
import { makeStamp, noStamp } from '../../src/crdt/stamp.ts'
import { inputCount } from '../support/input-count.ts'

/** Crowded into two buckets, so that ranges of every size overlap. */
const positions = fc.nat().map((bits) => bits & 0x0111_1001)
const steps = fc.record({
  changed: positions,
  isForgotten: fc.boolean(),
  read: positions,
  bits: fc.constantFrom(8, 12, 16, 20, 32),
})

function put(map: RegisterMap, position: number, wallMs: number): void {
  const record = { key: String(position), stamp: makeStamp(wallMs, 0, '0'.repeat(16)), seen: noStamp, value: null }
  map.merge(record, { position, high: position, low: wallMs })
}

test('a snapshot reads like a copy of the map, whatever changes between its reads', () => {
  fc.assert(
    fc.property(fc.array(positions, { minLength: 20 }), fc.array(steps, { minLength: 10 }), (stored, later) => {
      const [map, copy] = [new RegisterMap(), new RegisterMap()]
      for (const target of [map, copy]) for (const position of stored) put(target, position, 1)
      const snapshot = map.snapshot()
      for (const [index, { changed, isForgotten, read, bits }] of later.entries()) {
        if (isForgotten) map.forget(String(changed))
        else put(map, changed, index + 2)
        const range = { bits, prefix: read >>> (32 - bits) }
        const list = (source: Pick<RegisterMap, 'listEntries'>) =>
          source.listEntries(range).map(({ key, stamp }) => `${key} ${stamp}`)
        expect(list(snapshot).sort()).toEqual(list(copy).sort())
        expect(snapshot.summarize(range)).toEqual(copy.summarize(range))
      }
    }),
    { numRuns: inputCount() },
  )
})
