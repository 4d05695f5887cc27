import { counterKey, parseCounterKey, type RunId } from '../counter-register.ts'
import { blockCounts, computeBitWidth, packedAt, packedBytes, writePacked } from './packed-counts.ts'
import { VarintReader, writeVarint } from './varint.ts'

const minuteMs = 60_000
const hourMs = 60 * minuteMs
const dayMs = 24 * hourMs

/** A period with separate counts, and how long its slices stay after a longer one contains them. */
export interface Level {
  readonly kind: 'minute' | 'hour' | 'day'
  readonly ms: number
  readonly keptMs: number
}

/** Shortest first. */
export const levels: readonly [Level, Level, Level] = [
  { kind: 'minute', ms: minuteMs, keptMs: 2 * hourMs },
  { kind: 'hour', ms: hourMs, keptMs: 7 * dayMs },
  { kind: 'day', ms: dayMs, keptMs: 90 * dayMs },
]
/** Milliseconds for which counts are kept. */
export const countsKeptMs = 90 * dayMs

/** The counts of one run in one period. */
export interface Slice {
  /** Wall clock of the counting node at the start of a period. */
  readonly fromMs: number
  /** End of the complete part, a whole minute. */
  readonly untilMs: number
  /** Maps the numbers of cells to counts. See `cells.ts`. */
  readonly counts: ReadonlyMap<number, number>
}

export function sliceKey(level: Level, run: RunId, fromMs: number): string {
  return counterKey({ kind: level.kind, run, name: (fromMs / level.ms).toString(36) })
}

export interface SliceName {
  readonly level: Level
  readonly run: RunId
  readonly fromMs: number
}

/** Returns the slice of a register, or undefined for other registers. */
export function parseSliceKey(key: string): SliceName | undefined {
  const { kind, run, name } = parseCounterKey(key)
  const level = levels.find((one) => one.kind === kind)
  return level && { level, run, fromMs: Number.parseInt(name, 36) * level.ms }
}

/**
 * Format: the minutes that the slice covers, then ranges of consecutive numbers. A range has the count of skipped
 * numbers before it, its length, and its counts in blocks.
 */
export function encodeSlice({ fromMs, untilMs, counts }: Slice): Uint8Array {
  const bytes: number[] = []
  writeVarint(bytes, Math.round((untilMs - fromMs) / minuteMs))
  const cells = [...counts.keys()].sort((a, b) => a - b)
  let next = 0
  for (let at = 0; at < cells.length; ) {
    const first = cells[at] as number
    let length = 1
    while (cells[at + length] === first + length) length++
    writeVarint(bytes, first - next)
    writeVarint(bytes, length)
    for (let i = 0; i < length; i += blockCounts) {
      const block = cells
        .slice(at + i, at + Math.min(i + blockCounts, length))
        .map((cell) => counts.get(cell) as number)
      const bits = computeBitWidth(block)
      bytes.push(bits)
      writePacked(bytes, block, bits)
    }
    next = first + length
    at += length
  }
  return Uint8Array.from(bytes)
}

export function readSliceEndMs(value: Uint8Array, fromMs: number): number {
  return fromMs + new VarintReader(value).next() * minuteMs
}

/**
 * Reads the counts of the `wanted` numbers, which are in ascending order, and skips all others quickly. `take` gets the
 * index in `wanted`. Never throws: unknown bytes result in some counts.
 */
export function readCounts(
  value: Uint8Array,
  wanted: readonly number[],
  take: (at: number, count: number) => void,
): void {
  const reader = new VarintReader(value)
  reader.next()
  let next = 0
  let at = 0
  while (!reader.isAtEnd && at < wanted.length) {
    next += reader.next()
    const end = next + reader.next()
    for (; next < end && !reader.isAtEnd; next += blockCounts) {
      const bits = reader.next()
      const blockEnd = Math.min(next + blockCounts, end)
      const start = reader.skip(packedBytes(blockEnd - next, bits))
      for (; (wanted[at] as number) < blockEnd; at++) {
        const place = (wanted[at] as number) - next
        if (place >= 0) take(at, packedAt(value, start, bits, place))
      }
    }
    next = end
  }
}

/** True if a longer slice of the same run contains this one. `counts` selects slices that may be incomplete. */
export function isCovered(
  { level, run, fromMs }: SliceName,
  get: (key: string) => { readonly value: Uint8Array | null } | undefined,
  counts: (longer: Level, fromMs: number) => boolean = () => true,
): boolean {
  return levels.some((longer) => {
    if (longer.ms <= level.ms) return false
    const longerFromMs = Math.floor(fromMs / longer.ms) * longer.ms
    if (!counts(longer, longerFromMs)) return false
    const value = get(sliceKey(longer, run, longerFromMs))?.value
    return value != null && readSliceEndMs(value, longerFromMs) > fromMs
  })
}
