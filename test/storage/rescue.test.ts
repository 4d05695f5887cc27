// @module-tag heavy

import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { afterAll, afterEach, expect, test } from 'vitest'
import { seededRandom } from '../../src/base/random.ts'
import type { RegisterRecord } from '../../src/crdt/register.ts'
import { salvage } from '../../src/storage/salvage.ts'
import { SqliteStore } from '../../src/storage/sqlite-store.ts'
import { notesAt, plain, recordOf, stampAt } from './records.ts'
import { sharedThread } from './shared-thread.ts'

const pageBytes = 4096
const count = 400
const directories: string[] = []

const thread = sharedThread()

afterEach(() => {
  for (const directory of directories.splice(0)) rmSync(directory, { recursive: true, force: true })
})

interface Stored {
  readonly directory: string
  readonly path: string
  readonly nodeId: string
  readonly records: ReadonlyMap<string, RegisterRecord>
  /** All records that were ever written, in the format of `textOf`. */
  readonly written: ReadonlySet<string>
}

const original = await writeOriginal(mkdtempSync(join(tmpdir(), 'flags-rescue-')))
afterAll(() => rmSync(original.directory, { recursive: true }))

function stored(): Stored {
  const directory = mkdtempSync(join(tmpdir(), 'flags-rescue-'))
  directories.push(directory)
  cpSync(original.directory, directory, { recursive: true })
  return { ...original, directory, path: join(directory, 'flags.db') }
}

/** Creates a store with registers of many sizes. Some take several pages, some are rewritten, and some are removed. */
async function writeOriginal(directory: string): Promise<Stored> {
  const store = new SqliteStore(directory, null, thread)
  const { nodeId } = await store.load()
  const records = new Map<string, RegisterRecord>()
  const written = new Set<string>()
  const put = async (wallMs: number, step: number) => {
    const batch = Array.from({ length: Math.ceil(count / step) }, (_, i) =>
      recordOf(
        `key-${i * step}`,
        wallMs,
        i % 13 === 0 ? null : `${i} `.repeat((i * 37) % (i % 20 === 0 ? 3_000 : 150)),
      ),
    )
    for (const record of batch) {
      records.set(record.key, record)
      written.add(textOf(record))
    }
    await store.append(batch, notesAt(wallMs))
  }
  await put(1, 1)
  await put(2, 3)
  const removed = Array.from({ length: count / 8 }, (_, i) => `key-${i * 7}`)
  for (const key of removed) records.delete(key)
  await store.remove(removed)
  await store.close()
  return { directory, path: join(directory, 'flags.db'), nodeId, records, written }
}

function flip(path: string, offset: number, mask = 1): void {
  const bytes = readFileSync(path)
  bytes[offset] = (bytes[offset] as number) ^ mask
  writeFileSync(path, bytes)
}

/** Returns the position of a key's live row in the file. */
function placeOf(path: string, { key, stamp }: RegisterRecord): number {
  const at = readFileSync(path).indexOf(`${key}${stamp}`)
  expect(at).toBeGreaterThan(0)
  return at
}

/** Returns the numbers of the pages of this kind. */
function pagesOf(path: string, kind: number): number[] {
  const bytes = readFileSync(path)
  const numbers = Array.from({ length: bytes.length / pageBytes }, (_, i) => i + 1)
  return numbers.filter((number) => number > 1 && bytes[(number - 1) * pageBytes] === kind)
}

function textOf(record: RegisterRecord): string {
  return JSON.stringify(plain([record]))
}

/** Checks that every recovered record was written exactly like that. */
function expectTrue(found: readonly RegisterRecord[], written: ReadonlySet<string>): void {
  for (const record of found) if (!written.has(textOf(record))) expect(record).toBe('what was never written')
}

async function reopen(directory: string): Promise<Awaited<ReturnType<SqliteStore['load']>>> {
  const store = new SqliteStore(directory, null, thread)
  const loaded = await store.load()
  await store.close()
  return loaded
}

