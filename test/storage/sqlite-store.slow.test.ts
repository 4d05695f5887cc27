import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface, type Interface } from 'node:readline'
import { DatabaseSync } from 'node:sqlite'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { recordPageBytes, registersAtOnceMax } from '../../src/base/limits.ts'
import { packHashes } from '../../src/crdt/record-hashes.ts'
import type { Request } from '../../src/storage/protocol.ts'
import { packRecords } from '../../src/storage/record-page.ts'
import { SqliteStore } from '../../src/storage/sqlite-store.ts'
import { StorageThread } from '../../src/storage/storage-thread.ts'
import { collectGarbage } from '../support/collect-garbage.ts'
import { testWith } from '../support/test-with.ts'
import { notesAt, plain, recordOf } from './records.ts'
import { acceptRegisterStore } from './register-store.acceptance.ts'
import { sharedThread } from './shared-thread.ts'

const thread = sharedThread()
const directories: string[] = []
const children: ChildProcess[] = []

function makeDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'flags-store-'))
  directories.push(directory)
  return directory
}

function discardAll(): void {
  for (const child of children.splice(0)) child.kill('SIGKILL')
  for (const directory of directories.splice(0)) rmSync(directory, { recursive: true, force: true })
}

afterEach(discardAll)

acceptRegisterStore({
  name: 'sqlite',
  durable: true,
  makePlace: () => {
    const directory = makeDirectory()
    return { open: () => new SqliteStore(directory, null, thread), discard: discardAll }
  },
})

test('appends that keep arriving share a commit', async () => {
  const store = new SqliteStore(makeDirectory(), null, thread)
  await store.load()
  // Stops the clock, because a busy machine could exceed the waiting time.
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0)
  const settled: number[] = []
  const appends: Promise<unknown>[] = []
  for (let index = 0; index < 20; index++) {
    appends.push(store.append([recordOf(`k${index}`, 1, 'v')], notesAt(1)).then(() => settled.push(index)))
    // Two per turn, because a single one does not wait.
    if (index % 2 === 1) await nextTurn()
  }
  expect(settled).toEqual([])
  await appends[0]
  expect(settled).toHaveLength(20)
  clock.mockRestore()
  await store.close()
})

test('a commit counts as stalled after ten seconds, and a second later for each megabyte', async () => {
  const store = new SqliteStore(makeDirectory(), null, thread)
  await store.load()
  const clock = vi.spyOn(performance, 'now')
  for (const [megabytes, stalledMs] of [
    [0, 10_000],
    [2, 12_000],
  ] as const) {
    clock.mockReturnValue(0)
    const stored = store.append([recordOf('k', 1, 'v'.repeat(megabytes * 1e6))], notesAt(1))
    // The commit has started, and its result arrives in a later turn.
    await nextTurn()
    clock.mockReturnValue(stalledMs)
    expect(store.failure()).toBeNull()
    clock.mockReturnValue(stalledMs + 1)
    expect(store.failure()).toBe('the disk has not responded for 10 s')
    await stored
    expect(store.failure()).toBeNull()
  }
  clock.mockRestore()
  await store.close()
})

test('the write-ahead log shrinks after a large write', async () => {
  const directory = makeDirectory()
  const store = new SqliteStore(directory, null, thread)
  await store.load()
  const text = 'some value '.repeat(1_000)
  const large = Array.from({ length: 800 }, (_, index) => recordOf(`k${index}`, 1, text))
  await store.append(large, notesAt(1))
  const logBytes = () => statSync(join(directory, 'flags.db-wal')).size
  expect(logBytes()).toBeGreaterThan(8e6)
  for (let index = 0; index < 3; index++) await store.append([recordOf('small', 2 + index, 'x')], notesAt(2))
  expect(logBytes()).toBeLessThan(5e6)
  await store.close()
})

/** Starts the fixture in its own process. `wrapper` is a command that runs it. */
function appendForever(directory: string, wrapper: readonly string[] = []): { child: ChildProcess; lines: Interface } {
  const fixture = join(import.meta.dirname, 'fixtures/append-forever.ts')
  const [command, ...args] = [...wrapper, process.execPath, fixture, directory, '2000']
  const child = spawn(command as string, args, { stdio: ['ignore', 'pipe', 'inherit'] })
  children.push(child)
  return { child, lines: createInterface({ input: child.stdout as NonNullable<typeof child.stdout> }) }
}

async function storeWith(directory: string, count: number): Promise<string> {
  const store = new SqliteStore(directory, null, thread)
  const { nodeId } = await store.load()
  const text = 'some value '.repeat(30)
  await store.append(
    Array.from({ length: count }, (_, i) => recordOf(`k${i}`, 1, text)),
    notesAt(1),
  )
  await store.close()
  return nodeId
}

