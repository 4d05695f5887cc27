import { countLeadingZeros, type SubjectKey } from './subject-hash.ts'
import { SubjectRows } from './subject-rows.ts'

/** The column after the key. The tag of a row has the stratum and the bucket. */
const time = 2
const width = 3
/** More than there are buckets. The tag leaves 10 bits for the stratum. */
const bucketPlaces = 2 ** 14

/** A served subject, or a subject with an event, under certain weights. */
export interface Observation {
  readonly key: SubjectKey
  /** Index of the stratum. */
  readonly stratum: number
  readonly bucket: number
  /** The first time, in seconds since 1970. */
  readonly at: number
}

/** Receives the subjects of a level that leave the sample, in the order of time. */
export type OnRemoved = (removed: readonly Observation[], level: number) => void

/**
 * Observations of subjects, one per subject and stratum. Above `sizeMax`, the set keeps a random sample of subjects:
 * those whose hash starts with `level` zero bits (adaptive sampling: Wegman; Flajolet 1990). The set is a join, so
 * nodes that exchange their observations in any order get the same sample.
 */
export class Observations {
  readonly #rows = new SubjectRows(width)
  readonly #sizeMax: number
  readonly #onRemoved: OnRemoved
  #level = 0

  constructor(sizeMax: number, onRemoved: OnRemoved = () => {}) {
    this.#sizeMax = sizeMax
    this.#onRemoved = onRemoved
  }

  get level(): number {
    return this.#level
  }

  get size(): number {
    return this.#rows.size
  }

  /** Keeps the earliest time. Returns false if the subject is not in the sample. */
  add({ key, stratum, bucket, at }: Observation): boolean {
    if (countLeadingZeros(key) < this.#level) return false
    const tag = stratum * bucketPlaces + bucket
    let row = this.#rows.find(key)
    while (row >= 0 && this.#rows.tagAt(row) !== tag) row = this.#rows.find(key, row)
    if (row < 0) {
      row = this.#rows.add(key, tag)
      this.#rows.setWord(row, time, at)
    } else if (at < this.#rows.word(row, time)) this.#rows.setWord(row, time, at)
    while (this.#rows.size > this.#sizeMax) this.raise(this.#level + 1)
    return countLeadingZeros(key) >= this.#level
  }

  has(key: SubjectKey): boolean {
    return this.#rows.find(key) >= 0
  }

  *of(key: SubjectKey): Generator<Observation> {
    for (let row = this.#rows.find(key); row >= 0; row = this.#rows.find(key, row)) yield this.#read(row)
  }

  all(): Observation[] {
    return this.#rows.all().map((row) => this.#read(row))
  }

  /** Returns the observations in chronological order, which is the same on all nodes. */
  inOrder(): Observation[] {
    return sorted(this.all())
  }

  /** Reduces the sample to the subjects of this level. */
  raise(level: number): void {
    while (this.#level < level) {
      const removed = this.all().filter(({ key }) => countLeadingZeros(key) === this.#level)
      if (removed.length > 0) this.#onRemoved(sorted(removed), this.#level)
      this.#level++
      this.#rows.retain((row) => countLeadingZeros(this.#rows.keyAt(row)) >= this.#level)
    }
  }

  #read(row: number): Observation {
    const tag = this.#rows.tagAt(row)
    return {
      key: this.#rows.keyAt(row),
      stratum: Math.floor(tag / bucketPlaces),
      bucket: tag % bucketPlaces,
      at: this.#rows.word(row, time),
    }
  }
}

function sorted(observations: Observation[]): Observation[] {
  return observations.sort((a, b) => a.at - b.at || a.key - b.key || a.bucket - b.bucket)
}
