import { Packr } from 'msgpackr'
import { murmur32Bytes } from '../../src/base/hashing/hash.ts'
import { type Random, randomFraction, randomInteger } from '../../src/base/random.ts'
import { type PackedRecord, packRecord, unpackRecord } from '../../src/crdt/delta.ts'
import type { RegisterRecord } from '../../src/crdt/register.ts'
import type { Stamp } from '../../src/crdt/stamp.ts'
import { noNotes, type Recovered, type ReplicaNotes } from '../../src/replica/ports.ts'

interface Entry {
  readonly records: readonly RegisterRecord[]
  readonly notes: ReplicaNotes | null
  readonly forgotten: readonly string[]
}

interface Unsynced {
  readonly entry: Entry
  readonly bytes: Uint8Array
}

export interface DiskFaults {
  /** The fraction of syncs that fail. Their data is lost. */
  syncErrorRate: number
  isFull: boolean
}

const packr = new Packr({ useRecords: false })
const headerBytes = 8
/** Minimum size of the log in bytes before compaction. */
const compactBytesMin = 1024 * 1024

/**
 * A log of appends. `sync` makes them durable. A crash loses unsynced bytes, except for a random prefix, so the last
 * entry can be torn. A checksum detects that. The last record of a register is the valid one, as in the simplest
 * possible store, so the replica must append in the right order.
 */
export class SimDisk {
  readonly faults: DiskFaults = { syncErrorRate: 0, isFull: false }
  readonly counters = { syncs: 0, syncErrors: 0, bytesLost: 0, bytesTorn: 0 }
  #synced: Uint8Array[] = []
  /** Bytes in the log since the last compaction. */
  #grownBytes = 0
  #unsynced: Unsynced[] = []
  /** The stamps that a load would return, maintained incrementally because the checks read them often. */
  #stamps = new Map<string, Stamp>()

  /** If `notes` is null, the stored ones remain. */
  append(records: readonly RegisterRecord[], notes: ReplicaNotes | null): void {
    this.#write({ records, notes, forgotten: [] })
  }

  forget(keys: readonly string[]): void {
    this.#write({ records: [], notes: null, forgotten: keys })
  }

  /** Makes all appends durable. Returns false if that failed and they are lost. */
  sync(random: Random): boolean {
    this.counters.syncs++
    const entries = this.#unsynced
    this.#unsynced = []
    if (this.faults.isFull || randomFraction(random) < this.faults.syncErrorRate) {
      this.counters.syncErrors++
      return false
    }
    for (const { bytes, entry } of entries) {
      this.#grownBytes += bytes.length
      this.#synced.push(bytes)
      for (const key of entry.forgotten) this.#stamps.delete(key)
      for (const { key, stamp } of entry.records) this.#stamps.set(key, stamp)
    }
    // Compacts the log when its size has doubled.
    if (this.#grownBytes > Math.max(compactBytesMin, this.#synced[0]?.length ?? 0)) this.load()
    return true
  }

  /** Simulates a power failure. Unsynced data survives up to a random byte. */
  crash(random: Random): void {
    const tail = join(this.#unsynced.map(({ bytes }) => bytes))
    const kept = randomInteger(random, tail.length + 1)
    this.counters.bytesLost += tail.length - kept
    if (kept > 0) this.counters.bytesTorn += kept
    this.#synced.push(tail.subarray(0, kept))
    this.#unsynced = []
    this.load()
  }

  /** Returns all durable data, as a starting node reads it. Removes a torn entry and compacts the log. */
  load(): Recovered {
    const records = new Map<string, RegisterRecord>()
    let notes: ReplicaNotes = noNotes
    for (const entry of this.#entries()) {
      for (const key of entry.forgotten) records.delete(key)
      for (const record of entry.records) records.set(record.key, record)
      notes = entry.notes ?? notes
    }
    this.#stamps = new Map(Array.from(records.values(), ({ key, stamp }) => [key, stamp]))
    this.#synced = [encode({ records: [...records.values()], notes, forgotten: [] })]
    this.#grownBytes = 0
    return { records: records.values(), notes }
  }

  /** Returns a copy of the durable data: a backup, or a clone of the machine. */
  snapshot(): SimDisk {
    const copy = new SimDisk()
    copy.#synced = [...this.#synced]
    copy.#grownBytes = this.#grownBytes
    copy.#stamps = new Map(this.#stamps)
    return copy
  }

  /** Returns the durable stamps by key. */
  durable(): ReadonlyMap<string, Stamp> {
    return this.#stamps
  }

  *#entries(): Iterable<Entry> {
    const log = join(this.#synced)
    const view = new DataView(log.buffer, log.byteOffset, log.byteLength)
    let at = 0
    while (at + headerBytes <= log.length) {
      const length = view.getUint32(at)
      const body = log.subarray(at + headerBytes, at + headerBytes + length)
      if (body.length < length || murmur32Bytes(body) !== view.getUint32(at + 4)) return
      yield decode(body)
      at += headerBytes + length
    }
  }

  #write(entry: Entry): void {
    this.#unsynced.push({ entry, bytes: encode(entry) })
  }
}

function encode(entry: Entry): Uint8Array {
  const body = packr.pack([entry.records.map(packRecord), entry.notes, entry.forgotten])
  const bytes = new Uint8Array(headerBytes + body.length)
  const view = new DataView(bytes.buffer)
  view.setUint32(0, body.length)
  view.setUint32(4, murmur32Bytes(body))
  bytes.set(body, headerBytes)
  return bytes
}

function decode(body: Uint8Array): Entry {
  const [packed, notes, forgotten]: [PackedRecord[], ReplicaNotes | null, string[]] = packr.unpack(body)
  const records = packed.map(unpackRecord).filter((record) => record !== undefined)
  if (records.length < packed.length) throw new Error('The simulated disk holds a record that does not read.')
  return { records, notes, forgotten }
}

function join(parts: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0))
  let at = 0
  for (const part of parts) {
    all.set(part, at)
    at += part.length
  }
  return all
}
