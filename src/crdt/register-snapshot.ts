import type { Entry } from './entry.ts'
import { bucketIndex, bucketOfRange, covers, type KeyRange, type RangeSummary, summarizeRange } from './key-range.ts'

/** The map of a snapshot. */
interface Source {
  root(): string
  entriesIn(range: KeyRange): Entry[]
  summarize(range: KeyRange): RangeSummary
}

/** A copy-on-write view of a map, which only stores the registers that have changed since it was taken. */
export class RegisterSnapshot {
  readonly root: string
  readonly #map: Source
  /** The earlier entries of changed registers, by bucket and key. Undefined if the register did not exist. */
  readonly #replaced = new Map<number, Map<string, Entry | undefined>>()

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

  entriesIn(range: KeyRange): Entry[] {
    const entries = this.#map.entriesIn(range)
    const replaced = this.#replaced.get(bucketOfRange(range))
    if (replaced === undefined) return entries
    const earlier = [...replaced.values()].filter((entry) => entry !== undefined && covers(range, entry.position))
    return [...entries.filter(({ key }) => !replaced.has(key)), ...(earlier as Entry[])]
  }

  summarize(range: KeyRange): RangeSummary {
    if (!this.#replaced.has(bucketOfRange(range))) return this.#map.summarize(range)
    return summarizeRange(range, this.entriesIn(range))
  }
}
