import { createHash } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { yieldEvery } from '../../../src/base/pauses/yield-every.ts'
import { type ChangeLog, createChangeLog } from '../../../src/catalog/audit-log/change-log.ts'
import { encodeEntry, isGenuine, type LoggedChange, writtenAtMs } from '../../../src/catalog/audit-log/log-entry.ts'
import { type RegisterRecord, toHead } from '../../../src/crdt/register.ts'
import { makeStamp, noStamp } from '../../../src/crdt/stamp.ts'
import { compression } from '../../../src/node/compression.ts'
import { writeAs } from '../../support/write-as.ts'
import { createTestMesh, type TestNode } from '../testbed.ts'
import { reworded } from './reworded.ts'

const ns = 'default'

test('the history of a flag edited at every node of a cut mesh is complete and the same everywhere after it', async () => {
  const mesh = createTestMesh(5)
  await mesh.nodes[0]!.catalog.flags.create(ns, { key: 'f' }, writeAs(mesh.nodes[0]!.actor))
  await mesh.converged()
  mesh.cut()
  for (const { catalog, actor } of mesh.nodes) {
    // Edits in the same millisecond are ordered by writer. The second edit of one node could then be newer than the
    // first edit of the next node.
    await delay(2)
    for (const turn of [1, 2])
      await catalog.flags.patch(ns, 'f', { description: `${actor.name}, ${turn}` }, writeAs(actor))
  }
  mesh.heal()
  await mesh.converged()
  const histories = mesh.nodes.map(({ catalog }) => catalog.flags.history(ns, 'f'))
  expect(histories[0]).toHaveLength(11)
  for (const history of histories) expect(history).toEqual(histories[0])
  // Of the five second edits, four lost to the newest, whose author had not seen them. So did the first edits below
  // those four.
  expect(histories[0]!.filter((entry) => entry.conflict)).toHaveLength(8)
  expect(histories[0]![0]).toMatchObject({ conflict: false, change: 'updated', before: histories[0]![1]!.version })
})

test('rolling back writes an earlier version again, and only the registers that differ', async () => {
  const mesh = createTestMesh(1)
  const { catalog, actor } = mesh.nodes[0]!
  const { value: first } = await catalog.flags.create(ns, { key: 'f', description: 'first' }, writeAs(actor))
  await catalog.flags.patch(ns, 'f', { description: 'second' }, writeAs(actor))
  const { value } = await catalog.flags.rollback(ns, 'f', first.version, {
    ...writeAs(actor),
    reason: 'second was wrong',
  })
  expect(value.description).toBe('first')
  expect(value.version > first.version).toBe(true)
  const [newest] = catalog.flags.history(ns, 'f')
  expect(newest).toMatchObject({ change: 'rolledBack', reason: 'second was wrong', registers: ['definition'] })
})

test('a deleted flag can be restored', async () => {
  const mesh = createTestMesh(1)
  const { catalog, actor } = mesh.nodes[0]!
  const { value } = await catalog.flags.create(ns, { key: 'f', description: 'dear' }, writeAs(actor))
  await catalog.flags.remove(ns, 'f', writeAs(actor))
  expect(catalog.flags.get(ns, 'f')).toBeUndefined()
  await catalog.flags.rollback(ns, 'f', value.version, writeAs(actor))
  expect(catalog.flags.get(ns, 'f')?.description).toBe('dear')
})

test('a query pages through the changes of one actor, newest first', async () => {
  const mesh = createTestMesh(1)
  const { catalog, actor } = mesh.nodes[0]!
  for (let i = 0; i < 5; i++) await catalog.flags.create(ns, { key: `f${i}` }, writeAs(actor))
  await catalog.flags.create(ns, { key: 'other' }, writeAs({ ...actor, id: 'k', name: 'somebody else' }))
  const first = catalog.log.query({ actor: actor.name, limit: 3 })
  const second = catalog.log.query({ actor: actor.name, limit: 3, cursor: first.nextCursor })
  expect([...first.entries, ...second.entries].map((entry) => entry.key)).toEqual(['f4', 'f3', 'f2', 'f1', 'f0'])
  expect(second.nextCursor).toBeUndefined()
})

