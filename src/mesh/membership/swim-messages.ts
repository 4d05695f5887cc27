import type { SwimState, SwimUpdate } from 'swim'
import type { Address } from '../../replica/ports.ts'
import { isAddress, isCount, isId, isIncarnation, isName, isUrl, parseFields } from '../transport/fields.ts'

/** Message types from swim 0.6.0, and our own from 20 up. Our first two releases drop datagrams that contain ours. */
export const swimTypes = {
  compound: 0,
  ping: 10,
  pingreq: 11,
  sync: 12,
  ack: 13,
  update: 14,
  confirmation: 20,
  region: 21,
} as const

/** The states of a member in an update. */
export const swimStates = { alive: 0, suspect: 1, faulty: 2 } as const

/** Members whose probes of a suspect have failed too. */
export interface Confirmation {
  readonly host: Address
  readonly incarnation: number
  /** Hashes of their addresses. */
  readonly confirmers: readonly number[]
}

/** The region of the sender. */
export interface RegionReport {
  readonly region: Address
  /** True if the sender asks for the region of the receiver. */
  readonly isQuestion: boolean
}

/** A message as swim's own transport would emit it. */
export type SwimMessage =
  | { readonly event: 'ping' | 'ack'; readonly data: { readonly seq: number } }
  | { readonly event: 'pingreq'; readonly data: { readonly seq: number; readonly destination: Address } }
  | { readonly event: 'sync' | 'update'; readonly data: SwimUpdate }
  | { readonly event: 'confirmation'; readonly data: Confirmation }
  | { readonly event: 'region'; readonly data: RegionReport }

/**
 * Encodes a message: type 1 | a JSON array, because JSON cannot contain a wrong length. `decodeSwimMessages` expects
 * the same order.
 */
export function encodeSwimMessage(type: number, data: unknown): Buffer {
  return Buffer.from(String.fromCharCode(type) + JSON.stringify(toFields(type, data)))
}

/** Length prefix of a message in a compound. */
const lengthBytes = 2
/** Type and count. */
export const compoundHeaderBytes = 3
/** Fields of an update before the name. */
const namelessFields = 6

/** Returns the space that a message takes in a datagram with others. */
export function bytesInCompound(message: Buffer): number {
  return lengthBytes + message.length
}

/** Packs messages into as few datagrams of at most `bytesMax` as their order allows. */
export function packSwimMessages(messages: readonly Buffer[], bytesMax: number): readonly Buffer[] {
  const datagrams: Buffer[] = []
  let waiting: Buffer[] = []
  let room = bytesMax - compoundHeaderBytes
  for (const message of messages) {
    if (message.length + lengthBytes > room && waiting.length > 0) {
      datagrams.push(encodeCompound(waiting))
      waiting = []
      room = bytesMax - compoundHeaderBytes
    }
    waiting.push(message)
    room -= message.length + lengthBytes
  }
  if (waiting.length > 0) datagrams.push(encodeCompound(waiting))
  return datagrams
}

/** compound 1 | count 2 | (length 2 | message) …; little-endian. A single message is sent without a compound. */
function encodeCompound(messages: readonly Buffer[]): Buffer {
  const [first] = messages
  if (first !== undefined && messages.length === 1) return first
  const header = Buffer.alloc(compoundHeaderBytes)
  header[0] = swimTypes.compound
  header.writeUInt16LE(messages.length, 1)
  const parts = messages.flatMap((message) => [Buffer.of(message.length & 0xff, message.length >> 8), message])
  return Buffer.concat([header, ...parts])
}

function toFields(type: number, data: unknown): unknown[] {
  if (type === swimTypes.update || type === swimTypes.sync) return updateFields(data as SwimUpdate)
  if (type === swimTypes.region) {
    const { region, isQuestion } = data as RegionReport
    return [region, isQuestion ? 1 : 0]
  }
  if (type !== swimTypes.confirmation) return probeFields(data)
  const { host, incarnation, confirmers } = data as Confirmation
  return [host, incarnation, confirmers]
}

function updateFields({ host, state, incarnation, meta }: SwimUpdate): unknown[] {
  return [host, state, incarnation, meta.id, meta.url, meta.left ? 1 : 0, meta.name ?? '']
}

function probeFields(data: unknown): unknown[] {
  const { seq, destination } = data as { readonly seq: number; readonly destination?: Address }
  return destination === undefined ? [seq] : [seq, destination]
}

