import fc from 'fast-check'
import { expect, test } from 'vitest'
import { bucketCount, computeFingerprint, Digest, fingerprintText } from '../../src/crdt/digest.ts'
import type { RegisterRecord } from '../../src/crdt/register.ts'
import { makeStamp, noStamp } from '../../src/crdt/stamp.ts'
import { soundRecords } from './arbitraries.ts'

const stamp = makeStamp(1_700_000_000_000, 1, 'a'.repeat(16))
const record = (more: Partial<RegisterRecord> = {}): RegisterRecord => ({
  key: 'k',
  stamp,
  seen: noStamp,
  value: null,
  ...more,
})
const textOf = (one: RegisterRecord) => fingerprintText(computeFingerprint(one))

test('the fingerprint depends on every part of a register', () => {
  const value = Uint8Array.of(1, 2, 3)
  const others = [
    record(),
    record({ key: 'l' }),
    record({ stamp: makeStamp(1_700_000_000_000, 2, 'a'.repeat(16)) }),
    record({ seen: makeStamp(1, 1, 'b'.repeat(16)) }),
    record({ value: new Uint8Array(0) }),
    record({ value: Uint8Array.of(0) }),
    record({ value }),
    record({ value: Uint8Array.of(1, 2, 4) }),
    record({ value: Uint8Array.of(1, 2, 3, 0) }),
    record({ key: 'kk', value }),
    record({ key: 'é' }),
  ]
  expect(new Set(others.map(textOf)).size).toBe(others.length)
})

test('a fingerprint does not depend on earlier ones', () => {
  fc.assert(
    fc.property(soundRecords, soundRecords, (one, other) => {
      const fresh = textOf(one)
      computeFingerprint({ ...other, value: new Uint8Array(100_000).fill(7) })
      computeFingerprint(other)
      expect(textOf(one)).toBe(fresh)
    }),
  )
})

test.each([4_095 - 38, 4_096 - 38, 4_097 - 38, 8_192])('a value of %i bytes is taken to its end', (bytes) => {
  const value = new Uint8Array(bytes).fill(1)
  const changed = value.slice()
  changed[bytes - 1] = 2
  expect(textOf(record({ value }))).not.toBe(textOf(record({ value: changed })))
})

test('a fingerprint is written as 16 hex digits, with its zeros', () => {
  expect(fingerprintText({ high: 0xa, low: 0xb })).toBe('0000000a0000000b')
  expect(fingerprintText({ high: 0xffff_ffff, low: 0 })).toBe('ffffffff00000000')
})

test('toggling twice restores each bucket and the root', () => {
  const digest = new Digest()
  const empty = digest.root()
  const fingerprint = { high: 0x8000_0001, low: 0xffff_fffe }
  for (const bucket of [0, 1, bucketCount - 1]) {
    digest.toggle(bucket, fingerprint)
    expect(digest.bucket(bucket)).toEqual(fingerprint)
    expect(digest.bucket((bucket + 2) % bucketCount)).toEqual({ high: 0, low: 0 })
    expect(digest.root()).not.toBe(empty)
    digest.toggle(bucket, fingerprint)
    expect(digest.bucket(bucket)).toEqual({ high: 0, low: 0 })
    expect(digest.root()).toBe(empty)
  }
})

test('fingerprints equal those of earlier releases, so that rolling upgrades work', () => {
  const seen = makeStamp(1, 1, 'b'.repeat(16))
  expect(textOf(record({ key: 'flag|default|é', seen, value: Uint8Array.of(1, 2, 3) }))).toBe('43bc53954b662128')
  expect(textOf(record())).toBe('e27616ca25a5bb2a')
})

test('where the key ends is part of the fingerprint', () => {
  const other = makeStamp(7, 0, 'c'.repeat(16))
  const bytes = (text: string) => new TextEncoder().encode(text)
  const short = record({ value: bytes(`${other}\x01`) })
  const long = record({ key: `k${stamp}\x01`, stamp: other, value: bytes('') })
  expect(textOf(short)).not.toBe(textOf(long))
})