test('verify finds nothing to complain about after edits on all sides of a cut', async () => {
  const mesh = createTestMesh(3)
  mesh.cut()
  for (const { catalog, actor } of mesh.nodes)
    await catalog.flags.put(ns, 'f', { description: actor.name }, writeAs(actor))
  mesh.heal()
  await mesh.converged()
  const found = await Promise.all(mesh.nodes.map(({ catalog }) => catalog.log.verify()))
  for (const verification of found) expect(verification).toMatchObject({ entries: 3, broken: [], unreadable: [] })
  expect(new Set(found.map(({ digest }) => digest)).size).toBe(1)
})

test('a deleted flag that is made again has lost nothing: its author had seen the deletion', async () => {
  const mesh = createTestMesh(1)
  const { catalog, actor } = mesh.nodes[0]!
  await catalog.flags.create(ns, { key: 'f' }, writeAs(actor))
  await catalog.flags.remove(ns, 'f', writeAs(actor))
  await catalog.flags.create(ns, { key: 'f' }, writeAs(actor))
  expect(catalog.flags.history(ns, 'f').map(({ conflict }) => conflict)).toEqual([false, false, false])
})

test('a query pages through an import, whose entries share one stamp', async () => {
  const mesh = createTestMesh(1)
  const { catalog, actor } = mesh.nodes[0]!
  const flags = Array.from({ length: 7 }, (_, i) => ({ key: `f${i}` }))
  await catalog.importDocument({ flags }, 'merge', ns, writeAs(actor))
  const keys: string[] = []
  let cursor: string | undefined
  do {
    const page = catalog.log.query({ limit: 3, cursor })
    keys.push(...page.entries.map((entry) => entry.key))
    cursor = page.nextCursor
  } while (cursor !== undefined)
  expect(keys.sort()).toEqual(flags.map(({ key }) => key))
})

test('a query is confined to time, namespaces and a key', async () => {
  const mesh = createTestMesh(1)
  const { catalog, actor } = mesh.nodes[0]!
  for (const namespace of ['a', 'b', 'c']) await catalog.flags.create(namespace, { key: 'f' }, writeAs(actor))
  await catalog.flags.create('a', { key: 'g' }, writeAs(actor))
  await catalog.keys.create({ name: 'ci', role: 'read' }, writeAs(actor))
  const found = (query: object) =>
    catalog.log.query({ limit: 10, ...query }).entries.map(({ namespace, key }) => `${namespace}/${key}`)
  expect(found({ namespaces: ['a', 'c'] })).toEqual(['a/g', 'c/f', 'a/f'])
  expect(found({ namespaces: ['a'], key: 'f' })).toEqual(['a/f'])
  const [newest] = catalog.log.query({ limit: 1 }).entries
  const ms = Date.parse(newest!.at)
  expect(catalog.log.query({ limit: 10, fromMs: ms + 1 }).entries).toEqual([])
  expect(catalog.log.query({ limit: 10, toMs: ms + 1 }).entries).toHaveLength(5)
  expect(
    catalog.log.query({ limit: 10, toMs: Date.parse(catalog.log.query({ limit: 10 }).entries[4]!.at) }).entries,
  ).toEqual([])
})

test('an entry contains the previous state', async () => {
  const mesh = createTestMesh(1)
  const { catalog, actor } = mesh.nodes[0]!
  await catalog.flags.create(ns, { key: 'f', description: 'one' }, writeAs(actor))
  await catalog.flags.patch(ns, 'f', { description: 'two' }, writeAs(actor))
  const [second, first] = catalog.flags.history(ns, 'f')
  expect(catalog.log.definitionBefore(second!)).toEqual(first!.after)
  expect(catalog.log.definitionBefore(first!)).toBeNull()
})

