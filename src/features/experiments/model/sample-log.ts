import {
  chunkBytesMax,
  decodeChunk,
  type Entry,
  encodeChunk,
  headerBytes,
  measureEntry,
  type Totals,
  writeEntry,
  writeLevels,
} from './sample-chunk.ts'
import type { Stratum } from './stratum.ts'
import { countLeadingZeros, toSubjectKey } from './subject-hash.ts'
import { SubjectRows } from './subject-rows.ts'

interface OpenChunk {
  /** The register's value. Longer while entries are added. */
  bytes: Uint8Array
  length: number
  /** The register shares these bytes, so they must not change. */
  isPublished: boolean
}

/** Columns of the places of totals, after the key: the event, then chunk and byte in one word. */
const [what, place] = [2, 3] as const
/** More than the bytes of a chunk. */
const chunkPlaces = 2_048

/**
 * The data that this node has recorded in one stratum, in chunks of one register each. An entry stays in its chunk, so
 * a flush publishes only changed chunks. New totals of a subject overwrite the old ones.
 */
export class SampleLog {
  readonly #stratum: Stratum
  readonly #headerBytes: number
  #levels: readonly number[]
  #chunks: OpenChunk[] = []
  #totals = new SubjectRows(4)

  constructor(stratum: Stratum, levels: readonly number[]) {
    this.#stratum = stratum
    this.#headerBytes = headerBytes(stratum, levels.length)
    this.#levels = levels
  }

  put(entry: Entry): void {
    const held = 'event' in entry ? this.#findTotals(entry) : -1
    if (held >= 0) {
      const at = this.#totals.word(held, place)
      const chunk = this.#chunks[Math.floor(at / chunkPlaces)] as OpenChunk
      writeEntry(this.#writable(chunk), at % chunkPlaces, entry)
    } else this.#append(entry)
  }

  /** Removes subjects below `levels`. Returns the chunks that changed since the last call, with their index. */
  flush(levels: readonly number[]): { readonly place: number; readonly value: Uint8Array }[] {
    if (levels.some((level, set) => level > (this.#levels[set] as number))) this.#thin(levels)
    return this.#chunks.flatMap((chunk, place) => {
      if (chunk.isPublished) return []
      writeLevels(chunk.bytes, this.#headerBytes, levels)
      chunk.bytes = chunk.bytes.slice(0, chunk.length)
      chunk.isPublished = true
      return [{ place, value: chunk.bytes }]
    })
  }

  #append(entry: Entry): void {
    const bytes = measureEntry(entry)
    const last = this.#chunks.at(-1)
    const chunk = last && last.length + bytes <= this.#headerBytes + chunkBytesMax ? last : this.#begin()
    writeEntry(this.#writable(chunk), chunk.length, entry)
    if ('event' in entry) {
      const row = this.#totals.add(toSubjectKey(entry.hash))
      this.#totals.setWord(row, what, entry.event)
      this.#totals.setWord(row, place, (this.#chunks.length - 1) * chunkPlaces + chunk.length)
    }
    chunk.length += bytes
  }

  #writable(chunk: OpenChunk): Uint8Array {
    const lengthMax = this.#headerBytes + chunkBytesMax
    if (chunk.isPublished || chunk.bytes.length < lengthMax) {
      const bytes = new Uint8Array(lengthMax)
      bytes.set(chunk.bytes)
      chunk.bytes = bytes
      chunk.isPublished = false
    }
    return chunk.bytes
  }

  #begin(): OpenChunk {
    const bytes = encodeChunk({ stratum: this.#stratum, levels: this.#levels, entries: [] })
    const chunk = { bytes, length: bytes.length, isPublished: false }
    this.#chunks.push(chunk)
    return chunk
  }

  #findTotals({ hash, event }: Totals): number {
    const key = toSubjectKey(hash)
    let row = this.#totals.find(key)
    while (row >= 0 && this.#totals.word(row, what) !== event) row = this.#totals.find(key, row)
    return row
  }

  /** Rewrites the chunks without the removed subjects. Chunks that are no longer needed stay as empty registers. */
  #thin(levels: readonly number[]): void {
    this.#levels = levels
    const held = this.#chunks
    this.#chunks = []
    this.#totals = new SubjectRows(4)
    for (const { bytes, length } of held) {
      for (const entry of decodeChunk(bytes.subarray(0, length))?.entries ?? []) {
        // Totals belong to the served subjects, which are the first set.
        const level = levels['event' in entry ? 0 : entry.set] as number
        if (countLeadingZeros(toSubjectKey(entry.hash)) >= level) this.#append(entry)
      }
    }
    while (this.#chunks.length < held.length) this.#begin()
  }
}
