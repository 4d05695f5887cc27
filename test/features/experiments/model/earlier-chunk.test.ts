import { expect, test } from 'vitest'
import type { Compared } from '../../../../src/features/experiments/model/comparison.ts'
import { decodeEarlierChunk } from '../../../../src/features/experiments/model/earlier-chunk.ts'
import { rangeAt } from '../../../../src/features/experiments/model/stratum.ts'

const events = (['conversion', 'value'] as const).map((kind) => ({ name: kind, kind, better: 'up' as const }))
const compared: Compared = { kind: 'experiment', variations: ['on', 'off'], events }
const subject = '0abcdef01234'
/** 25 % and 75 %. The second variation omits the subjects without a leading zero bit. */
const header = '02 00 02 09c4 00 1d4c 01'
const served = `01 ${subject} 00000064`
const converted = `ff 00 01 ${subject} 00000001 3ff0000000000000 00000065 00000065`
const spent = `ff 01 01 ${subject} 00000002 4024000000000000 00000065 00000066`
const bytes = (...parts: readonly string[]) => Uint8Array.fromHex(parts.join('').replaceAll(' ', ''))

test('a register of 0.1.0 keeps the subjects, their variations and their events', () => {
  const chunk = decodeEarlierChunk(bytes(header, served, converted, spent), compared)
  const hash = subject.slice(0, 10)
  expect(chunk).toMatchObject({
    levels: [1, 1, 1],
    entries: [
      { set: 0, hash, at: 100 },
      { set: 1, hash, at: 101 },
      { event: 1, hash, revision: 2, total: 10, first: 101, last: 102 },
    ],
  })
  const [first] = chunk?.entries ?? []
  const bucket = first && 'bucket' in first ? first.bucket : -1
  expect(chunk && rangeAt(chunk.stratum, bucket, 0)).toEqual({ variation: 1, from: 2_500, to: 10_000 })
})

test('a bandit of 0.1.0 has a set of subjects per variation', () => {
  const chunk = decodeEarlierChunk(bytes(header, served, converted), { ...compared, kind: 'bandit' })
  expect(chunk).toMatchObject({ levels: [0, 1, 1, 1], entries: [{ set: 1 }, { set: 2 }], stratum: { ranges: [] } })
})

test.each(['', '03 00 02', '02 00 03 0000 00 0000 00 0000 00', `${header} 01 0abc`])(
  'the bytes "%s" are ignored',
  (hex) => {
    expect(decodeEarlierChunk(bytes(hex), compared)).toBeUndefined()
  },
)
