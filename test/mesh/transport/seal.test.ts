import { randomBytes } from 'node:crypto'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { murmur32 } from '../../../src/base/hashing/hash.ts'
import { packetBytesMax } from '../../../src/base/limits.ts'
import { Drops } from '../../../src/mesh/transport/drops.ts'
import { parseKeyring } from '../../../src/mesh/transport/keyring.ts'
import { Seal, type SealOptions } from '../../../src/mesh/transport/seal.ts'
import { inputCount } from '../../support/input-count.ts'

const key = (fill: number): string => Buffer.alloc(32, fill).toString('base64')

function sealOf(options: Partial<SealOptions> = {}): { readonly seal: Seal; readonly drops: Drops } {
  const drops = new Drops()
  const defaults = { cluster: 'flags', keyring: [], address: '10.0.0.1:7946', bodyBytesMax: packetBytesMax, drops }
  return { seal: new Seal({ ...defaults, ...options }), drops }
}

const body = Buffer.from('kill switch off')

for (const [name, keyring] of [
  ['without a key', []],
  ['with a key', parseKeyring(key(1))],
] as const) {
  test(`an envelope gives back channel, sender and body ${name}`, () => {
    const { seal } = sealOf({ keyring })
    const opened = sealOf({ keyring, address: '10.0.0.2:7946' }).seal.open(seal.seal('replica', body)!)
    expect(opened).toEqual({ channel: 'replica', from: '10.0.0.1:7946', body })
  })

  test(`an envelope is opened once ${name}`, () => {
    const envelope = sealOf({ keyring }).seal.seal('swim', body)!
    const { seal, drops } = sealOf({ keyring })
    expect(seal.open(envelope)).not.toBeNull()
    expect(seal.open(envelope)).toBeNull()
    expect(drops.counts().replayed).toBe(1)
  })

  test(`random bytes, truncated and changed envelopes are dropped and counted ${name}`, () => {
    const envelope = sealOf({ keyring }).seal.seal('swim', body)!
    const hostile = fc.oneof(
      fc.uint8Array({ maxLength: 2_000 }),
      fc.nat(envelope.length - 1).map((length) => envelope.subarray(0, length)),
      fc.uint8Array({ maxLength: 200 }).map((tail) => Buffer.concat([envelope.subarray(0, 20), tail])),
    )
    fc.assert(
      fc.property(hostile, (bytes) => {
        const { seal, drops } = sealOf({ keyring })
        const opened = seal.open(bytes)
        const dropped = Object.values(drops.counts()).reduce((sum, count) => sum + count, 0)
        expect(dropped).toBe(opened === null ? 1 : 0)
      }),
      { numRuns: inputCount(500) },
    )
  })
}

/** At least as large as the beginning of an envelope that identifies the sender. */
const long = Buffer.alloc(1_000, 'frame ')

test('the header of an envelope reveals its sender, with any key of the keyring', () => {
  for (const [mine, theirs] of [
    [[], []],
    [parseKeyring(`${key(1)},${key(2)}`), parseKeyring(key(2))],
  ] as const) {
    const { seal, drops } = sealOf({ keyring: mine, address: '10.0.0.2:7946' })
    const envelope = sealOf({ keyring: theirs }).seal.seal('bulk', long)!
    expect(seal.peek(envelope.subarray(0, 275))).toBeUndefined()
    expect(seal.peek(envelope.subarray(0, 276))).toEqual({ channel: 'bulk', from: '10.0.0.1:7946' })
    // `peek` does not count as opening the envelope.
    expect(seal.peek(envelope)).toEqual(seal.peek(envelope.subarray(0, 276)))
    expect(seal.open(envelope)).toMatchObject({ body: long })
    expect(Object.values(drops.counts()).every((count) => count === 0)).toBe(true)
  }
})