/**
 * Returns the datagram for nodes of version 0.1.0, which drop updates with names. Returns the same bytes if it contains
 * no update.
 */
export function withoutNames(datagram: Uint8Array): Uint8Array {
  const messages = splitDatagram(datagram) ?? []
  if (!messages.some(isEncodedUpdate)) return datagram
  const nameless = messages.map((message) => {
    if (!isEncodedUpdate(message)) return message
    const fields = parseFields(message.subarray(1))?.slice(0, namelessFields)
    return Buffer.concat([message.subarray(0, 1), Buffer.from(JSON.stringify(fields))])
  })
  return packSwimMessages(nameless, datagram.length)[0] ?? datagram
}

function isEncodedUpdate([type]: Uint8Array): boolean {
  return type === swimTypes.sync || type === swimTypes.update
}

/**
 * Decodes the messages of a datagram. Skips unknown types, which later versions can add. Returns null if a message is
 * invalid. Never throws.
 */
export function decodeSwimMessages(bytes: Uint8Array): readonly SwimMessage[] | null {
  const decoded = splitDatagram(bytes)?.map(decodeMessage) ?? [null]
  return decoded.includes(null) ? null : decoded.filter((message) => message !== null && message !== 'unknown')
}

/** Splits a datagram into messages. Returns null if the lengths are inconsistent. */
function splitDatagram(bytes: Uint8Array): readonly Buffer[] | null {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  if (buffer[0] !== swimTypes.compound) return [buffer]
  if (buffer.length < compoundHeaderBytes) return null
  const messages: Buffer[] = []
  let at = compoundHeaderBytes
  for (let count = buffer.readUInt16LE(1); count > 0; count--) {
    if (at + lengthBytes > buffer.length) return null
    const end = at + lengthBytes + buffer.readUInt16LE(at)
    if (end > buffer.length) return null
    messages.push(buffer.subarray(at + lengthBytes, end))
    at = end
  }
  return at === buffer.length ? messages : null
}

/** Ignores additional fields. */
function decodeMessage(buffer: Buffer): SwimMessage | 'unknown' | null {
  const fields = parseFields(buffer.subarray(1))
  if (fields === null) return null
  switch (buffer[0]) {
    case swimTypes.ping:
      return decodeProbe('ping', fields)
    case swimTypes.ack:
      return decodeProbe('ack', fields)
    case swimTypes.pingreq:
      return decodePingRequest(fields)
    case swimTypes.sync:
      return decodeUpdate('sync', fields)
    case swimTypes.update:
      return decodeUpdate('update', fields)
    case swimTypes.confirmation:
      return decodeConfirmation(fields)
    case swimTypes.region:
      return decodeRegion(fields)
    default:
      return 'unknown'
  }
}

function decodeProbe(event: 'ping' | 'ack', fields: readonly unknown[]): SwimMessage | null {
  const [seq] = fields
  return isCount(seq) ? { event, data: { seq } } : null
}

function decodePingRequest(fields: readonly unknown[]): SwimMessage | null {
  const [seq, destination] = fields
  if (!isCount(seq) || !isAddress(destination)) return null
  return { event: 'pingreq', data: { seq, destination } }
}

function decodeUpdate(event: 'sync' | 'update', fields: readonly unknown[]): SwimMessage | null {
  const [host, state, incarnation, id, url, left, name = null] = fields
  if (!isAddress(host) || !isState(state) || !isIncarnation(incarnation)) return null
  if (!isId(id) || !isUrl(url) || (left !== 0 && left !== 1)) return null
  if (name !== null && !isName(name)) return null
  return { event, data: { host, state, incarnation, meta: { id, url, left: left === 1, name } } }
}

function decodeConfirmation([host, incarnation, confirmers]: readonly unknown[]): SwimMessage | null {
  if (!isAddress(host) || !isIncarnation(incarnation) || !Array.isArray(confirmers)) return null
  return confirmers.every(isCount) ? { event: 'confirmation', data: { host, incarnation, confirmers } } : null
}

function decodeRegion([region, question]: readonly unknown[]): SwimMessage | null {
  return isAddress(region) ? { event: 'region', data: { region, isQuestion: question === 1 } } : null
}

function isState(value: unknown): value is SwimState {
  return value === 0 || value === 1 || value === 2
}