test('a sound file is read without SQLite as SQLite reads it, its write-ahead log included', async () => {
  const { path, records, nodeId } = stored()
  const found = salvage(path)
  expect(plain(found.records)).toEqual(plain(records.values()))
  expect(found).toMatchObject({ rowsLost: 0, pagesLost: 0, keysLost: [], node: { id: nodeId, notes: notesAt(2) } })

  const database = new DatabaseSync(path)
  database.exec("DELETE FROM register WHERE key < 'key-2'")
  expect(existsSync(`${path}-wal`)).toBe(true)
  const left = database.prepare('SELECT count(*) AS n FROM register').get()?.n
  expect(salvage(path).records).toHaveLength(Number(left))
  expect(Number(left)).toBeGreaterThan(100)
  // A torn frame and all later ones were never committed.
  const log = readFileSync(`${path}-wal`)
  log[log.length - 1] = (log[log.length - 1] as number) ^ 1
  writeFileSync(`${path}-wal`, log)
  expect(plain(salvage(path).records)).toEqual(plain(records.values()))
})

test('one bit of a value costs that register, and nothing else', async () => {
  const { directory, path, records, written, nodeId } = stored()
  const victim = records.get('key-100') as RegisterRecord
  flip(path, placeOf(path, victim) + victim.key.length + 64 + 1)
  const damaged = readFileSync(path)
  const loaded = await reopen(directory)
  expect(loaded.records).toHaveLength(records.size - 1)
  expectTrue(loaded.records, written)
  expect(loaded).toMatchObject({ nodeId, notes: notesAt(2) })
  expect(loaded.rescue).toMatchObject({
    recordsKept: records.size - 1,
    rowsLost: 1,
    pagesLost: 0,
    keysLost: ['key-100'],
  })
  // The damaged file is kept unchanged, and the new one is valid.
  expect(readFileSync(loaded.rescue?.moved ?? '').equals(damaged)).toBe(true)
  const again = await reopen(directory)
  expect([again.rescue, again.nodeId, again.records.length]).toEqual([null, nodeId, records.size - 1])
})

test('one bit of a key costs that register, and nothing else', async () => {
  const { directory, path, records, written } = stored()
  flip(path, placeOf(path, records.get('key-100') as RegisterRecord))
  const loaded = await reopen(directory)
  expect(loaded.records.map(({ key }) => key).sort()).toEqual(
    [...records.keys()].filter((key) => key !== 'key-100').sort(),
  )
  expectTrue(loaded.records, written)
  expect(loaded.rescue).toMatchObject({ rowsLost: 1, keysLost: ['jey-100'] })
})

test.each([
  ['leaf', 10],
  ['interior', 2],
])('damage in the header of a %s page causes no loss, or a reported one', async (_, kind) => {
  const { path, records, written } = stored()
  const sound = readFileSync(path)
  for (const number of pagesOf(path, kind).slice(0, 3)) {
    for (let byte = 0; byte < (kind === 2 ? 12 : 8); byte++) {
      for (const mask of [1, 0x10, 0xff]) {
        writeFileSync(path, sound)
        flip(path, (number - 1) * pageBytes + byte, mask)
        const found = salvage(path)
        expectTrue(found.records, written)
        expect(records.size - found.records.length).toBeLessThanOrEqual(found.rowsLost)
        expect(found.records.length).toBeGreaterThan(records.size - 2)
      }
    }
  }
})

test('a start repairs a page header that SQLite rejects', async () => {
  const { directory, path, records, nodeId } = stored()
  // The root page of the registers. SQLite can no longer read any of them.
  flip(path, pageBytes, 0xff)
  const loaded = await reopen(directory)
  expect(plain(loaded.records)).toEqual(plain(records.values()))
  expect(loaded).toMatchObject({ nodeId, rescue: { rowsLost: 0, pagesLost: 0 } })
})

test.each([0, 16, 18, 20, 24, 28, 44, 56, 100, 108])('byte %i of the file header costs nothing', async (offset) => {
  const { directory, path, records, nodeId } = stored()
  flip(path, offset, 0xff)
  const loaded = await reopen(directory)
  expect(plain(loaded.records)).toEqual(plain(records.values()))
  expect(loaded.nodeId).toBe(nodeId)
})

