import type { Compared } from './comparison.ts'
import type { Chunk, Entry } from './sample-chunk.ts'
import { anyBucketing, type Stratum } from './stratum.ts'
import { hashSubject } from './subject-hash.ts'

/*
 * Registers of 0.1.0, which stored the variation of a subject instead of the bucket. Numbers are big-endian.
 *
 *     format 2 = 1 | ramp 1 | variations 1 | for each: weight 2, level 1
 *     served       variation 1 | hash 6 | at 4
 *     event        255 1 | event 1 | variation 1 | hash 6 | revision 4 | total 8 | first 4 | last 4
 */

const format = 2
const [fixedBytes, variationBytes, servedBytes, eventBytes] = [3, 3, 11, 29] as const
const eventMark = 255

/** Returns the content of a register in the current form, or undefined for bytes of another format. */
export function decodeEarlierChunk(bytes: Uint8Array, comparison: Compared): Chunk | undefined {
  const count = bytes[2] ?? 0
  const header = fixedBytes + variationBytes * count
  if (bytes[0] !== format || count !== comparison.variations.length || bytes.length < header) return undefined
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const places = Array.from({ length: count }, (_, index) => fixedBytes + variationBytes * index)
  const weights = places.map((place) => view.getUint16(place))
  const levels = places.map((place) => view.getUint8(place + 2))
  const { kind, events } = comparison
  const isBandit = kind === 'bandit'
  const sets = isBandit ? count : 1
  const entries: Entry[] = []
  for (let at = header; at < bytes.length; ) {
    const isEvent = bytes[at] === eventMark
    const end = at + (isEvent ? eventBytes : servedBytes)
    if (end > bytes.length) return undefined
    const subjectAt = isEvent ? at + 2 : at
    const variation = view.getUint8(subjectAt)
    const hash = hashSubject(bytes.subarray(subjectAt + 1, subjectAt + 7).toHex())
    const bucket = isBandit ? 0 : pickBucket(variation, weights, hash)
    const place = view.getUint8(at + 1)
    const timesAt = subjectAt + 7
    if (!isEvent) entries.push({ set: isBandit ? variation : 0, hash, bucket, at: view.getUint32(timesAt) })
    else if (events[place]?.kind === 'conversion')
      entries.push({ set: sets + place, hash, bucket, at: view.getUint32(timesAt + 12) })
    else entries.push({ event: place, hash, ...totalsAt(view, timesAt) })
    at = end
  }
  const level = Math.max(...levels)
  return {
    stratum: stratumWith(isBandit ? [] : weights),
    levels: [...(isBandit ? levels : [level]), ...events.map(() => level)],
    entries,
  }
}

function stratumWith(weights: readonly number[]): Stratum {
  let end = 0
  const ranges = weights.map((weight, variation) => {
    end += weight
    return { variation, end, endAfter: end }
  })
  return { bucketing: anyBucketing, ranges, from: 0, to: 0, part: 0 }
}

/** Returns a bucket with the variation. All subjects together have the same distribution as before. */
function pickBucket(variation: number, weights: readonly number[], hash: string): number {
  const from = weights.slice(0, variation).reduce((sum, weight) => sum + weight, 0)
  return from + (Number.parseInt(hash.slice(-4), 16) % Math.max(1, weights[variation] ?? 0))
}

function totalsAt(view: DataView, at: number) {
  return {
    revision: view.getUint32(at),
    total: view.getFloat64(at + 4),
    first: view.getUint32(at + 12),
    last: view.getUint32(at + 16),
  }
}
