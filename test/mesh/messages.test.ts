import fc from 'fast-check'
import type { SwimUpdate } from 'swim'
import { expect, test } from 'vitest'
import { decodeHello, encodeHello, withoutName } from '../../src/mesh/discovery/hello.ts'
import {
  decodeSwimMessages,
  encodeSwimMessage,
  packSwimMessages,
  swimTypes,
  withoutNames,
} from '../../src/mesh/membership/swim-messages.ts'
import { createSwimNode } from '../../src/mesh/membership/swim-node.ts'
import { formatAddress, parseAddress } from '../../src/mesh/transport/address.ts'
import { anyCharacter } from '../base/any-character.ts'
import { inputCount } from '../support/input-count.ts'

const update: SwimUpdate = {
  host: '10.0.0.1:7946',
  state: 1,
  incarnation: 1_760_000_000,
  meta: { id: '0123456789abcdef', url: 'http://10.0.0.1:8080', left: false, name: 'pi-1' },
}

test('what swim sends is what is decoded: alone, and with news attached', () => {
  const sent: Buffer[] = []
  const send = (_: string, encoded: readonly Buffer[]) => sent.push(...packSwimMessages(encoded, 1_200))
  const swim = createSwimNode({ local: update, news: { take: () => [] }, send, onPing() {} })
  const messages = [
    { type: swimTypes.sync, data: update },
    { type: swimTypes.pingreq, data: { seq: 7, destination: '[::1]:7946' } },
    { type: swimTypes.confirmation, data: { host: '[::1]:7946', incarnation: 3, confirmers: [1, 2] } },
    { type: swimTypes.region, data: { region: '10.0.0.1:7946', isQuestion: true } },
    ...Array.from({ length: 40 }, () => ({ type: swimTypes.update, data: update })),
  ]
  swim.net.sendMessages(messages, '10.0.0.2:7946')
  expect(sent.length).toBeGreaterThan(1)
  const decoded = sent.flatMap((bytes) => decodeSwimMessages(bytes) ?? [])
  expect(decoded.map(({ data }) => data)).toEqual(messages.map(({ data }) => data))
  expect(decoded.slice(0, 3).map(({ event }) => event)).toEqual(['sync', 'pingreq', 'confirmation'])
})

test('messages are packed in their order into as few datagrams as hold them, and one alone as it is', () => {
  const ping = encodeSwimMessage(swimTypes.ping, { seq: 1 })
  expect(packSwimMessages([], 1_200)).toEqual([])
  expect(packSwimMessages([ping], 1)).toEqual([ping])
  const probes = fc.array(
    fc.nat(100).map((seq) => encodeSwimMessage(swimTypes.ping, { seq })),
    { minLength: 2 },
  )
  fc.assert(
    fc.property(probes, fc.integer({ min: 20, max: 100 }), (messages, bytesMax) => {
      const datagrams = packSwimMessages(messages, bytesMax)
      for (const datagram of datagrams) expect(datagram.length).toBeLessThanOrEqual(bytesMax)
      for (const [i, datagram] of datagrams.slice(1).entries())
        expect((datagrams[i]?.length ?? 0) + datagram.length).toBeGreaterThan(bytesMax / 2)
      expect(datagrams.flatMap((datagram) => decodeSwimMessages(datagram) ?? [])).toEqual(
        messages.flatMap(decodeSwimMessages),
      )
    }),
  )
})

/** Resembles `fc.webUrl()`, which builds the slow unit `binary` for its paths. */
const webUrl = fc
  .tuple(
    fc.constantFrom('http', 'https'),
    fc.webAuthority(),
    fc.array(
      fc.string({ unit: fc.oneof(fc.constantFrom(..."aZ09-._~!$&'()*+,;=:@"), anyCharacter.map(encodeURIComponent)) }),
    ),
  )
  .map(([scheme, authority, segments]) => [`${scheme}://${authority}`, ...segments].join('/'))

test('random bytes and mutations of real messages never throw, and only whole messages are decoded', () => {
  const real = encodeSwimMessage(swimTypes.update, update)
  const fields = fc.tuple(
    fc.oneof(fc.constant(update.host), fc.string(), fc.webAuthority()),
    fc.oneof(fc.nat(3), fc.double(), fc.anything()),
    fc.oneof(fc.nat(), fc.double(), fc.bigInt().map(String)),
    fc.string(),
    webUrl,
    fc.nat(2),
  )
  const hostile = fc.oneof(
    fc.uint8Array({ maxLength: 1_300 }),
    fc
      .tuple(fc.constantFrom(...Object.values(swimTypes)), fc.uint8Array({ maxLength: 100 }))
      .map(([type, rest]) => Buffer.from([type, ...rest])),
    fc
      .tuple(fc.constantFrom(...Object.values(swimTypes)), fields)
      .map(([type, data]) => Buffer.concat([Buffer.of(type), Buffer.from(JSON.stringify(data) ?? '')])),
    fc.nat(real.length - 1).map((length) => real.subarray(0, length)),
  )
  fc.assert(
    fc.property(hostile, (bytes) => {
      for (const { data } of decodeSwimMessages(bytes) ?? []) {
        if ('host' in data) expect(parseAddress(data.host)).not.toBeNull()
        else if ('region' in data) expect(parseAddress(data.region)).not.toBeNull()
        else expect(data.seq).toBeGreaterThanOrEqual(0)
      }
    }),
    { numRuns: inputCount(2_000) },
  )
})