test('a log entry that is changed or removed in the file of one node is detected', async () => {
  const mesh = createTestMesh(2)
  const [{ catalog, rules, actor }] = mesh.nodes as [TestNode, TestNode]
  for (const turn of [1, 2, 3]) await catalog.flags.put(ns, 'f', { description: `turn ${turn}` }, writeAs(actor))
  await mesh.converged()
  const entries = [...rules.records()]
    .filter(({ key }) => key.startsWith('log|'))
    .sort((a, b) => (a.stamp < b.stamp ? -1 : 1))
  const tampered = (change: (text: string) => string) =>
    entries.map((record, i) => (i === 1 ? { ...record, value: reworded(record.value, change) } : record))
  const whole = await openLog(entries).verify()
  expect(whole).toEqual(await catalog.log.verify())
  expect(whole.broken).toEqual([])

  const changed = await openLog(tampered((text) => text.replace(actor.name, 'somebody'))).verify()
  expect(changed.broken.map(({ after }) => after)).toEqual([expect.objectContaining({ description: 'turn 3' })])
  const removed = await openLog(entries.filter((_, i) => i !== 1)).verify()
  expect(removed.broken).toHaveLength(1)
  const newest = await openLog(entries.slice(0, 2)).verify()
  expect(newest.broken).toEqual([])
  expect(new Set([whole, changed, removed, newest].map(({ digest }) => digest)).size).toBe(4)
  expect((await openLog(tampered(() => 'no JSON')).verify()).unreadable).toEqual([entries[1]!.key])
})

test('entries that have outlived their retention are not missed', async () => {
  const mesh = createTestMesh(1)
  const { catalog, rules, actor } = mesh.nodes[0]!
  for (const turn of [1, 2, 3]) await catalog.flags.put(ns, 'f', { description: `turn ${turn}` }, writeAs(actor))
  const entries = [...rules.records()]
    .filter(({ key }) => key.startsWith('log|'))
    .sort((a, b) => (a.stamp < b.stamp ? -1 : 1))
  const log = openLog(entries)
  log.onForgotten(entries.slice(0, 2).map(({ key }) => key))
  expect(log.history(ns, 'flag', 'f')).toHaveLength(1)
  expect(await log.verify()).toMatchObject({ entries: 1, broken: [] })
})

test('an entry that does not match its key is rejected', async () => {
  const mesh = createTestMesh(1)
  const { catalog, rules, actor } = mesh.nodes[0]!
  await catalog.flags.create(ns, { key: 'f' }, writeAs(actor))
  await catalog.flags.create('shop', { key: 'f' }, writeAs(actor))
  const [record, other] = [...rules.records()].filter(({ key }) => key.startsWith('log|'))
  const genuine = (one: Partial<RegisterRecord>) => isGenuine({ ...record!, ...one }, sha256)
  expect(genuine({})).toBe(true)
  expect(genuine({ key: 'default|flag|f|switch|default', value: null })).toBe(true)
  expect(genuine({ value: other!.value })).toBe(false)
  expect(genuine({ value: null })).toBe(false)
  expect(genuine({ key: record!.key.replace(/\|f\|/, '|g|') })).toBe(false)
  expect(genuine({ seen: record!.stamp })).toBe(false)
})

test('a full log that keeps a part of an import does not miss the other part', async () => {
  const mesh = createTestMesh(1)
  const { catalog, rules, actor } = mesh.nodes[0]!
  await catalog.importDocument({ flags: [{ key: 'f' }, { key: 'g' }] }, 'merge', ns, writeAs(actor))
  await catalog.flags.put(ns, 'f', { description: 'after it' }, writeAs(actor))
  const entries = [...rules.records()].filter(({ key }) => key.startsWith('log|'))
  const imported = entries.filter(({ key }) => catalog.log.entry(key)?.change === 'imported')
  expect(imported.map(({ stamp }) => stamp)).toEqual([imported[0]!.stamp, imported[0]!.stamp])
  const broken = async (without: RegisterRecord, entriesMax: number) => {
    const log = openLog(entries, entriesMax)
    log.onForgotten([without.key])
    return (await log.verify()).broken.length
  }
  expect(await Promise.all(imported.map((one) => broken(one, 2)))).toEqual([0, 0])
  // Each entry states the size of its write, and a later entry names one of the two.
  const missed = await Promise.all(imported.map((one) => broken(one, 3)))
  expect(missed.sort()).toEqual([1, 2])
})

