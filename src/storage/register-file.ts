import { existsSync, statSync } from 'node:fs'
import { backup, DatabaseSync, type StatementSync } from 'node:sqlite'
import type { RegisterRecord } from '../crdt/register.ts'
import { noStamp, type Stamp } from '../crdt/stamp.ts'
import type { ReplicaNotes } from '../replica/ports.ts'
import { checksumRecord } from './checksums.ts'
import { FallbackTable } from './fallback-table.ts'
import { newNodeId } from './new-node-id.ts'
import { type NodeRow, NodeTable } from './node-table.ts'
import { migrate } from './schema.ts'

/** The content of the file is inconsistent. */
export class CorruptFileError extends Error {}

/** Bytes that the write-ahead log keeps after a checkpoint. Usual writes need about this size between two of them. */
const logBytesMax = 4 * 1024 * 1024

/**
 * Kilobytes of a file that SQLite keeps in memory. The operating system caches the file too, so a larger cache does not
 * speed up writes. The check at the start would fill it, and with SQLite's default of 2,000 KB a node takes 3 MB more.
 */
const cacheKilobytes = 256

/**
 * `application_id` of a file in use, which SQLite and earlier releases ignore. SQLite removes the write-ahead log when
 * it closes the file. So a file in use without a log is a copy that lacks the last changes.
 */
const inUse = 0x666c6167

/** Primary result codes of SQLite (https://sqlite.org/rescode.html). */
export const sqliteCodes = {
  busy: 5,
  readOnly: 8,
  ioError: 10,
  corrupt: 11,
  full: 13,
  cannotOpen: 14,
  notADatabase: 26,
} as const

/** Returns the primary result code of an SQLite error, otherwise null. */
export function readSqliteCode(error: unknown): number | null {
  return error instanceof Error && 'errcode' in error && typeof error.errcode === 'number' ? error.errcode & 0xff : null
}

type RegisterRow = readonly [key: string, stamp: Stamp, seen: Stamp, value: Uint8Array | null, checksum: number]

/** The readable content of a file. */
export interface FileContent {
  readonly records: readonly RegisterRecord[]
  /** Earlier values of these registers, the oldest first. */
  readonly fallbacks: readonly RegisterRecord[]
  /** Null if the row is damaged or missing. */
  readonly node: NodeRow | null
}

/**
 * An SQLite file with registers, for use in one thread. It is locked against other processes while it is open. The
 * operating system releases the lock when the process ends.
 */
export class RegisterFile {
  node: NodeRow
  /** True if the file was copied without its write-ahead log, which had the last changes. */
  readonly lacksLog: boolean
  readonly #wasInUse: boolean
  #isMarked = false
  readonly #path: string
  readonly #identity: string | null
  /** Identity of the write-ahead log, which may not exist before the first write. */
  #logIdentity: string | null = null
  readonly #database: DatabaseSync
  readonly #fallbacks: FallbackTable
  readonly #upsert: StatementSync
  readonly #delete: StatementSync
  readonly #nodeTable: NodeTable

  /**
   * Throws CorruptFileError, FlagsError for a newer schema, or an SQLite error; `sqliteCodes.busy` if the file is in
   * use.
   */
  constructor(path: string) {
    this.#path = path
    const hasLog = existsSync(`${path}-wal`)
    this.#database = new DatabaseSync(path)
    try {
      this.#prepareFile()
      this.#wasInUse = this.#database.prepare('PRAGMA application_id').get()?.application_id === inUse
      this.lacksLog = this.#wasInUse && !hasLog
      this.#fallbacks = new FallbackTable(this.#database)
      this.#nodeTable = new NodeTable(this.#database)
      if (this.#nodeTable.row === null) throw new CorruptFileError('the row of the node fails its checksum')
      this.node = this.#nodeTable.row
    } catch (error) {
      this.#database.close()
      throw asCorruption(error)
    }
    this.#identity = identifyFile(path)
    // Merges instead of replacing, because an older change from a peer can reach the disk after a local write.
    this.#upsert = this.#database.prepare(
      `INSERT INTO register VALUES (?, ?, ?, ?, ?) ON CONFLICT (key) DO UPDATE
       SET stamp = excluded.stamp, seen = excluded.seen, value = excluded.value, checksum = excluded.checksum
       WHERE excluded.stamp > stamp`,
    )
    this.#delete = this.#database.prepare('DELETE FROM register WHERE key = ?')
  }