test('of a truncated file the rows of the pages that are there are kept', async () => {
  const { directory, path, records, written, nodeId } = stored()
  const pages = readFileSync(path).length / pageBytes
  truncateSync(path, Math.floor(pages / 2) * pageBytes + 100)
  const loaded = await reopen(directory)
  expect(loaded.records.length).toBeGreaterThan(records.size / 5)
  expectTrue(loaded.records, written)
  expect(loaded.nodeId).toBe(nodeId)
  expect(loaded.rescue?.pagesLost).toBeGreaterThanOrEqual(Math.floor(pages / 2) - 1)
})

test('an overwritten page loses its rows, and is reported', async () => {
  const { directory, path, records, written } = stored()
  const bytes = readFileSync(path)
  const [page = 0] = pagesOf(path, 10).slice(2)
  bytes.fill(0xa5, (page - 1) * pageBytes, page * pageBytes)
  writeFileSync(path, bytes)
  const loaded = await reopen(directory)
  expect(loaded.records.length).toBeGreaterThan(records.size - 60)
  expect(loaded.records.length).toBeLessThan(records.size)
  expectTrue(loaded.records, written)
  expect(loaded.rescue).toMatchObject({ pagesLost: 1 })
})

test.each([
  ['is no database at all', (path: string) => writeFileSync(path, 'what is this?'.repeat(1_000))],
  ['is overwritten from end to end', (path: string) => writeFileSync(path, readFileSync(path).fill(0xa5))],
])('a file that %s is unreadable, and the node starts with a new identity', async (_, damage) => {
  const { directory, path, nodeId } = stored()
  damage(path)
  const loaded = await reopen(directory)
  expect(loaded.records).toEqual([])
  expect(loaded.nodeId).not.toBe(nodeId)
  expect(loaded.rescue?.pagesLost).toBeGreaterThan(0)
  expect(await reopen(directory)).toMatchObject({ nodeId: loaded.nodeId, rescue: null })
})

test('a row of the node that was changed costs the identity, and no register', async () => {
  const { directory, path, records, nodeId } = stored()
  const database = new DatabaseSync(path)
  database.exec("UPDATE node SET id = 'ffffffffffffffff'")
  database.close()
  const loaded = await reopen(directory)
  expect(plain(loaded.records)).toEqual(plain(records.values()))
  expect([nodeId, 'ffffffffffffffff']).not.toContain(loaded.nodeId)
})

test('random damage never throws, and never yields what was not written', async () => {
  const { path, written } = stored()
  const sound = readFileSync(path)
  const random = seededRandom(7)
  const pick = (below: number) => random.uint32() % below
  for (let round = 0; round < 150; round++) {
    const bytes = Buffer.from(sound)
    for (let i = 0; i < 1 + pick(40); i++) bytes[pick(bytes.length)] = pick(256)
    writeFileSync(path, round % 3 === 0 ? bytes.subarray(0, pick(bytes.length)) : bytes)
    expectTrue(salvage(path).records, written)
  }
})

test('a crash between the steps of a replacement leaves the old file or the new one', async () => {
  const { directory, path, records, nodeId } = stored()
  const expectAll = async () => {
    const loaded = await reopen(directory)
    expect(plain(loaded.records)).toEqual(plain(records.values()))
    expect(loaded).toMatchObject({ nodeId, rescue: null })
    expect(readdirSync(directory)).not.toContain('flags.db.new')
  }
  // The new file is incomplete, and the old one still exists.
  writeFileSync(`${path}.new`, readFileSync(path).subarray(0, 3 * pageBytes))
  await expectAll()
  // The old file was moved, the new one is not renamed yet, and a log of the old one remains.
  renameSync(path, `${path}.new`)
  writeFileSync(`${path}-wal`, Buffer.alloc(10_000, 1))
  await expectAll()
})

