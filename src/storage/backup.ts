import { closeSync, openSync, readSync, rmSync, statSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { crc32 } from 'node:zlib'
import { FlagsError } from '../base/errors.ts'
import type { Steps } from '../base/pauses/steps.ts'
import { stampToWallMs } from '../base/register.ts'
import { isLogKey, isWebhookKey, parseRegisterKey, restoreMarkerKey } from '../base/register-keys.ts'
import type { RegisterRecord } from '../crdt/register.ts'
import type { ReplicaNotes } from '../replica/ports.ts'
import { privateMode } from './data-directory.ts'
import { FallbackTable } from './fallback-table.ts'
import { type NodeRow, readNode } from './node-table.ts'
import type { Column } from './page-rows.ts'
import { checkPages, type RegisterFile, readRegisters } from './register-file.ts'
import { readSchemaVersion } from './schema.ts'

/** The `application_id` of a backup, and its place in the header (https://sqlite.org/fileformat.html). */
const backupId = 0x666c626b
const applicationIdAt = 68
/** The default of SQLite, which all releases use. */
const pageBytes = 4_096

export interface BackupOrigin {
  /** Null for a backup from version 0.5.0. */
  readonly cluster: string | null
  readonly createdWallMs: number
}

/** A backup file that has passed `verifyBackup`. */
export interface Backup extends BackupOrigin {
  readonly path: string
  /** 16 hex digits, the same for every copy of the file. */
  readonly id: string
  readonly notes: ReplicaNotes
  readonly fallbacks: readonly RegisterRecord[]
  /** When the cluster had last been restored itself, or 0. */
  readonly lastRestoreWallMs: number
  readonly registers: number
  readonly webhooks: number
  /** Size of the flags and segments. Deleted ones count too, so 0 means that the cluster never had any. */
  readonly rulesetBytes: number
  readonly logBytes: number
}

export interface RestorePlan {
  readonly backup: Backup
  /** A clone gets no webhooks, because their receivers belong to the original cluster. */
  readonly isClone: boolean
  /** See `restoreMarkerKey`. */
  readonly marker: RegisterRecord
  /** Stored instead of the backup's records with the same keys. */
  readonly replacements: ReadonlyMap<string, RegisterRecord>
}

/** Copies an open database to a new file, while it continues to store writes. */
export async function writeBackup(file: RegisterFile, path: string, origin: BackupOrigin): Promise<void> {
  closeSync(openSync(path, 'wx', privateMode))
  try {
    await file.copyTo(path)
    using copy = new DatabaseSync(path)
    copy.exec(`PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = DELETE; PRAGMA application_id = ${backupId};
      DROP TABLE IF EXISTS origin; CREATE TABLE origin (json TEXT NOT NULL, checksum INTEGER NOT NULL) STRICT`)
    const { registers } = copy.prepare('SELECT count(*) AS registers FROM register').get() ?? {}
    const json = JSON.stringify({ ...origin, nodeId: file.node.id, registers })
    copy.prepare('INSERT INTO origin VALUES (?, ?)').run(json, crc32(json))
  } catch (error) {
    for (const suffix of ['', '-wal', '-shm', '-journal']) rmSync(path + suffix, { force: true })
    throw error
  }
}

/** Checks every page and register without modifying the file. Throws INVALID, and calls the file `name` there. */
export function* verifyBackup(path: string, name = path): Steps<Backup> {
  checkHeader(path, name)
  try {
    // SQLite would fill the last page with zeros.
    if (statSync(path).size % pageBytes !== 0) throw new Error('it is truncated')
    using database = new DatabaseSync(path, { readOnly: true })
    checkPages(database)
    readSchemaVersion(database)
    const node = readNode(Object.values(database.prepare('SELECT * FROM node').get() ?? {}) as Column[])
    if (node === null) throw new Error('the row of the node fails its checksum')
    const sizes = { registers: 0, webhooks: 0, rulesetBytes: 0, logBytes: 0 }
    let lastRestoreWallMs = 0
    for (const { key, stamp, value } of readRegisters(database)) {
      if (key === restoreMarkerKey) lastRestoreWallMs = stampToWallMs(stamp)
      sizes.registers++
      if (isWebhookKey(key) && value) sizes.webhooks++
      else if (isLogKey(key)) sizes.logBytes += key.length + (value?.length ?? 0)
      else if (parseRegisterKey(key)) sizes.rulesetBytes += key.length + (value?.length ?? 0)
      yield
    }
    if (sizes.registers === 0)
      throw unusable(`${name} is a backup of an empty node.`, 'Only a backup with data can be restored.')
    const { registers = sizes.registers, ...origin } = readOrigin(database, node)
    if (registers !== sizes.registers) throw new Error(`it has ${sizes.registers} records instead of ${registers}`)
    const id = [node, [origin, sizes]].map((part) => crc32(JSON.stringify(part)).toString(16).padStart(8, '0')).join('')
    const fallbacks = new FallbackTable(database).records()
    return { path, id, ...origin, ...sizes, lastRestoreWallMs, notes: node.notes, fallbacks }
  } catch (error) {
    if (error instanceof FlagsError) throw new FlagsError('INVALID', error.message)
    throw unusable(`${name} is damaged (${(error as Error).message}).`, 'Use another backup.')
  }
}

/** Yields what a restore stores, one record at a time, because a small node has no memory for a second copy. */
export function* restoredRecords({ backup, isClone, marker, replacements }: RestorePlan): Generator<RegisterRecord> {
  using database = new DatabaseSync(backup.path, { readOnly: true })
  for (const record of readRegisters(database))
    if (record.key !== restoreMarkerKey && !(isClone && isWebhookKey(record.key)))
      yield replacements.get(record.key) ?? record
  yield marker
}

/** Nodes remember deletions, so a later backup of the same cluster has every key, except for expired log entries. */
export function supersedes(later: Backup, earlier: Backup): boolean {
  const readKeys = ({ path }: Backup) => {
    using database = new DatabaseSync(path, { readOnly: true })
    return new Set(
      Iterator.from(readRegisters(database))
        .map(({ key }) => key)
        .filter((key) => !isLogKey(key)),
    )
  }
  return readKeys(later).isSupersetOf(readKeys(earlier))
}

function readOrigin(database: DatabaseSync, node: NodeRow): BackupOrigin & { readonly registers?: number } {
  // A node saves its time right before a backup.
  const unnamed = { cluster: null, createdWallMs: node.notes.wallMs }
  if (!database.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'origin'").get()) return unnamed
  const { json, checksum } = database.prepare('SELECT * FROM origin').get() ?? {}
  if (crc32(String(json)) !== checksum) throw new Error('its origin fails its checksum')
  const { cluster, createdWallMs, nodeId, registers } = JSON.parse(String(json))
  // Version 0.5.0 keeps the table when it restores a file, and copies it into its own backups.
  return nodeId === node.id ? { cluster, createdWallMs, registers } : unnamed
}

/** SQLite would take an empty file, or the database of another program, for a mesh without flags. */
function checkHeader(path: string, name: string): void {
  const id = Buffer.alloc(4)
  try {
    const descriptor = openSync(path, 'r')
    try {
      readSync(descriptor, id, 0, id.length, applicationIdAt)
    } finally {
      closeSync(descriptor)
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EISDIR')
      throw unusable(`${name} is a directory.`, 'Name a file from flags-mesh backup.')
    throw unusable(`${name} cannot be read (${(error as Error).message}).`, 'Check its path and its owner.')
  }
  if (id.readUInt32BE() !== backupId)
    throw unusable(
      `${name} is not a Flags backup.`,
      'If it is an archive, unpack it. If it is an export, use flags-mesh import.',
    )
}

function unusable(failure: string, advice: string): FlagsError {
  return new FlagsError('INVALID', `${failure} Nothing was changed. ${advice}`)
}
