import { bytesOfHex } from '../../crdt/bytes.ts'
import { isRegisterKey, packRecord, packStamp, unpackRecord, unpackStamp } from '../../crdt/delta.ts'
import type { RangeSummary } from '../../crdt/key-range.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import type { Stamp } from '../../crdt/stamp.ts'
import type { Address } from '../ports.ts'
import type { OrderMessage } from './wire-order.ts'
import { packOrderMessage, unpackOrderMessage } from './wire-order.ts'
import { packLists, packSummaries, type RangeList, unpackLists, unpackSummaries } from './wire-ranges.ts'

/** Asks each node that stores register `index` of a write to notify `origin`. */
export interface AckTarget {
  readonly origin: Address
  readonly index: number
}

export interface Rumor {
  readonly record: RegisterRecord
  readonly ask: AckTarget | null
}

/** Announces a record that is too large for a packet, to be fetched over the bulk channel. */
export interface Announcement {
  readonly key: string
  readonly stamp: Stamp
  readonly ask: AckTarget | null
}

/** Confirms that register `index` of the write with this stamp is on disk. */
export interface Ack {
  readonly stamp: Stamp
  readonly index: number
}

/** A datagram with the sender's state and pending messages. */
export interface Packet {
  /** Root of the sender's map, 16 hex digits. */
  readonly root: string
  /** The sender's wall clock. */
  readonly wallMs: number
  /** The minimum by which the receiver's clock is ahead of the sender's, or 0. See `clock-check.ts`. */
  readonly aheadMs: number
  /** True if the sender's whole map is on disk. */
  readonly durable: boolean
  /** Requests a packet in return. */
  readonly answer: boolean
  /** Requests an early synchronization, because the sender has many changes. */
  readonly syncHint: boolean
  /** True if the sender sends these rumors to all members. Receivers then only announce them. */
  readonly toAll: boolean
  /** Number of the sender's collections after the first. Nodes of version 0.1 send 0. */
  readonly others: number
  /** True if the sender is about to leave, so it does not keep what others hand over. */
  readonly leaving: boolean
  /** Number of a request of a leaving node, or of the request that the sender confirms. See `hand-over.ts`. */
  readonly farewell: number
  readonly rumors: readonly Rumor[]
  readonly announcements: readonly Announcement[]
  readonly acks: readonly Ack[]
  /** Missing if the sender's release does not serialize writes. */
  readonly order?: readonly OrderMessage[]
}

/** A frame of an anti-entropy session. See `sync-session.ts`. */
export interface SyncFrame {
  readonly kind: 'sync'
  readonly session: number
  /** Number of the frame, counted by both sides together from 0. */
  readonly round: number
  readonly root: string
  /** The sender's wall clock. */
  readonly wallMs: number
  /** True if the sender has more for its next round. */
  readonly more: boolean
  /** True if the session is over. */
  readonly done: boolean
  /** True if the sender continues without a response. */
  readonly goesOn: boolean
  /** True if the sender has sent everything except a log. Only for joining nodes. */
  readonly onlyLog: boolean
  /** True if the sender has not synchronized since its start. It gets the log last. */
  readonly isJoining: boolean
  /** Number of records that the sender will send before the log. Earlier releases send 0. */
  readonly remaining: number
  /** When the sender last forgot deletions: 0 if it still does, and -1 if it never has. See `DeletionHorizon`. */
  readonly forgotAtWallMs: number
  readonly summaries: readonly RangeSummary[]
  /** The sender's registers in these ranges. */
  readonly lists: readonly RangeList[]
  /** The registers that the sender requests. */
  readonly wants: readonly RangeList[]
  readonly records: readonly RegisterRecord[]
}

export type Frame =
  | { readonly kind: 'pull'; readonly keys: readonly string[] }
  | { readonly kind: 'records'; readonly records: readonly RegisterRecord[] }
  | { readonly kind: 'busy'; readonly session: number }
  | SyncFrame

/**
 * Position of `others` (4 bits) in the flags of a packet. Some nodes of version 0.1 set the bit above it, which has no
 * meaning.
 */
