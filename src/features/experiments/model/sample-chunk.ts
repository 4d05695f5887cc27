import type { Stratum, StratumRange } from './stratum.ts'
import type { SubjectHash } from './subject-hash.ts'

/**
 * A part of the sample of one stratum, as a register stores it. Numbers are big-endian, times are seconds since 1970 by
 * the clock of the writer.
 *
 *     format 3 = 1 | bucketing 4 | ramp: from 4, to 4, part 1
 *     ranges 1     | for each: variation 1, end 2, endAfter 2
 *     sets 1       | for each: level 1
 *     observation  set 1 | hash 5 | bucket 2 | at 4
 *     totals       255 1 | event 1 | hash 5 | revision 4 | total 8 | first 4 | last 4
 *
 * `earlier-chunk.ts` reads format 2, that of 0.1.0, which ignores these registers.
 */
export interface Chunk {
  readonly stratum: Stratum
  /** Per set of observations: the chunk omits subjects below this level. */
  readonly levels: readonly number[]
  readonly entries: readonly Entry[]
}

export type Entry = NewObservation | Totals

export interface NewObservation {
  /** Index of the set in the sample: served subjects, or subjects with an event. */
  readonly set: number
  readonly hash: SubjectHash
  readonly bucket: number
  readonly at: number
}

/** The number of a subject's events on one node, or the sum of their values. */
export interface Totals {
  /** Index of the event in the comparison. */
  readonly event: number
  readonly hash: SubjectHash
  /** Increases with each change. The highest revision is valid. */
  readonly revision: number
  readonly total: number
  readonly first: number
  readonly last: number
}

const format = 3
const observationBytes = 12
const totalsBytes = 27
/** Marks totals. Samples have fewer sets. */
const totalsMark = 255
const [fixedBytes, rangeBytes] = [15, 5] as const
/** A register of this size fits into one packet, with its key and stamps. */
export const chunkBytesMax = 900

export function measureEntry(entry: Entry): number {
  return 'event' in entry ? totalsBytes : observationBytes
}

/** Returns the number of bytes before the entries. */
export function headerBytes({ ranges }: Stratum, sets: number): number {
  return fixedBytes + rangeBytes * ranges.length + 1 + sets
}

export function encodeChunk({ stratum, levels, entries }: Chunk): Uint8Array {
  const header = headerBytes(stratum, levels.length)
  const bytes = new Uint8Array(entries.reduce((sum, entry) => sum + measureEntry(entry), header))
  const view = new DataView(bytes.buffer)
  view.setUint8(0, format)
  view.setUint32(1, stratum.bucketing)
  view.setUint32(5, stratum.from)
  view.setUint32(9, stratum.to)
  view.setUint8(13, stratum.part)
  view.setUint8(14, stratum.ranges.length)
  for (const [index, { variation, end, endAfter }] of stratum.ranges.entries()) {
    const at = fixedBytes + rangeBytes * index
    view.setUint8(at, variation)
    view.setUint16(at + 1, end)
    view.setUint16(at + 3, endAfter)
  }
  view.setUint8(header - levels.length - 1, levels.length)
  writeLevels(bytes, header, levels)
  let at = header
  for (const entry of entries) {
    writeEntry(bytes, at, entry)
    at += measureEntry(entry)
  }
  return bytes
}

/** Writes the levels into a chunk whose header has this length. */
export function writeLevels(bytes: Uint8Array, header: number, levels: readonly number[]): void {
  bytes.set(levels, header - levels.length)
}

/** Writes into a chunk that has room for `measureEntry(entry)` at this place. */
export function writeEntry(bytes: Uint8Array, at: number, entry: Entry): void {
  const view = new DataView(bytes.buffer, bytes.byteOffset + at)
  const isTotals = 'event' in entry
  const hashAt = isTotals ? 2 : 1
  view.setUint8(0, isTotals ? totalsMark : entry.set)
  view.setUint8(hashAt, Number.parseInt(entry.hash.slice(0, 2), 16))
  view.setUint32(hashAt + 1, Number.parseInt(entry.hash.slice(2), 16))
  if (isTotals) {
    view.setUint8(1, entry.event)
    view.setUint32(7, entry.revision)
    view.setFloat64(11, entry.total)
    view.setUint32(19, entry.first)
    view.setUint32(23, entry.last)
  } else {
    view.setUint16(6, entry.bucket)
    view.setUint32(8, entry.at)
  }
}

/** Returns undefined for bytes of another format. */
export function decodeChunk(bytes: Uint8Array): Chunk | undefined {
  if (bytes[0] !== format || bytes.length <= fixedBytes) return undefined
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const ranges: StratumRange[] = []
  const rangesEnd = fixedBytes + rangeBytes * view.getUint8(14)
  if (rangesEnd >= bytes.length) return undefined
  for (let at = fixedBytes; at < rangesEnd; at += rangeBytes)
    ranges.push({ variation: view.getUint8(at), end: view.getUint16(at + 1), endAfter: view.getUint16(at + 3) })
  const header = rangesEnd + 1 + view.getUint8(rangesEnd)
  if (header > bytes.length) return undefined
  const levels = [...bytes.subarray(rangesEnd + 1, header)]
  const entries: Entry[] = []
  for (let at = header; at < bytes.length; ) {
    const isTotals = bytes[at] === totalsMark
    const end = at + (isTotals ? totalsBytes : observationBytes)
    if (end > bytes.length || (!isTotals && view.getUint8(at) >= levels.length)) return undefined
    entries.push(isTotals ? totalsAt(view, at) : observationAt(view, at))
    at = end
  }
  const bucketing = view.getUint32(1)
  const from = view.getUint32(5)
  const to = view.getUint32(9)
  const part = view.getUint8(13)
  return { stratum: { bucketing, ranges, from, to, part }, levels, entries }
}

function observationAt(view: DataView, at: number): NewObservation {
  return {
    set: view.getUint8(at),
    hash: hashAt(view, at + 1),
    bucket: view.getUint16(at + 6),
    at: view.getUint32(at + 8),
  }
}

function totalsAt(view: DataView, at: number): Totals {
  return {
    event: view.getUint8(at + 1),
    hash: hashAt(view, at + 2),
    revision: view.getUint32(at + 7),
    total: view.getFloat64(at + 11),
    first: view.getUint32(at + 19),
    last: view.getUint32(at + 23),
  }
}

function hashAt(view: DataView, at: number): SubjectHash {
  return new Uint8Array(view.buffer, view.byteOffset + at, 5).toHex()
}