test('an update is rejected whole when one of its fields is not sane', () => {
  const rejected: readonly unknown[] = [
    { ...update, host: '10.0.0.1' },
    { ...update, host: '10.0.0.1:70000' },
    { ...update, host: 'a b:1' },
    { ...update, state: 3 },
    { ...update, incarnation: -1 },
    { ...update, incarnation: 2 ** 60 },
    { ...update, incarnation: 1.5 },
    { ...update, meta: { ...update.meta, id: 'g123456789abcdef' } },
    { ...update, meta: { ...update.meta, url: 'file:///etc/passwd' } },
    { ...update, meta: { ...update.meta, url: 'http://10.0.0.1:8080/path' } },
  ]
  for (const data of rejected) {
    expect(decodeSwimMessages(encodeSwimMessage(swimTypes.update, data))).toBeNull()
  }
  expect(decodeSwimMessages(encodeSwimMessage(swimTypes.update, update))).toHaveLength(1)
})

test('a compound with a message too few or too many bytes is rejected', () => {
  const ping = encodeSwimMessage(swimTypes.ping, { seq: 1 })
  const compound = (count: number, ...rest: Uint8Array[]) => Buffer.concat([Buffer.from([0, count, 0]), ...rest])
  const framed = Buffer.concat([Buffer.from([ping.length, 0]), ping])
  expect(decodeSwimMessages(compound(1, framed))).toHaveLength(1)
  expect(decodeSwimMessages(compound(2, framed))).toBeNull()
  expect(decodeSwimMessages(compound(1, framed, Buffer.from([0])))).toBeNull()
  const nested = compound(1, framed)
  expect(decodeSwimMessages(compound(1, Buffer.from([nested.length, 0]), nested))).toBeNull()
})

test('a hello comes back as it was, and nothing else is one', () => {
  const hello = { id: update.meta.id, name: 'pi-1', url: update.meta.url, incarnation: 5, viewDigest: 0xffff_ffff }
  expect(decodeHello(encodeHello(hello))).toEqual(hello)
  expect(decodeHello(encodeHello({ ...hello, viewDigest: -1 }))).toBeNull()
  expect(decodeHello(encodeHello({ ...hello, url: 'ftp://10.0.0.1' }))).toBeNull()
  const hostile = fc.oneof(
    fc.uint8Array({ maxLength: 200 }),
    fc.json().map((text) => Buffer.from(text)),
  )
  fc.assert(
    fc.property(hostile, (bytes) => {
      expect(decodeHello(bytes)).toBeNull()
    }),
  )
})

test('additional fields and messages of unknown types are ignored', () => {
  const longer = (message: Uint8Array, jsonAt: number) => {
    const fields = JSON.parse(Buffer.from(message.subarray(jsonAt)).toString()) as unknown[]
    return Buffer.concat([message.subarray(0, jsonAt), Buffer.from(JSON.stringify([...fields, 'new', [1, { a: 2 }]]))])
  }
  const hello = encodeHello({ id: update.meta.id, name: 'pi-1', url: update.meta.url, incarnation: 5, viewDigest: 1 })
  expect(decodeHello(longer(hello, 0))).toEqual(decodeHello(hello))
  const messages = [
    encodeSwimMessage(swimTypes.ping, { seq: 1 }),
    encodeSwimMessage(swimTypes.ack, { seq: 1 }),
    encodeSwimMessage(swimTypes.pingreq, { seq: 1, destination: '10.0.0.2:7946' }),
    encodeSwimMessage(swimTypes.sync, update),
    encodeSwimMessage(swimTypes.update, update),
  ]
  const [ofLaterVersion] = packSwimMessages(
    [...messages.map((one) => longer(one, 1)), Buffer.from('\x2a["new"]')],
    1_400,
  )
  expect(decodeSwimMessages(ofLaterVersion!)).toEqual(messages.flatMap((one) => decodeSwimMessages(one) ?? []))
})

test('nodes of 0.1.0 get hellos of 4 fields and updates of 6, and theirs are read', () => {
  const hello = { id: update.meta.id, name: 'pi-1', url: update.meta.url, incarnation: 5, viewDigest: 1 }
  const nameless = withoutName(encodeHello(hello))
  expect(JSON.parse(Buffer.from(nameless).toString())).toEqual([hello.id, hello.url, 5, 1])
  expect(decodeHello(nameless)).toEqual({ ...hello, name: null })

  const ping = encodeSwimMessage(swimTypes.ping, { seq: 1 })
  expect(withoutNames(ping)).toBe(ping)
  const [datagram] = packSwimMessages([ping, encodeSwimMessage(swimTypes.update, update)], 1_400)
  const [pinged, updated] = decodeSwimMessages(withoutNames(datagram!)) ?? []
  expect(pinged).toEqual({ event: 'ping', data: { seq: 1 } })
  expect(updated).toEqual({ event: 'update', data: { ...update, meta: { ...update.meta, name: null } } })
  const alone = withoutNames(encodeSwimMessage(swimTypes.update, update))
  expect(JSON.parse(Buffer.from(alone.subarray(1)).toString())).toHaveLength(6)
})

test('addresses are hosts or bracketed IPv6 with a port', () => {
  for (const address of ['127.0.0.1:1', 'node-1.rack_2:65535', '[::1]:7946']) {
    expect(formatAddress(parseAddress(address)!)).toBe(address)
  }
  for (const text of [
    '',
    ':1',
    'a',
    'a:',
    'a:0',
    'a:65536',
    'a:1x',
    '::1:7',
    '[::g]:7',
    '[a]:7',
    `${'a'.repeat(300)}:1`,
  ]) {
    expect(parseAddress(text)).toBeNull()
  }
})