test('every append that was acknowledged survives kill -9, and so does the identity', async () => {
  const directory = makeDirectory()
  const identities = new Set<string>()
  for (const acknowledgedMin of [1, 200, 40]) {
    const { child, lines } = appendForever(directory)
    const acknowledged: string[] = []
    for await (const line of lines) {
      const [word, subject = ''] = line.split(' ')
      if (word === 'id') identities.add(subject)
      if (word === 'ok') acknowledged.push(`k${subject}`)
      if (acknowledged.length === acknowledgedMin) child.kill('SIGKILL')
    }
    expect(child.signalCode ?? (await once(child, 'exit'))[1]).toBe('SIGKILL')
    expect(acknowledged.length).toBeGreaterThanOrEqual(acknowledgedMin)

    const store = new SqliteStore(directory, null, thread)
    const loaded = await store.load()
    identities.add(loaded.nodeId)
    const keys = new Set(loaded.records.map(({ key }) => key))
    expect(acknowledged.filter((key) => !keys.has(key))).toEqual([])
    expect(loaded.rescue).toBeNull()
    await store.close()
  }
  expect(identities.size).toBe(1)
})

test('a directory in use is rejected with the pid of its owner, and free once that one was killed', async () => {
  const directory = makeDirectory()
  const { child, lines } = appendForever(directory)
  await once(lines, 'line')
  const rejected = new SqliteStore(directory, null, thread)
  await expect(rejected.load()).rejects.toMatchObject({
    code: 'STORAGE_UNAVAILABLE',
    message: expect.stringContaining(`in use by another process (pid ${child.pid})`),
  })
  await expect(rejected.append([], notesAt(1))).rejects.toMatchObject({ code: 'STORAGE_UNAVAILABLE' })
  await rejected.close()
  child.kill('SIGKILL')
  await once(child, 'exit')
  const store = new SqliteStore(directory, null, thread)
  await expect(store.load()).resolves.toMatchObject({ rescue: null })
  await store.close()
})

const hasPrlimit = existsSync('/usr/bin/prlimit')

testWith('prlimit', hasPrlimit)('a full disk rejects appends and says why, and room again clears it', async () => {
  const directory = makeDirectory()
  // A limit on the file size simulates the full disk. It requires no privileges and can be removed from outside.
  const { child, lines } = appendForever(directory, ['/usr/bin/prlimit', '--fsize=1000000:unlimited'])
  const acknowledged: string[] = []
  let rejections = 0
  for await (const line of lines) {
    const [word, subject, ...rest] = line.split(' ')
    if (word === 'ok') acknowledged.push(`k${subject}`)
    if (word === 'ok' && rejections > 0) {
      expect(rest.join(' ')).toBe('sound')
      break
    }
    if (word !== 'no') continue
    expect(rest.join(' ')).toMatch(/^FlagsError: .+ \| .+/)
    expect(line).not.toContain('| null')
    if (++rejections === 5) spawn('/usr/bin/prlimit', ['--pid', String(child.pid), '--fsize=unlimited'])
  }
  expect(rejections).toBeGreaterThanOrEqual(5)
  child.kill('SIGKILL')
  await once(child, 'exit')

  const store = new SqliteStore(directory, null, thread)
  const loaded = await store.load()
  const keys = new Set(loaded.records.map(({ key }) => key))
  expect(acknowledged.filter((key) => !keys.has(key))).toEqual([])
  await store.close()
})

const isRoot = process.getuid?.() === 0 && process.platform === 'linux'

testWith('root on Linux', isRoot)('a disk counts as full, and as writable again, also without writes', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'flags-store-'))
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'flags-test', directory])
  onTestFinished(() => {
    execFileSync('umount', [directory])
    rmSync(directory, { recursive: true })
  })
  const store = new SqliteStore(directory, null, thread)
  await store.load()
  const others = join(directory, 'others')
  expect(() => writeFileSync(others, Buffer.alloc(2_000_000))).toThrow('ENOSPC')
  await vi.waitFor(() => expect(store.failure()).toBe('the disk is full'), { timeout: 10_000 })
  const large = recordOf('k', 1, 'v'.repeat(200_000))
  await expect(store.append([large], notesAt(1))).rejects.toThrow('the disk is full')
  rmSync(others)
  await vi.waitFor(() => expect(store.failure()).toBeNull(), { timeout: 10_000 })
  await store.append([large], notesAt(1))

  // A large append has a commit of its own. A backup after it must not hide its failure.
  const tooMany = Array.from({ length: registersAtOnceMax + 1 }, (_, i) => recordOf(`k${i}`, 2, 'v'.repeat(10_000)))
  const results = await Promise.allSettled([
    store.append(tooMany, notesAt(2)),
    store.backUp({ cluster: 'flags', createdWallMs: 2 }),
  ])
  expect(results).toMatchObject([{ status: 'rejected' }, { status: 'rejected' }])
  expect(store.failure()).toBe('the disk is full')
  expect(readdirSync(directory)).not.toContain('flags.try')
  await store.close()
})

test('a sound file is left alone', async () => {
  const directory = makeDirectory()
  const nodeId = await storeWith(directory, 200)
  const store = new SqliteStore(directory, null, thread)
  const loaded = await store.load()
  expect(loaded).toMatchObject({ nodeId, rescue: null })
  expect(loaded.records).toHaveLength(200)
  expect(readdirSync(directory).filter((name) => name.includes('corrupt'))).toEqual([])
  await store.close()
})

