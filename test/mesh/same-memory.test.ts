import { createCipheriv, randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { murmur32 } from '../../src/base/hashing/hash.ts'
import { packetBytesMax } from '../../src/base/limits.ts'
import { Drops } from '../../src/mesh/transport/drops.ts'
import { parseKeyring } from '../../src/mesh/transport/keyring.ts'
import { Seal } from '../../src/mesh/transport/seal.ts'
import { withSameMemory } from '../support/same-memory.ts'

const key = Buffer.alloc(32, 1)
const sealed = parseKeyring(key.toString('base64'))
const drops = new Drops()
const sealAt = (address: string, keyring = sealed) =>
  new Seal({ cluster: 'flags', keyring, address, bodyBytesMax: packetBytesMax, drops })
const nonceOf = (envelope: Buffer | null) => envelope?.toString('hex', 8, 20)

test('processes that continue from the same memory use a nonce twice for equal messages only', () => {
  withSameMemory(() => {
    const [one, other] = [sealAt('10.0.0.1:7946'), sealAt('10.0.0.1:7946')]
    const bodies = Array.from({ length: 200 }, (_, i) => Buffer.from(`message ${i}`))
    const nonces = bodies.map((body) => nonceOf(one.seal('swim', body)))
    for (const [i, body] of bodies.entries()) {
      const isEqual = i % 2 === 0
      const envelope = other.seal('swim', isEqual ? body : Buffer.from(`another ${i}`))
      expect(nonceOf(envelope) === nonces[i]).toBe(isEqual)
    }
    // Other channels and addresses are other messages.
    const third = sealAt('10.0.0.1:7946')
    expect(nonceOf(third.seal('hello', bodies[0]!))).not.toBe(nonces[0])
    third.address = '10.0.0.2:7946'
    expect(nonceOf(third.seal('swim', bodies[1]!))).not.toBe(nonces[1])
  })
})

test('equal messages of one process have different nonces', () => {
  withSameMemory(() => {
    const seal = sealAt('10.0.0.1:7946')
    const nonces = Array.from({ length: 100 }, () => nonceOf(seal.seal('swim', Buffer.from('ping'))))
    expect(new Set(nonces).size).toBe(100)
  })
})

test.each([
  ['with', sealed],
  ['without', []],
] as const)('peers accept a process that returned to an earlier state of its memory, %s a key', (_, keyring) => {
  const peer = sealAt('10.0.0.2:7946', keyring)
  const accepted = (seal: Seal, count: number) =>
    Array.from({ length: count }, () => peer.open(seal.seal('swim', Buffer.from('ping'))!)).filter(Boolean).length
  const start = () => withSameMemory(() => sealAt('10.0.0.1:7946', keyring))
  expect(accepted(start(), 3_000)).toBe(3_000)
  expect(accepted(start(), 100)).toBe(100)
})

test('a replay is recognized among thousands of later messages', () => {
  const [sender, peer] = [sealAt('10.0.0.1:7946'), sealAt('10.0.0.2:7946')]
  const recorded = sender.seal('swim', Buffer.from('recorded'))!
  expect(peer.open(recorded)).not.toBeNull()
  for (let i = 0; i < 4_990; i++) peer.open(sender.seal('swim', Buffer.from('later'))!)
  expect(peer.open(recorded)).toBeNull()
})

/** Seals like earlier releases: the nonce is a random id of the process and a counter. */
function earlierSeal(counter: number, processId: Buffer, body: Buffer): Buffer {
  const header = Buffer.alloc(20)
  header.write('FM')
  header.writeUInt8(1, 2)
  header.writeUInt8(0x81, 3)
  header.writeUInt32BE(murmur32('flags'), 4)
  processId.copy(header, 8)
  header.writeUIntBE(counter, 14, 6)
  const cipher = createCipheriv('aes-256-gcm', key, header.subarray(8))
  cipher.setAAD(Buffer.concat([header, Buffer.from('flags')]))
  const address = Buffer.from('10.0.0.9:7946')
  const content = Buffer.concat([Buffer.from([address.length]), address, body])
  return Buffer.concat([header, cipher.update(content), cipher.final(), cipher.getAuthTag()])
}

test('messages of earlier releases are accepted once, in any order', () => {
  const peer = sealAt('10.0.0.2:7946')
  const [processId, body] = [randomBytes(6), Buffer.from('ping')]
  for (const counter of [5, 3, 4, 2_000, 6])
    expect(peer.open(earlierSeal(counter, processId, body))).toEqual({ channel: 'swim', from: '10.0.0.9:7946', body })
  for (const counter of [5, 3, 2_000]) expect(peer.open(earlierSeal(counter, processId, body))).toBeNull()
})