test('the header of an invalid envelope reveals nothing, and is counted by its cause', () => {
  const sealed = (options: Partial<SealOptions>) => sealOf(options).seal.seal('bulk', long)!
  const [own, other] = [parseKeyring(key(1)), parseKeyring(key(2))]
  const changed = (at: number) => {
    const envelope = sealed({ keyring: own })
    envelope.writeUInt8(envelope.readUInt8(at) ^ 1, at)
    return envelope
  }
  const rows = [
    ['malformed', changed(0)],
    ['unknownVersion', changed(2)],
    ['foreignMesh', sealed({ keyring: own, cluster: 'other' })],
    ['badSeal', sealed({ keyring: other })],
    ['badSeal', sealed({})],
    ['badSeal', changed(14)],
  ] as const
  for (const [cause, envelope] of rows) {
    const { seal, drops } = sealOf({ keyring: own, address: '10.0.0.2:7946' })
    expect([cause, seal.peek(envelope)]).toEqual([cause, null])
    expect(drops.counts()[cause]).toBe(1)
  }
})

test('the name of the mesh is sealed with it, not its hash alone', () => {
  // Two names with the same hash. The header of an envelope contains 32 bits of the name's hash.
  const names = ['mesh-3kt', 'mesh-1rky'] as const
  expect(murmur32(names[0])).toBe(murmur32(names[1]))
  const keyring = parseKeyring(key(1))
  const envelope = sealOf({ keyring, cluster: names[0] }).seal.seal('swim', body)!
  const { seal, drops } = sealOf({ keyring, cluster: names[1] })
  expect(seal.open(envelope)).toBeNull()
  expect(drops.counts().badSeal).toBe(1)
  expect(sealOf({ keyring, cluster: names[0] }).seal.open(envelope)).not.toBeNull()
})

test('any changed bit of a sealed envelope breaks it', () => {
  const keyring = parseKeyring(key(1))
  const envelope = sealOf({ keyring }).seal.seal('swim', body)!
  const { seal } = sealOf({ keyring })
  for (let bit = 0; bit < envelope.length * 8; bit++) {
    const changed = Buffer.from(envelope)
    changed[bit >> 3]! ^= 1 << (bit & 7)
    expect(seal.open(changed)).toBeNull()
  }
  expect(seal.open(envelope)).not.toBeNull()
})

test('the body of a sealed envelope cannot be read in it, nor the sender', () => {
  const envelope = sealOf({ keyring: parseKeyring(key(1)) }).seal.seal('swim', body)!
  expect(envelope.includes(body)).toBe(false)
  expect(envelope.includes('10.0.0.1')).toBe(false)
})

test('the first key seals and all keys open, so that a key can be replaced node by node', () => {
  const old = sealOf({ keyring: parseKeyring(key(1)) })
  const between = sealOf({ keyring: parseKeyring(`${key(2)},${key(1)}`) })
  expect(between.seal.open(old.seal.seal('swim', body)!)).not.toBeNull()
  expect(old.seal.open(between.seal.seal('swim', body)!)).toBeNull()
  expect(old.drops.counts().badSeal).toBe(1)
})

test('a node with a key ignores what is not sealed, and a node without one what is', () => {
  const open = sealOf()
  const sealed = sealOf({ keyring: parseKeyring(key(1)) })
  expect(sealed.seal.open(open.seal.seal('swim', body)!)).toBeNull()
  expect(open.seal.open(sealed.seal.seal('swim', body)!)).toBeNull()
  expect([open.drops.counts().badSeal, sealed.drops.counts().badSeal]).toEqual([1, 1])
})

test('another mesh name and a wrong key are different causes', () => {
  const keyring = parseKeyring(key(1))
  const { seal, drops } = sealOf({ keyring })
  expect(seal.open(sealOf({ keyring, cluster: 'other' }).seal.seal('swim', body)!)).toBeNull()
  expect(drops.counts()).toMatchObject({ foreignMesh: 1, badSeal: 0 })
})

test('a newer envelope is dropped as an unknown version', () => {
  const envelope = sealOf().seal.seal('swim', body)!
  envelope[2] = 2
  const { seal, drops } = sealOf()
  expect(seal.open(envelope)).toBeNull()
  expect(drops.counts().unknownVersion).toBe(1)
})

test('a body above the limit is neither sealed nor opened', () => {
  const { seal, drops } = sealOf()
  expect(seal.seal('replica', new Uint8Array(packetBytesMax + 1))).toBeNull()
  const large = sealOf({ bodyBytesMax: 1_000_000 }).seal.seal('replica', new Uint8Array(packetBytesMax + 400))!
  expect(seal.open(large)).toBeNull()
  expect(drops.counts().tooLarge).toBe(2)
})