test('the hashes of all records are known after loading', async () => {
  const directory = makeDirectory()
  const database = new SqliteStore(directory, null, thread)
  const large = 'x'.repeat(recordPageBytes)
  const records = [recordOf('a', 1, large), recordOf('b', 2, 'v'), recordOf('c', 3, null), recordOf('d', 4, large)]
  await database.append(records, notesAt(4))
  await database.close()
  const store = new SqliteStore(directory, null, thread)
  const loaded = await store.load()
  expect(Array.from(loaded.hashes ?? [])).toEqual([...packHashes(records)])
  await store.close()
})

test('a store does not keep the loaded records in memory', async () => {
  const directory = makeDirectory()
  await storeWith(directory, 1)
  const store = new SqliteStore(directory, null, thread)
  const loaded = await store.load().then(({ records }) => new WeakRef(records))
  // A WeakRef keeps its target alive until the end of the current turn.
  await nextTurn()
  collectGarbage()
  expect(loaded.deref()).toBeUndefined()
  await store.close()
})

test('a file of a newer release is rejected and stays unchanged', async () => {
  const directory = makeDirectory()
  await storeWith(directory, 1)
  const database = new DatabaseSync(join(directory, 'flags.db'))
  database.exec('PRAGMA user_version = 99')
  database.close()
  const store = new SqliteStore(directory, null, thread)
  await expect(store.load()).rejects.toThrow(/schema 99.* newer release/)
  await store.close()
  expect(readdirSync(directory).filter((name) => name.includes('corrupt'))).toEqual([])
})

test('a directory that cannot be made is rejected with what to do', async () => {
  const file = join(makeDirectory(), 'file')
  writeFileSync(file, '')
  const store = new SqliteStore(join(file, 'data'), null, thread)
  await expect(store.load()).rejects.toMatchObject({
    code: 'STORAGE_UNAVAILABLE',
    message: expect.stringMatching(/cannot be used .* choose another --data-dir/),
  })
  await store.close()
})

test('appends made before the store has loaded are kept', async () => {
  const directory = makeDirectory()
  const store = new SqliteStore(directory, null, thread)
  await store.append([recordOf('early', 1, 'v')], notesAt(1))
  await store.close()
  const again = new SqliteStore(directory, null, thread)
  expect(plain((await again.load()).records)).toEqual(plain([recordOf('early', 1, 'v')]))
  await again.close()
})

test('what goes to the disk together is done in its order, and the last notes stay', async () => {
  const directory = makeDirectory()
  const store = new SqliteStore(directory, null, thread)
  await Promise.all([
    store.append([recordOf('first', 1, 'goes alone')], notesAt(1)),
    store.append([recordOf('a', 3, 'removed')], notesAt(2)),
    store.append([recordOf('b', 3, 'removed')], notesAt(3)),
    store.remove(['first', 'a', 'b']),
    store.append([recordOf('b', 2, 'written anew')], notesAt(4)),
    store.append([recordOf('c', 4, 'v')], notesAt(5)),
  ])
  await store.close()
  const again = new SqliteStore(directory, null, thread)
  const { records, notes } = await again.load()
  expect(plain(records)).toEqual(plain([recordOf('b', 2, 'written anew'), recordOf('c', 4, 'v')]))
  expect(notes).toEqual(notesAt(5))
  await again.close()
})

test('of a large append that a crash cut short nothing is there, and a whole one is there whole', async () => {
  const directory = makeDirectory()
  await storeWith(directory, 2 * registersAtOnceMax + 1)
  const port = new StorageThread().open({ directory, cluster: null, renames: false }, () => undefined)
  // A port without a listener does not emit `close`.
  port.on('message', () => undefined)
  port.postMessage({ type: 'coming', page: packRecords([recordOf('half', 1, 'v')]) } satisfies Request)
  port.postMessage({ type: 'close' } satisfies Request)
  await once(port, 'close')

  const store = new SqliteStore(directory)
  const { records } = await store.load()
  expect(records).toHaveLength(2 * registersAtOnceMax + 1)
  expect(records.filter(({ key }) => key === 'half')).toEqual([])
  await store.close()
})

test('only the owner can read the files, also in a directory that others can enter', async () => {
  const directory = makeDirectory()
  chmodSync(directory, 0o755)
  const modes = () => readdirSync(directory).map((name) => [name, statSync(join(directory, name)).mode & 0o777])
  const open = async () => {
    const store = new SqliteStore(directory, 'shop', thread)
    await store.load()
    await store.append([recordOf('k', 1, 'v')], notesAt(1))
    const found = modes()
    await store.close()
    return found
  }
  const first = await open()
  expect(first.map(([name]) => name)).toContain('flags.db-wal')
  expect(first.filter(([, mode]) => mode !== 0o600)).toEqual([])
  // Earlier versions created files that others can read.
  for (const name of readdirSync(directory)) chmodSync(join(directory, name), 0o644)
  expect((await open()).filter(([, mode]) => mode !== 0o600)).toEqual([])
})