const othersShift = 3
const toAllBit = 256
const leavingBit = 512
/** Position of `farewell` (16 bits). */
const farewellShift = 10
/** Set by releases with turns. */
const turnsBit = 1 << 26

/** `remaining` is above the bits in the flags of a sync frame. */
const remainingUnit = 32

const frameKinds = ['pull', 'records', 'busy', 'sync'] as const
/** Characters of an address: a host name of 253, brackets, colon, port. */
const addressCharactersMax = 261

export function packetFields(packet: Packet): unknown[] {
  return [
    bytesOfHex(packet.root),
    packet.wallMs,
    packet.aheadMs,
    packFlags(packet),
    packet.rumors.map(({ record, ask }) => [packRecord(record), packAsk(ask)]),
    packet.announcements.map(({ key, stamp, ask }) => [key, packStamp(stamp), packAsk(ask)]),
    packet.acks.map(({ stamp, index }) => [packStamp(stamp), index]),
    // The earliest releases reject extra fields, so they are never sent these messages.
    ...(packet.order?.length ? [packet.order.map(packOrderMessage)] : []),
  ]
}

/**
 * Ignores additional fields, so add new ones at the end. Their absence has a meaning, and they contain no maps. Returns
 * undefined if a known field is invalid.
 */
export function readPacket(fields: readonly unknown[]): Packet | undefined {
  const [rootPacked, wallMs, aheadMs, flags, ...lists] = fields
  const root = readRoot(rootPacked)
  const rumors = readAll(lists[0], readRumor)
  const announcements = readAll(lists[1], readAnnouncement)
  const acks = readAll(lists[2], readAck)
  if (fields.length < 7 || root === undefined) return undefined
  if (!isCount(wallMs) || !isCount(aheadMs) || !isCount(flags)) return undefined
  if (rumors === undefined || announcements === undefined || acks === undefined) return undefined
  const durable = (flags & 1) !== 0
  const answer = (flags & 2) !== 0
  const syncHint = (flags & 4) !== 0
  const [toAll, others] = [(flags & toAllBit) !== 0, (flags >> othersShift) & 15]
  const [leaving, farewell] = [(flags & leavingBit) !== 0, (flags >>> farewellShift) & 0xffff]
  const state = { root, wallMs, aheadMs, durable, answer, syncHint, toAll, others, leaving, farewell }
  const order = (flags & turnsBit) !== 0 && readOrder(lists[3])
  return { ...state, rumors, announcements, acks, ...(order && { order }) }
}

function packFlags({ durable, answer, syncHint, toAll, others, leaving, farewell, order }: Packet): number {
  const bits =
    (durable ? 1 : 0) | (answer ? 2 : 0) | (syncHint ? 4 : 0) | (toAll ? toAllBit : 0) | (leaving ? leavingBit : 0)
  return bits | (others << othersShift) | (farewell << farewellShift) | (order ? turnsBit : 0)
}

export function frameFields(frame: Frame): unknown[] {
  const kind = frameKinds.indexOf(frame.kind)
  switch (frame.kind) {
    case 'pull':
      return [kind, frame.keys]
    case 'records':
      return [kind, frame.records.map(packRecord)]
    case 'busy':
      return [kind, frame.session]
    case 'sync':
      return [
        kind,
        frame.session,
        frame.round,
        bytesOfHex(frame.root),
        frame.wallMs,
        packSyncFlags(frame),
        frame.forgotAtWallMs,
        packSummaries(frame.summaries),
        packLists(frame.lists),
        packLists(frame.wants),
        frame.records.map(packRecord),
      ]
  }
}

function packSyncFlags({ more, done, goesOn, onlyLog, isJoining, remaining }: SyncFrame): number {
  const bits = (more ? 1 : 0) | (done ? 2 : 0) | (goesOn ? 4 : 0) | (onlyLog ? 8 : 0) | (isJoining ? 16 : 0)
  return bits + remaining * remainingUnit
}

