import type { Entry } from './entry.ts'
import {
  bucketBits,
  bucketIndex,
  bucketOfRange,
  covers,
  type KeyRange,
  positionBits,
  type RangeSummary,
  splitBits,
  summarizeRange,
} from './key-range.ts'

const partBits = bucketBits + splitBits

/** The map of a snapshot. */
interface Source {
  root(): string
  listEntries(range: KeyRange): Entry[]
  summarize(range: KeyRange): RangeSummary
}

/** A copy-on-write view of a map, which only stores the registers that have changed since it was taken. */
export class RegisterSnapshot {
  readonly root: string
  readonly #map: Source
  /** The earlier entries of changed registers, by bucket and key. Undefined if the register did not exist. */
  readonly #replaced = new Map<number, Map<string, Entry | undefined>>()
  /** Sessions ask for many small ranges of one bucket in a row, and scanning it for each one would dominate a sync. */
  #lastSplit: { readonly bucket: number; readonly parts: ReadonlyMap<number, readonly Entry[]> } | undefined

  constructor(map: Source) {
    this.#map = map
    this.root = map.root()
  }

  /** The map calls this before it changes a register. */
  keep(key: string, position: number, entry: Entry | undefined): void {
    const bucket = bucketIndex(position)
    const replaced = this.#replaced.getOrInsertComputed(bucket, () => new Map())
    replaced.getOrInsert(key, entry)
  }

  listEntries(range: KeyRange): Entry[] {
    const bucket = bucketOfRange(range)
    if (range.bits === bucketBits) return this.#readBucket(bucket)
    if (this.#lastSplit?.bucket !== bucket) {
      const parts = Map.groupBy(this.#readBucket(bucket), ({ position }) => position >>> (positionBits - partBits))
      this.#lastSplit = { bucket, parts }
    }
    const part = this.#lastSplit.parts.get(range.prefix >>> (range.bits - partBits)) ?? []
    return part.filter(({ position }) => covers(range, position))
  }

  summarize(range: KeyRange): RangeSummary {
    if (range.bits === bucketBits && !this.#replaced.has(range.prefix)) return this.#map.summarize(range)
    return summarizeRange(range, this.listEntries(range))
  }

  #readBucket(bucket: number): Entry[] {
    const entries = this.#map.listEntries({ bits: bucketBits, prefix: bucket })
    const replaced = this.#replaced.get(bucket)
    if (replaced === undefined) return entries
    const earlier = replaced.values().filter((entry) => entry !== undefined)
    return [...entries.filter(({ key }) => !replaced.has(key)), ...earlier]
  }
}