test('a directory of another mesh is rejected with a solution, and one without a mesh name is accepted', async () => {
  const { directory } = stored()
  const first = new SqliteStore(directory, 'here', thread)
  await first.load()
  await first.close()
  const other = new SqliteStore(directory, 'there', thread)
  await expect(other.load()).rejects.toMatchObject({
    code: 'STORAGE_UNAVAILABLE',
    message: expect.stringMatching(/belongs to the cluster 'here'.* 'there'\. Use --cluster here or another/),
  })
  await other.close()
  const again = new SqliteStore(directory, 'here', thread)
  expect((await again.load()).rescue).toBeNull()
  await again.append([recordOf('new', 3, 'v')], notesAt(3))
  await again.close()
})

test('a copy of the directory of another mesh gets the new name and a node id of its own, and keeps its content', async () => {
  const { directory } = stored()
  const first = new SqliteStore(directory, 'here', thread)
  const { nodeId, records } = await first.load()
  await first.close()
  writeFileSync(join(directory, 'flags.peers'), '10.0.0.5:7946')
  const copy = new SqliteStore(directory, 'there', thread, true)
  const loaded = await copy.load()
  expect(loaded.records).toEqual(records)
  expect(loaded.nodeId).not.toBe(nodeId)
  expect(readdirSync(directory)).not.toContain('flags.peers')
  await copy.close()
  // The setting can stay.
  const again = new SqliteStore(directory, 'there', thread, true)
  expect((await again.load()).nodeId).toBe(loaded.nodeId)
  await again.close()
})

test('appends fail while the files are deleted or replaced, and work again after their return', async () => {
  const { directory, path } = stored()
  const store = new SqliteStore(directory, null, thread)
  await store.load()
  await store.append([recordOf('before', 3, 'v')], notesAt(3))
  for (const name of ['flags.db', 'flags.db-wal']) {
    const place = join(directory, name)
    renameSync(place, `${place}.away`)
    await expect(store.append([recordOf(name, 4, 'v')], notesAt(4))).rejects.toThrow(/was deleted or replaced/)
    expect(store.failure()).toMatch(/check that the peers have all flags/)
    writeFileSync(place, 'another file')
    await expect(store.append([recordOf(name, 4, 'v')], notesAt(4))).rejects.toThrow(/was deleted or replaced/)
    renameSync(`${place}.away`, place)
    await store.append([recordOf(name, 5, 'v')], notesAt(5))
    expect(store.failure()).toBeNull()
  }
  await store.close()
  expect(path).toBeTruthy()
  expect(stampAt(5)).toBe((await reopen(directory)).records.find(({ key }) => key === 'flags.db')?.stamp)
})

test('a directory that was used before reports that its database is missing or empty', async () => {
  const { directory } = stored()
  const isLost = async () => {
    const store = new SqliteStore(directory, 'here', thread)
    const loaded = await store.load()
    await store.close()
    return loaded.isLost
  }
  const path = join(directory, 'flags.db')
  expect([await isLost(), await isLost()]).toEqual([false, false])
  writeFileSync(path, '')
  expect([await isLost(), await isLost()]).toEqual([true, false])
  rmSync(path)
  expect(await isLost()).toBe(true)
})

test('a database that was copied without its log reports that the last changes are missing, also under a new name', async () => {
  const { directory } = stored()
  const store = new SqliteStore(directory, 'here', thread)
  await store.load()
  await store.append([recordOf('last', 9, 'v')], notesAt(9))
  const copyOf = (...names: string[]) => {
    const copy = mkdtempSync(join(tmpdir(), 'flags-rescue-'))
    directories.push(copy)
    for (const name of ['flags.db', 'flags.mesh', ...names]) copyFileSync(join(directory, name), join(copy, name))
    return copy
  }
  const [whole, cut, renamed] = [copyOf('flags.db-wal'), copyOf(), copyOf()]
  await store.close()
  const lacksLog = async (path: string, mesh = 'here') => {
    const opened = new SqliteStore(path, mesh, thread, mesh !== 'here')
    const loaded = await opened.load()
    await opened.close()
    return loaded.lacksLog
  }
  const found = [
    await lacksLog(directory),
    await lacksLog(whole),
    await lacksLog(cut),
    await lacksLog(renamed, 'other'),
  ]
  expect(found).toEqual([false, false, true, true])
  expect(await lacksLog(cut)).toBe(false)
})