  records(): Generator<RegisterRecord> {
    return readRegisters(this.#database)
  }

  /** Returns earlier values of registers for older releases. See `FallbackTable`. */
  fallbacks(): RegisterRecord[] {
    return this.#fallbacks.records()
  }

  /** Runs `work` in one transaction and returns when it is on disk. Throws without storing anything if this fails. */
  transact(work: () => void): void {
    this.#database.exec('BEGIN IMMEDIATE')
    try {
      work()
      this.#database.exec('COMMIT')
    } catch (error) {
      if (this.#database.isTransaction) this.#database.exec('ROLLBACK')
      throw error
    }
  }

  put(records: Iterable<RegisterRecord>): void {
    for (const record of records) {
      this.#fallbacks.beforePut(record)
      this.#upsert.run(record.key, record.stamp, record.seen, record.value, checksumRecord(record))
    }
  }

  note(notes: ReplicaNotes): void {
    this.#nodeTable.write({ id: this.node.id, notes })
  }

  /** Uses the online backup of SQLite, which also copies the transactions that happen meanwhile. */
  async copyTo(path: string): Promise<void> {
    await backup(this.#database, path)
  }

  /** Writes a row without changing it. Throws if the file cannot be written. */
  tryWrite(): void {
    this.transact(() => this.#database.exec('UPDATE node SET id = id'))
  }

  /** Call it before the first `note`, because it writes back the notes that the file was opened with. */
  takeNewId(id = newNodeId()): void {
    this.node = { ...this.node, id }
    this.#nodeTable.write(this.node)
  }

  /** Copies the registers of another file, and its identity if known. */
  fill({ records, fallbacks, node }: FileContent): void {
    this.transact(() => {
      this.put([...fallbacks, ...records])
      this.#nodeTable.write(node ?? this.node)
    })
  }

  /**
   * True if the open files were removed or replaced. SQLite continues to write to them, but the next start would not
   * find the data.
   */
  isDisplaced(): boolean {
    const logIdentity = identifyFile(`${this.#path}-wal`)
    this.#logIdentity ??= logIdentity
    return identifyFile(this.#path) !== this.#identity || logIdentity !== this.#logIdentity
  }

  remove(keys: readonly string[]): void {
    for (const key of keys) {
      this.#fallbacks.remove(key)
      this.#delete.run(key)
    }
  }

  /** Marks the file as being in use. Call it when all registers are readable, because damaged files stay unchanged. */
  markInUse(): void {
    this.#isMarked = this.#wasInUse || this.#mark(inUse)
  }

  close(): void {
    if (this.#isMarked) this.#mark(0)
    this.#database.close()
  }

  /** Returns false if the disk is full or read-only. */
  #mark(id: number): boolean {
    try {
      this.#database.exec(`PRAGMA application_id = ${id}; PRAGMA wal_checkpoint(TRUNCATE)`)
      return true
    } catch {
      return false
    }
  }

  #prepareFile(): void {
    // The exclusive lock comes before the journal mode, so that the write-ahead log needs no shared memory and the
    // first read takes the lock.
    this.#database.exec('PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL')
    // macOS flushes the cache of the disk only with this. Other systems ignore it.
    this.#database.exec('PRAGMA fullfsync = ON')
    // Otherwise the log keeps the size of the largest import.
    this.#database.exec(`PRAGMA journal_size_limit = ${logBytesMax}`)
    this.#database.exec(`PRAGMA cache_size = -${cacheKilobytes}`)
    this.#database.exec('BEGIN EXCLUSIVE; COMMIT')
    checkPages(this.#database)
    migrate(this.#database)
  }
}

export function checkPages(database: DatabaseSync): void {
  const verdict = database.prepare('PRAGMA quick_check(1)').get()?.quick_check
  if (verdict !== 'ok') throw new CorruptFileError(String(verdict))
}

/** Yields every register after checking it. Throws CorruptFileError; earlier results are then unreliable too. */
export function* readRegisters(database: DatabaseSync): Generator<RegisterRecord> {
  try {
    const select = database.prepare('SELECT key, stamp, seen, value, checksum FROM register')
    // Rows as arrays are three times faster than objects.
    select.setReturnArrays(true)
    let lastStamp = noStamp
    // The table is STRICT, so its columns have the declared types.
    for (const [key, stamp, seen, value, checksum] of select.iterate() as unknown as Iterable<RegisterRow>) {
      // The registers of a write share one string, to save memory.
      if (stamp !== lastStamp) lastStamp = stamp
      const record = { key, stamp: lastStamp, seen, value }
      if (checksumRecord(record) !== checksum) throw new CorruptFileError(`the register ${key} fails its checksum`)
      yield record
    }
  } catch (error) {
    throw asCorruption(error)
  }
}

/** Returns the identity of a file on its disk, or null if it does not exist. */
function identifyFile(path: string): string | null {
  const stats = statSync(path, { bigint: true, throwIfNoEntry: false })
  return stats === undefined ? null : `${stats.dev}:${stats.ino}`
}

function asCorruption(error: unknown): unknown {
  const code = readSqliteCode(error)
  const broken = code === sqliteCodes.corrupt || code === sqliteCodes.notADatabase
  return broken && error instanceof Error ? new CorruptFileError(error.message, { cause: error }) : error
}
