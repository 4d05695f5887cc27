import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { packetBytesMax } from '../../../src/base/limits.ts'
import { openEntry, packEntry } from '../../../src/catalog/audit-log/entry-form.ts'
import { decodeEntry } from '../../../src/catalog/audit-log/log-entry.ts'
import { packedBytesMax } from '../../../src/crdt/delta.ts'
import { makeStamp, noStamp } from '../../../src/crdt/stamp.ts'
import { compression } from '../../../src/node/compression.ts'
import { writeAs } from '../../support/write-as.ts'
import { createTestMesh } from '../testbed.ts'

const noonMs = Date.UTC(2026, 5, 1, 12)
const said = { change: 'updated', before: null, after: { key: 'f' }, actor: { id: 'a', name: 'ann' }, registers: [] }
const recordOf = (value: Uint8Array) => ({
  key: 'log|default|flag|f|00',
  stamp: makeStamp(noonMs + 5, 0, 'a'.repeat(16)),
  seen: noStamp,
  value,
})

test('a packed entry is read as it was written, to the millisecond', () => {
  const value = packEntry(noonMs, JSON.stringify(said), compression)
  expect(decodeEntry(recordOf(value), compression)).toMatchObject({ ...said, at: '2026-06-01T12:00:00.000Z' })
})

test('an entry of 0.1.0 and of the form after it, both plain JSON, is still read', () => {
  const plain = (head: object) => new TextEncoder().encode(JSON.stringify({ ...head, ...said }))
  const read = (head: object) => decodeEntry(recordOf(plain(head)), compression)
  expect(read({ schema: 1, at: noonMs })).toMatchObject({ ...said, at: '2026-06-01T12:00:00.000Z' })
  expect(read({ schema: 1 })).toMatchObject({ ...said, at: '2026-06-01T12:00:00.005Z' })
})

// Other nodes and earlier versions have compressed entries with this dictionary, so it must not change.
test('entries that were packed before are read by the same dictionary', () => {
  const packed = Uint8Array.fromHex('02019e830e1a00c39b7c20d5055ae2490319801616c8619007f12ac26fb1b500')
  expect(openEntry(packed).text(compression)).toBe(JSON.stringify(said))
  const dictionaries: string[] = []
  packEntry(0, ' '.repeat(10_000), {
    ...compression,
    deflate(bytes, dictionary) {
      dictionaries.push(createHash('sha256').update(dictionary).digest('hex'))
      return bytes
    },
  })
  expect(dictionaries).toEqual(['3255c589a1091fe3a8ac45525abf601a4b9aaa6fee7e6bed1cd6eaa6cf8ef904'])
})

test('an entry is rejected if its uncompressed size exceeds the limit of a register', () => {
  const bomb = packEntry(noonMs, JSON.stringify({ ...said, reason: ' '.repeat(2 ** 21) }), compression)
  expect(bomb.length).toBeLessThan(10_000)
  expect(decodeEntry(recordOf(bomb), compression)).toBeUndefined()
  for (const value of [new Uint8Array(0), Uint8Array.of(2), new Uint8Array(40).fill(2)])
    expect(decodeEntry(recordOf(value), compression)).toBeUndefined()
})

test('a change of a flag of 1 KB and its entry fit one datagram', async () => {
  const [node] = createTestMesh(1).nodes
  const { catalog, rules, actor } = node!
  const description = 'Shows the new checkout to those who are asked to try it, by country and plan. '.repeat(9)
  await catalog.flags.create('default', { key: 'new-checkout', description, rolloutPercentage: 5 }, writeAs(actor))
  const { value } = await catalog.flags.patch('default', 'new-checkout', { rolloutPercentage: 10 }, writeAs(actor))
  expect(JSON.stringify(value).length).toBeGreaterThan(1_000)
  const written = [...rules.records()].filter(({ stamp }) => stamp === value.version)
  expect(written).toHaveLength(2)
  const bytes = written.reduce((sum, record) => sum + packedBytesMax(record), 0)
  expect(bytes).toBeLessThan(packetBytesMax - 100)
})
