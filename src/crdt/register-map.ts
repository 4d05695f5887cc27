import { murmur32 } from '../base/hashing/hash.ts'
import { bucketCount, computeFingerprint, Digest } from './digest.ts'
import { Entry } from './entry.ts'
import {
  bucketBits,
  bucketIndex,
  bucketOfRange,
  covers,
  type KeyRange,
  type RangeSummary,
  summarizeRange,
} from './key-range.ts'
import { compareRecords, isConflict } from './merge.ts'
import type { RecordHashes } from './record-hashes.ts'
import type { RegisterHead, RegisterRecord } from './register.ts'
import { RegisterSnapshot } from './register-snapshot.ts'
import type { Stamp } from './stamp.ts'

/** The result of a merge. */
export interface MergeOutcome {
  /** True if the record replaced the current value. */
  readonly changed: boolean
  /** Set if the winner was written without seeing the loser. */
  readonly conflict: { readonly winner: RegisterRecord; readonly loser: RegisterRecord } | undefined
}

/**
 * How many recent records are left uncompacted. Gossip, storage and the ruleset are about to read them, and the ruleset
 * can skip parsing if it gets the same bytes object back.
 */
const recentMax = 2_048

const unchanged: MergeOutcome = { changed: false, conflict: undefined }
const changedQuietly: MergeOutcome = { changed: true, conflict: undefined }

/**
 * The replicated state: a map from register key to last write. It is a product of total orders, so merges are
 * associative, commutative and idempotent (invariant 1), and every subset of the map is a valid delta (Almeida, Shoker,
 * Baquero, "Delta State Replicated Data Types", 2018).
 */
export class RegisterMap {
  /**
   * A single map rather than one per bucket, because hashing a key to find its bucket costs as much as three lookups.
   */
  readonly #entries = new Map<string, Entry>()
  readonly #buckets: Entry[][] = Array.from({ length: bucketCount }, () => [])
  readonly #digest = new Digest()
  readonly #snapshots = new Set<RegisterSnapshot>()
  readonly #recent: string[] = []
  #nextRecent = 0
  #values = 0
  #tombstones = 0

  get(key: string): RegisterRecord | undefined {
    return this.#entries.get(key)?.record
  }

  /**
   * Like `get`, but unpacks the value on each read, so holding all records of a transfer takes no extra memory. `value`
   * is a getter, which spreading and cloning drop.
   */
  getLazy(key: string): RegisterRecord | undefined {
    return this.#entries.get(key)
  }

  has(record: RegisterRecord): boolean {
    const existing = this.#entries.get(record.key)
    return existing !== undefined && compareRecords(record, existing) === 0
  }

  /** Computes the hashes of the record if they are not `known`. */
  merge(
    record: RegisterRecord,
    known: RecordHashes | undefined = record instanceof Entry ? record : undefined,
  ): MergeOutcome {
    const existing = this.#entries.get(record.key)
    const before = existing?.record
    if (before !== undefined) {
      const order = compareRecords(record, before)
      if (order === 0) return unchanged
      if (order < 0) {
        const lost = isConflict(before, record)
        return lost ? { changed: false, conflict: { winner: before, loser: record } } : unchanged
      }
    }
    const position = known?.position ?? existing?.position ?? murmur32(record.key)
    const { high, low } = known ?? computeFingerprint(record)
    this.#put(existing, new Entry(record, { position, high, low }))
    const lost = before !== undefined && isConflict(record, before)
    return lost ? { changed: true, conflict: { winner: record, loser: before } } : changedQuietly
  }

  /** Removes a register without a tombstone. Only for registers that have expired on all nodes. */
  forget(key: string): void {
    const existing = this.#entries.get(key)
    if (existing === undefined) return
    const index = bucketIndex(existing.position)
    for (const snapshot of this.#snapshots) snapshot.keep(key, existing.position, existing)
    this.#entries.delete(key)
    const bucket = this.#bucket(index)
    const last = bucket.pop() as Entry
    last.slot = existing.slot
    if (last !== existing) bucket[last.slot] = last
    this.#digest.toggle(index, existing)
    this.#count(existing, -1)
  }

  /** Faster than `get`, which can copy the value. */
  getStamp(key: string): Stamp | undefined {
    return this.#entries.get(key)?.stamp
  }

  /** Faster than `records`, for the same reason. */
  heads(): Iterable<RegisterHead> {
    return this.#entries.values()
  }

  *records(): Iterable<RegisterRecord> {
    for (const entry of this.#entries.values()) yield entry.record
  }

  size(): { readonly values: number; readonly tombstones: number } {
    return { values: this.#values, tombstones: this.#tombstones }
  }

  get isEmpty(): boolean {
    return this.#entries.size === 0
  }

  root(): string {
    return this.#digest.root()
  }

  /** Returns the registers of a range. The cost depends on the size of its bucket. */
  listEntries(range: KeyRange): Entry[] {
    const entries = this.#bucket(bucketOfRange(range))
    return range.bits === bucketBits ? [...entries] : entries.filter((entry) => covers(range, entry.position))
  }

  summarize(range: KeyRange): RangeSummary {
    if (range.bits === bucketBits) {
      const count = this.#bucket(range.prefix).length
      return { bits: range.bits, prefix: range.prefix, count, fingerprint: this.#digest.bucket(range.prefix) }
    }
    return summarizeRange(range, this.listEntries(range))
  }

  /** Returns a point-in-time view. Call `release` when you are done with it. */
  snapshot(): RegisterSnapshot {
    const snapshot = new RegisterSnapshot(this)
    this.#snapshots.add(snapshot)
    return snapshot
  }

  release(snapshot: RegisterSnapshot): void {
    this.#snapshots.delete(snapshot)
  }

  #bucket(index: number): Entry[] {
    return this.#buckets[index] as Entry[]
  }

  #put(existing: Entry | undefined, entry: Entry): void {
    const index = bucketIndex(entry.position)
    const bucket = this.#bucket(index)
    for (const snapshot of this.#snapshots) snapshot.keep(entry.key, entry.position, existing)
    if (existing !== undefined) {
      this.#digest.toggle(index, existing)
      this.#count(existing, -1)
    }
    this.#entries.set(entry.key, entry)
    entry.slot = existing?.slot ?? bucket.length
    bucket[entry.slot] = entry
    this.#digest.toggle(index, entry)
    this.#count(entry, 1)
    this.#noteRecent(entry)
  }

  /** The ring holds keys rather than records, so that overwritten values can be garbage collected. */
  #noteRecent({ key }: Entry): void {
    const oldest = this.#recent[this.#nextRecent]
    this.#recent[this.#nextRecent] = key
    this.#nextRecent = (this.#nextRecent + 1) % recentMax
    if (oldest !== undefined && oldest !== key) this.#entries.get(oldest)?.compact()
  }

  #count({ isTombstone }: Entry, by: 1 | -1): void {
    if (isTombstone) this.#tombstones += by
    else this.#values += by
  }
}