/** Ignores additional fields. Returns undefined if a known field is invalid. */
export function readFrame(fields: readonly unknown[]): Frame | undefined {
  const kind = isCount(fields[0]) ? frameKinds[fields[0]] : undefined
  switch (kind) {
    case 'pull': {
      const keys = readAll(fields[1], (key) => (isRegisterKey(key) ? key : undefined))
      return keys && { kind, keys }
    }
    case 'records': {
      const records = readAll(fields[1], unpackRecord)
      return records && { kind, records }
    }
    case 'busy':
      return isCount(fields[1]) ? { kind, session: fields[1] } : undefined
    case 'sync':
      return readSync(fields)
    default:
      return undefined
  }
}

function readSync(fields: readonly unknown[]): SyncFrame | undefined {
  const [, session, round, rootPacked, wallMs, flags, forgotAtWallMs] = fields
  const root = readRoot(rootPacked)
  const summaries = unpackSummaries(fields[7])
  const lists = unpackLists(fields[8])
  const wants = unpackLists(fields[9])
  const records = readAll(fields[10], unpackRecord)
  if (fields.length < 11 || !isCount(session) || !isCount(round) || !isCount(flags)) return undefined
  if (root === undefined || !isCount(wallMs) || (forgotAtWallMs !== -1 && !isCount(forgotAtWallMs))) return undefined
  if (summaries === undefined || lists === undefined || wants === undefined || records === undefined) return undefined
  const more = (flags & 1) !== 0
  const done = (flags & 2) !== 0
  const goesOn = (flags & 4) !== 0
  const onlyLog = (flags & 8) !== 0
  const isJoining = (flags & 16) !== 0
  const remaining = Math.floor(flags / remainingUnit)
  const state = { root, wallMs, more, done, goesOn, onlyLog, isJoining, remaining, forgotAtWallMs }
  return { kind: 'sync', session, round, ...state, summaries, lists, wants, records }
}

/** Reads all items. Returns undefined if the value is not an array or an item is invalid. */
function readAll<T>(items: unknown, read: (item: unknown) => T | undefined): T[] | undefined {
  if (!Array.isArray(items)) return undefined
  const all: T[] = []
  for (const item of items) {
    const one = read(item)
    if (one === undefined) return undefined
    all.push(one)
  }
  return all
}

function readOrder(items: unknown): OrderMessage[] {
  return Array.isArray(items) ? items.flatMap((packed) => unpackOrderMessage(packed) ?? []) : []
}

function readRumor(item: unknown): Rumor | undefined {
  if (!Array.isArray(item) || item.length < 2) return undefined
  const record = unpackRecord(item[0])
  const ask = readAsk(item[1])
  return record === undefined || ask === undefined ? undefined : { record, ask }
}

function readAnnouncement(item: unknown): Announcement | undefined {
  if (!Array.isArray(item) || item.length < 3) return undefined
  const [key, stampPacked, askPacked]: unknown[] = item
  const stamp = unpackStamp(stampPacked)
  const ask = readAsk(askPacked)
  return !isRegisterKey(key) || stamp === undefined || ask === undefined ? undefined : { key, stamp, ask }
}

function readAck(item: unknown): Ack | undefined {
  if (!Array.isArray(item) || item.length < 2) return undefined
  const stamp = unpackStamp(item[0])
  return stamp === undefined || !isCount(item[1]) ? undefined : { stamp, index: item[1] }
}

function packAsk(ask: AckTarget | null): unknown {
  return ask === null ? null : [ask.origin, ask.index]
}

function readAsk(packed: unknown): AckTarget | null | undefined {
  if (packed === null) return null
  if (!Array.isArray(packed) || packed.length < 2) return undefined
  const [origin, index]: unknown[] = packed
  if (typeof origin !== 'string' || origin.length > addressCharactersMax || !isCount(index)) return undefined
  return { origin, index }
}

function readRoot(packed: unknown): string | undefined {
  return packed instanceof Uint8Array && packed.length === 8 ? packed.toHex() : undefined
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0
}
