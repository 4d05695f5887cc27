import {
  chmodSync,
  closeSync,
  copyFileSync,
  existsSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs'
import { join, resolve } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { FlagsError } from '../base/errors.ts'
import { makeDirectories, privateMode, syncDirectory } from './data-directory.ts'
import { CorruptFileError, RegisterFile } from './register-file.ts'

/** The `application_id` of a backup, and its place in the header (https://sqlite.org/fileformat.html). */
const backupId = 0x666c626b
const applicationIdAt = 68
/** The default of SQLite, which all releases use. */
const pageBytes = 4_096

/** Copies an open database to one file, while it continues to store writes. */
export async function writeBackup(file: RegisterFile, path: string): Promise<void> {
  removeDatabase(path)
  try {
    closeSync(openSync(path, 'wx', privateMode))
    await file.copyTo(path)
    const copy = new DatabaseSync(path)
    try {
      copy.exec(`PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = DELETE; PRAGMA application_id = ${backupId}`)
    } finally {
      copy.close()
    }
  } catch (error) {
    removeDatabase(path)
    throw error
  }
}

/** Makes a backup the database of a new node. Throws STORAGE_UNAVAILABLE, and then leaves the directory as it was. */
export function restoreBackup(backupPath: string, dataDir: string): void {
  const directory = resolve(dataDir)
  const databasePath = join(directory, 'flags.db')
  if (existsSync(databasePath) || existsSync(`${databasePath}-wal`))
    throw notRestored(
      `The data directory ${directory} already has a database.`,
      'Use an empty --data-dir, or start without --restore.',
    )
  checkHeader(backupPath)
  const copyPath = `${databasePath}.restoring`
  let created: string | undefined
  try {
    created = makeDirectories(directory)
    removeDatabase(copyPath)
    copyFileSync(backupPath, copyPath)
    chmodSync(copyPath, privateMode)
    adopt(copyPath)
    renameSync(copyPath, databasePath)
    syncDirectory(directory)
  } catch (error) {
    if (created !== undefined) rmSync(directory, { recursive: true, force: true })
    else if (existsSync(copyPath)) removeDatabase(copyPath)
    const { message } = error as Error
    if (error instanceof FlagsError) throw error
    if (error instanceof CorruptFileError)
      throw notRestored(`The backup ${backupPath} is damaged (${message}).`, 'Use another backup.')
    throw notRestored(`The backup cannot be copied to ${directory} (${message}).`, 'Check the file and the directory.')
  }
}

/** SQLite would take an empty file, or the database of another program, for a mesh without flags. */
function checkHeader(path: string): void {
  const id = Buffer.alloc(4)
  try {
    const descriptor = openSync(path, 'r')
    try {
      readSync(descriptor, id, 0, id.length, applicationIdAt)
    } finally {
      closeSync(descriptor)
    }
  } catch (error) {
    throw notRestored(
      `The backup ${path} cannot be read (${(error as Error).message}).`,
      'Check its path and its owner.',
    )
  }
  if (id.readUInt32BE() !== backupId)
    throw notRestored(
      `${path} is no file of flags-mesh backup.`,
      'Unpack an archive first, and use flags-mesh import for an export.',
    )
}

/** Checks every register, and gives the copy an identity of its own. Throws CorruptFileError. */
function adopt(path: string): void {
  // SQLite would fill the last page with zeros.
  if (statSync(path).size % pageBytes !== 0) throw new CorruptFileError('its end is missing')
  const file = new RegisterFile(path)
  try {
    Array.from(file.records(), ({ key }) => key)
    file.takeNewId()
  } finally {
    file.close()
  }
}

function removeDatabase(path: string): void {
  for (const suffix of ['', '-wal', '-shm', '-journal']) rmSync(path + suffix, { force: true })
}

function notRestored(failure: string, advice: string): FlagsError {
  return new FlagsError('STORAGE_UNAVAILABLE', `${failure} Nothing was restored. ${advice}`)
}