test('the echo of an own envelope is ignored and is no drop', () => {
  const { seal, drops } = sealOf()
  expect(seal.open(seal.seal('hello', body)!)).toBeNull()
  expect(Object.values(drops.counts()).every((count) => count === 0)).toBe(true)
})

test('a keyring is read from keys in base64, blanks around them ignored', () => {
  expect(parseKeyring(` ${key(1)} ,\n${key(2)}\n`)).toHaveLength(2)
  expect(parseKeyring(' \n')).toEqual([])
})

test('a bad key is rejected by its position and not shown', () => {
  const short = randomBytes(16).toString('base64')
  expect(() => parseKeyring(`${key(1)},${short}`)).toThrow(/^Mesh key 2 has 16 bytes instead of 32/)
  expect(() => parseKeyring(`${key(1)},`)).toThrow(/^Mesh key 2 is not base64/)
  expect(() => parseKeyring(`${key(1).slice(0, -3)}*=`)).toThrow(/^Mesh key 1 is not base64/)
  expect(() => parseKeyring(short)).not.toThrow(new RegExp(short.replace(/[+/=]/g, '.')))
})

test.each([true, false])('a body at the limit goes and comes, one byte more does not, with a key: %s', (keyed) => {
  const drops = new Drops()
  const keyring = keyed ? parseKeyring(randomBytes(32).toString('base64')) : []
  const options = { cluster: 'm', keyring, bodyBytesMax: 100, drops }
  const [from, to] = [new Seal({ ...options, address: '10.0.0.1:1' }), new Seal({ ...options, address: '10.0.0.2:2' })]
  const envelope = from.seal('replica', new Uint8Array(100))
  expect(to.open(envelope as Uint8Array)?.body).toHaveLength(100)
  expect(from.seal('replica', new Uint8Array(101))).toBeNull()
  expect(drops.counts().tooLarge).toBe(1)
})

test.each([true, false])(
  'an envelope cut anywhere is dropped as malformed or as a bad seal, with a key: %s',
  (keyed) => {
    const keyring = keyed ? parseKeyring(randomBytes(32).toString('base64')) : []
    const drops = new Drops()
    const options = { cluster: 'm', keyring, bodyBytesMax: 100, drops }
    const [from, to] = [
      new Seal({ ...options, address: '10.0.0.1:1' }),
      new Seal({ ...options, address: '10.0.0.2:2' }),
    ]
    const envelope = from.seal('hello', new Uint8Array(0)) as Uint8Array
    for (let length = 0; length < envelope.length; length++) expect(to.open(envelope.slice(0, length))).toBeNull()
    const { malformed, badSeal } = drops.counts()
    expect(malformed + badSeal).toBe(envelope.length)
    expect(badSeal > 0).toBe(keyed)
    expect(to.open(envelope)?.from).toBe('10.0.0.1:1')
  },
)

test('an address that does not fit into an envelope is rejected', () => {
  const options = { cluster: 'm', keyring: [], bodyBytesMax: 100, drops: new Drops() }
  expect(() => new Seal({ ...options, address: 'a'.repeat(256) })).toThrow('too long')
  expect(() => new Seal({ ...options, address: 'a'.repeat(255) })).not.toThrow()
})

test('a mesh gets its first key in three rounds, and nodes of neighbouring rounds understand each other', () => {
  const rounds = ['', `none,${key(1)}`, `${key(1)},none`, key(1)].map(parseKeyring)
  const understands = (from: number, to: number) => {
    const sealed = sealOf({ keyring: rounds[from]! }).seal.seal('replica', body)!
    const receiver = sealOf({ keyring: rounds[to]!, address: '10.0.0.2:7946' }).seal
    const large = sealOf({ keyring: rounds[from]! }).seal.seal('bulk', Buffer.alloc(1_000))!
    expect(receiver.peek(large) !== null).toBe(receiver.open(large) !== null)
    return receiver.open(sealed) !== null
  }
  for (const [from, to] of [
    [0, 1],
    [1, 0],
    [1, 2],
    [2, 1],
    [2, 3],
    [3, 2],
  ] as const)
    expect([from, to, understands(from, to)]).toEqual([from, to, true])
  // The last round accepts nothing without encryption.
  for (const [from, to] of [
    [0, 3],
    [1, 3],
    [3, 0],
  ] as const)
    expect([from, to, understands(from, to)]).toEqual([from, to, false])
})