test('entries that go and come back are there once, in the order of time', async () => {
  const mesh = createTestMesh(1)
  const { catalog, rules, actor } = mesh.nodes[0]!
  for (let i = 0; i < 40; i++) await catalog.flags.create(ns, { key: `f${i}` }, writeAs(actor))
  const keys = [...rules.records()].map(({ key }) => key).filter((key) => key.startsWith('log|'))
  const log = openLog([...rules.records()])
  const whole = log.query({ limit: 100 }).entries.map(({ key }) => key)
  expect(whole).toHaveLength(40)
  const some = keys.slice(0, 3)
  const gone = some.map((key) => catalog.log.entry(key)!.key)
  log.onForgotten(some)
  expect(log.query({ limit: 100 }).entries.map(({ key }) => key)).toEqual(whole.filter((key) => !gone.includes(key)))
  log.onChanged(some)
  expect(log.query({ limit: 100 }).entries.map(({ key }) => key)).toEqual(whole)
})

test('an entry has the wall-clock time of its author, even if its stamp follows one that is a year ahead', () => {
  const noonMs = Date.UTC(2026, 5, 1, 12)
  const yearMs = 365 * 86_400_000
  const said: LoggedChange = {
    namespace: ns,
    kind: 'flag',
    key: 'f',
    change: 'updated',
    actor: { id: 'a', name: 'ann', from: '::1' },
    before: null,
    after: { key: 'f' },
    registers: ['definition'],
  }
  const written = (stampedMs: number, wallMs: number, id: string): RegisterRecord => ({
    key: `log|${ns}|flag|f|${id}`,
    stamp: makeStamp(stampedMs, 0, id.padEnd(16, '0')),
    seen: noStamp,
    value: encodeEntry(said, { node: '00', saw: '', prev: null, nonce: id, wallMs }, compression),
  })
  const astray = written(noonMs + yearMs, noonMs + 1, 'a1')
  const log = openLog([written(noonMs + 2, noonMs + 2, 'b2'), astray, written(noonMs, noonMs, 'c3')])
  expect(log.query({ limit: 10 }).entries.map(({ id }) => id)).toEqual(['b2', 'a1', 'c3'])
  const [found] = log.query({ fromMs: noonMs + 1, toMs: noonMs + 2, limit: 10 }).entries
  expect(found).toMatchObject({ id: 'a1', at: '2026-06-01T12:00:00.001Z', version: astray.stamp })
  const first = log.query({ limit: 1 })
  expect(log.query({ limit: 2, cursor: first.nextCursor ?? '' }).entries.map(({ id }) => id)).toEqual(['a1', 'c3'])
  // An entry of an earlier version lacks the wall clock, and a forged one can contain any value.
  const value = (at: string) => new TextEncoder().encode(`{"schema":1,${at}"node":"00"}`)
  for (const at of ['', '"at":9999999999999,', '"at":"now",', '"at":-1,', '"at":1e3,'])
    expect(writtenAtMs({ ...astray, value: value(at) })).toBe(noonMs + yearMs)
  expect(writtenAtMs({ ...astray, value: value('"at":5,') })).toBe(5)
})

function sha256(input: string | Uint8Array): string {
  return createHash('sha256').update(input).digest('hex')
}

/** Creates a log from the registers that a node loads from disk. */
function openLog(records: readonly RegisterRecord[], entriesMax = 1_000): ChangeLog {
  const held = new Map(records.map((record) => [record.key, record]))
  const log = createChangeLog({
    collection: { get: (key) => held.get(key), heads: () => held.values().map(toHead) },
    nodeId: '00',
    newId: () => '00',
    sha256,
    compression,
    yieldEvery,
    limits: { entriesMax, bytesMax: 1e8 },
    now: () => ({ monotonicMs: 0, wallMs: Date.now() }),
  })
  log.onChanged([...held.keys()])
  return log
}

test.each([
  ['web', [false, false, false]],
  ['shop', [false, true, false]],
])('concurrent imports conflict only if their content differs from the owner web: %s', async (owner, conflicts) => {
  const mesh = createTestMesh(2)
  const [a, b] = [mesh.nodes[0]!, mesh.nodes[1]!]
  await a.catalog.flags.create(ns, { key: 'f' }, a)
  await mesh.converged()
  mesh.cut()
  await a.catalog.importDocument({ flags: [{ key: 'f', owner: 'web' }] }, 'merge', ns, a)
  await b.catalog.importDocument({ flags: [{ key: 'f', owner }] }, 'merge', ns, b)
  mesh.heal()
  await mesh.converged()
  expect(a.catalog.flags.history(ns, 'f').map(({ conflict }) => conflict)).toEqual(conflicts)
})
