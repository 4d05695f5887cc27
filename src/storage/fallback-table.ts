import type { DatabaseSync, StatementSync } from 'node:sqlite'
import { parseRegisterKey } from '../base/register-keys.ts'
import { readRegisterSchema } from '../base/register-schema.ts'
import type { RegisterRecord } from '../crdt/register.ts'
import { checksumRecord } from './checksums.ts'

/** Every release with this table can read values of this schema. */
const commonSchema = 2

interface FallbackRow extends RegisterRecord {
  readonly value: Uint8Array
  readonly checksum: number
}

/**
 * Not a step of `schema.ts`, because earlier releases reject files with unknown steps, but ignore additional tables. It
 * has the columns of `register`, so that damaged files can be read in the same way.
 */
const createTable = `CREATE TABLE IF NOT EXISTS fallback (
  key      TEXT NOT NULL,
  stamp    TEXT NOT NULL,
  seen     TEXT NOT NULL,
  value    BLOB NOT NULL,
  checksum INTEGER NOT NULL,
  PRIMARY KEY (key, stamp)
) STRICT, WITHOUT ROWID`

/**
 * Earlier values of flags and segments. After a rollback to an older release, the node serves the last value that it
 * can read.
 *
 * The table is not replicated, and no digest includes it. It is created with its first row. Invariants:
 * 1. A row has a lower schema and an older stamp than the register of its key.
 * 2. A key has at most one row per schema.
 */
export class FallbackTable {
  readonly #database: DatabaseSync
  readonly #held: StatementSync
  /** Keys that can have rows. Avoids queries for all others. */
  readonly #keys: Set<string>

  constructor(database: DatabaseSync) {
    this.#database = database
    this.#held = database.prepare('SELECT * FROM register WHERE key = ?')
    const exists = database.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'fallback'").get() !== undefined
    const rows = exists ? database.prepare('SELECT DISTINCT key FROM fallback').all() : []
    this.#keys = new Set(rows.map(({ key }) => String(key)))
  }

  /** Must run before a record replaces the value in the table `register`, in the same transaction. */
  beforePut(record: RegisterRecord): void {
    if (!parseRegisterKey(record.key)) return
    const schema = record.value === null ? 0 : readRegisterSchema(record.value)
    if (schema <= commonSchema && !this.#keys.has(record.key)) return
    const held = this.#held.get(record.key) as RegisterRecord | undefined
    if (!held || held.stamp >= record.stamp) return
    this.#removeFrom(record.key, schema)
    if (held.value === null || readRegisterSchema(held.value) >= schema) return
    this.#keys.add(held.key)
    const insert = this.#prepare('INSERT OR REPLACE INTO fallback VALUES (?, ?, ?, ?, ?)')
    insert.run(held.key, held.stamp, held.seen, held.value, checksumRecord(held))
  }

  remove(key: string): void {
    this.#removeFrom(key, 0)
  }

  /** Returns all valid rows, the oldest of each key first. Skips rows that an earlier release left behind. */
  records(): RegisterRecord[] {
    return [...this.#keys].flatMap((key) => {
      const held = this.#held.get(key) as RegisterRecord | undefined
      const schema = held?.value ? readRegisterSchema(held.value) : 0
      return this.#readRows(key).filter(
        (row) => checksumRecord(row) === row.checksum && readRegisterSchema(row.value) < schema,
      )
    })
  }

  /** Removes the rows of a key with this schema or a newer one. */
  #removeFrom(key: string, schema: number): void {
    if (!this.#keys.has(key)) return
    const remove = this.#prepare('DELETE FROM fallback WHERE key = ? AND stamp = ?')
    for (const { stamp, value } of this.#readRows(key)) if (readRegisterSchema(value) >= schema) remove.run(key, stamp)
  }

  #readRows(key: string): FallbackRow[] {
    // The table is STRICT, so its columns have the declared types.
    const rows: unknown = this.#prepare('SELECT * FROM fallback WHERE key = ? ORDER BY stamp').all(key)
    return rows as FallbackRow[]
  }

  /** Not cached, because a rollback can remove the table. Few registers need it. */
  #prepare(sql: string): StatementSync {
    this.#database.exec(createTable)
    return this.#database.prepare(sql)
  }
}
