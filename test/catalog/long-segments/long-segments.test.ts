import { yieldEvery } from '../../../src/base/pauses/yield-every.ts'
import { changeBy, writeAs } from '../../support/write-as.ts'

// @module-tag heavy

import { expect, test } from 'vitest'
import { runAtOnce } from '../../../src/base/pauses/steps.ts'
import type { LogEntry } from '../../../src/catalog/audit-log/log-entry.ts'
import { withLongSegments } from '../../../src/catalog/long-segments/long-segments.ts'
import { hasVersion } from '../../../src/catalog/visibility/known-version.ts'
import { explainEvaluation } from '../../../src/evaluation/compile/explain/explanation.ts'
import { createTestMesh } from '../testbed.ts'

const ns = 'default'
const users = Array.from({ length: 13_000 }, (_, index) => `${index}-${'u'.repeat(80)}`)
const plan = { attribute: 'plan', op: 'eq', values: ['pro'] } as const

function nodes(size = 1, options: Parameters<typeof createTestMesh>[1] = {}) {
  const mesh = createTestMesh(size, options)
  return {
    mesh,
    peers: mesh.nodes.map(({ catalog, actor }) => ({
      stored: catalog,
      catalog: withLongSegments(catalog, yieldEvery),
      actor,
    })),
  }
}

test('a list of users above the size of a register is one segment for readers and writers', async () => {
  const { catalog, stored, actor } = nodes().peers[0]!
  const body = { key: 's', description: 'd', included: users, excluded: ['x'], if: plan }
  const { value, created } = await catalog.segments.create(ns, body, writeAs(actor))
  expect(created).toBe(true)
  expect(value).toMatchObject(body)
  expect(catalog.segments.list(ns, {}).items).toEqual([value])
  expect(runAtOnce(catalog.exportDocument()).segments).toMatchObject([body])
  expect(stored.segments.get(ns, 's')?.included).toBeUndefined()

  await catalog.flags.create(
    ns,
    {
      key: 'f',
      enabled: true,
      rules: [{ id: 'r', if: { segment: 's' }, serve: { variation: 'on' } }],
      fallthrough: { variation: 'off' },
      variations: { on: true, off: false },
      offVariation: 'off',
    },
    writeAs(actor),
  )
  const flag = catalog.ruleset.find(ns, 'default', 'f')!
  expect(
    [users[0], users.at(-1), 'x', 'stranger'].map((targetingKey) => flag.evaluate({ targetingKey }, 0).variation),
  ).toEqual(['on', 'on', 'off', 'off'])
})

test('a change of one user in a long list writes one part, and has a version of its own', async () => {
  const { catalog, stored, actor } = nodes().peers[0]!
  const { value: first } = await catalog.segments.create(ns, { key: 's', included: users }, writeAs(actor))
  const { value: second } = await catalog.segments.patch(
    ns,
    's',
    { included: [...users, 'new'] },
    { ...writeAs(actor), ifMatch: first.version },
  )
  expect(new Set(second.included)).toEqual(new Set([...users, 'new']))
  expect(second.version > first.version).toBe(true)
  const changed = stored.segments.list(ns, {}).items.filter(({ version }) => version === second.version)
  expect(changed).toHaveLength(1)
  await expect(
    catalog.segments.put(ns, 's', { included: users }, { ...writeAs(actor), ifMatch: first.version }),
  ).rejects.toMatchObject({ code: 'VERSION_MISMATCH' })

  const { value: third } = await catalog.segments.put(ns, 's', { included: ['a', 'b'] }, writeAs(actor))
  expect(third.included).toEqual(['a', 'b'])
  expect(catalog.segments.history(ns, 's').map(({ version }) => version)).toEqual(
    [third, second, first].map(({ version }) => version),
  )
  const { value: restored } = await catalog.segments.rollback(ns, 's', first.version, writeAs(actor))
  expect(new Set(restored.included)).toEqual(new Set(users))
  await catalog.undo({ version: restored.version }, writeAs(actor))
  expect(catalog.segments.get(ns, 's')?.included).toEqual(['a', 'b'])
})

test('adds a reason to any change of a long list', async () => {
  const { catalog, actor } = nodes().peers[0]!
  const { value: first } = await catalog.segments.create(ns, { key: 's', included: users }, writeAs(actor))
  const { value: second } = await catalog.segments.patch(ns, 's', { included: [...users, 'new'] }, writeAs(actor))
  for (const { version } of [second, first]) {
    const options = { ...writeAs(actor), reason: 'r', ifMatch: second.version }
    expect((await catalog.segments.explain(ns, 's', version, options)).value).toEqual(second)
    expect(catalog.segments.history(ns, 's', 1)).toMatchObject([{ reason: 'r', explains: { version } }])
  }
  const outdated = catalog.segments.explain(ns, 's', first.version, { ...writeAs(actor), ifMatch: first.version })
  await expect(outdated).rejects.toMatchObject({ code: 'VERSION_MISMATCH' })
  await expect(catalog.segments.explain(ns, 's', '0', writeAs(actor))).rejects.toMatchObject({ code: 'NOT_FOUND' })
})

test('a long list keeps its history and its users after the entries of its creation have expired', async () => {
  const { catalog, actor } = nodes(1, { logEntriesMax: 8 }).peers[0]!
  const describe = async (description: string) =>
    (await catalog.segments.patch(ns, 's', { description }, writeAs(actor))).value.version
  const restore = async (version: string) => (await catalog.segments.rollback(ns, 's', version, writeAs(actor))).value
  const { value: first } = await catalog.segments.create(ns, { key: 's', included: users }, writeAs(actor))
  const second = await describe('0')
  for (let i = 1; i < 10; i++) await describe(String(i))
  const [, { version }] = catalog.segments.history(ns, 's') as [LogEntry, LogEntry]
  expect(await restore(version)).toMatchObject({ description: '8', included: users })
  for (const gone of [first.version, second, 'unknown'])
    await expect(restore(gone)).rejects.toMatchObject({ code: 'NOT_FOUND' })

  // These entries belong to a part.
  for (let i = 0; i < 10; i++)
    await catalog.segments.patch(ns, 's', { included: [...users, `new-${i}`] }, writeAs(actor))
  const [newest, before] = catalog.segments.history(ns, 's') as [LogEntry, LogEntry]
  expect(newest.version).toBe(catalog.segments.get(ns, 's')?.version)
  expect(new Set((await restore(before.version)).included)).toEqual(new Set([...users, 'new-8']))
})

test('a rollback is rejected if the history no longer has all users of a long list', async () => {
  const { catalog, actor } = nodes(1, { logEntriesMax: 8 }).peers[0]!
  await catalog.segments.create(ns, { key: 's', included: users }, writeAs(actor))
  const { value } = await catalog.segments.patch(ns, 's', { description: 'd' }, writeAs(actor))
  for (let i = 0; i < 6; i++) await catalog.flags.create(ns, { key: `f${i}` }, writeAs(actor))
  await catalog.segments.patch(ns, 's', { included: users.slice(1) }, writeAs(actor))
  const restored = catalog.segments.rollback(ns, 's', value.version, writeAs(actor))
  await expect(restored).rejects.toMatchObject({ code: 'NOT_FOUND' })
  expect(catalog.segments.get(ns, 's')?.included).toEqual(users.slice(1))
})

test('a long list does not replace an existing segment on creation', async () => {
  const { catalog, actor } = nodes().peers[0]!
  const create = () =>
    catalog.write(changeBy(actor), (options) => catalog.segments.create(ns, { key: 's', included: users }, options))
  const results = await Promise.allSettled([create(), create()])
  expect(results).toMatchObject([{ status: 'fulfilled' }, { status: 'rejected', reason: { code: 'ALREADY_EXISTS' } }])
})

test('the deletion of a long list with If-Match is rejected if another write changes it first', async () => {
  const { catalog, actor } = nodes().peers[0]!
  const { value } = await catalog.segments.put(ns, 's', { included: users }, writeAs(actor))
  const results = await Promise.allSettled([
    catalog.write(changeBy(actor), (options) => catalog.segments.patch(ns, 's', { included: users.slice(1) }, options)),
    catalog.write({ ...changeBy(actor), ifMatch: value.version }, (options) =>
      catalog.segments.remove(ns, 's', options),
    ),
  ])
  expect(results).toMatchObject([{ status: 'fulfilled' }, { status: 'rejected', reason: { code: 'VERSION_MISMATCH' } }])
})

test('deletes a segment together with its parts, unless a flag uses it', async () => {
  const { catalog, stored, actor } = nodes().peers[0]!
  await catalog.segments.put(ns, 's', { included: users }, writeAs(actor))
  await catalog.flags.create(
    ns,
    { key: 'f', rules: [{ id: 'r', if: { segment: 's' }, serve: { variation: 'on' } }] },
    writeAs(actor),
  )
  await expect(catalog.segments.remove(ns, 's', writeAs(actor))).rejects.toMatchObject({ code: 'INVALID' })
  await catalog.flags.remove(ns, 'f', writeAs(actor))
  const { value } = await catalog.segments.remove(ns, 's', writeAs(actor))
  expect(value.version).not.toBe('')
  expect(stored.segments.list(ns, {}).items).toEqual([])
})

test('imports an exported long list unchanged, and a shorter one over it', async () => {
  const { catalog, actor } = nodes().peers[0]!
  const document = {
    segments: [
      { key: 's', included: users },
      { key: 't', included: ['a'] },
    ],
  }
  await catalog.importDocument(document, 'merge', ns, writeAs(actor))
  expect(catalog.segments.get(ns, 's')?.included).toEqual(users)
  const [wroteMs, whole] = [Date.now(), runAtOnce(catalog.exportDocument())]
  const { value: again } = await catalog.importDocument(whole, 'replace', ns, writeAs(actor))
  expect(again.segments).toMatchObject({ created: 0, updated: 0, deleted: 0 })
  await catalog.importDocument({ segments: [{ key: 's', included: ['b'] }] }, 'merge', ns, writeAs(actor))
  expect(catalog.segments.get(ns, 's')?.included).toEqual(['b'])
  await catalog.importDocument({ segments: [{ key: 't' }] }, 'replace', ns, writeAs(actor))
  expect(runAtOnce(catalog.exportDocument()).segments.map(({ key }) => key)).toEqual(['t'])
  expect(whole).toMatchObject(await catalog.exportAt(wroteMs))
})

test.each([
  ['refers to nothing', { key: 's', included: users, if: { segment: 'missing' } }],
  ['has an unknown property', { key: 's', included: users, color: 'red' }],
])('an import that skips an invalid long list, which %s, does not store its users', async (_, segment) => {
  const { catalog, stored, actor } = nodes().peers[0]!
  const document = { segments: [segment, { key: 't', included: ['a'] }] }
  const { value: report } = await catalog.importDocument(document, 'merge', ns, {
    ...writeAs(actor),
    skipInvalid: true,
  })
  expect(report).toMatchObject({ segments: { created: 1 }, skipped: [{}] })
  expect(stored.segments.list(ns, {}).items.map(({ key }) => key)).toEqual(['t'])
})

test('users that two separated nodes add to different parts are all in the list', async () => {
  const {
    mesh,
    peers: [a, b],
  } = nodes(2)
  await a!.catalog.segments.put(ns, 's', { included: users }, writeAs(a!.actor))
  await mesh.converged()
  mesh.cut()
  await a!.catalog.segments.patch(ns, 's', { included: users.slice(1) }, writeAs(a!.actor))
  await b!.catalog.segments.patch(ns, 's', { included: users.slice(0, -1) }, writeAs(b!.actor))
  mesh.heal()
  await mesh.converged()
  for (const { catalog } of [a!, b!]) expect(catalog.segments.get(ns, 's')?.included).toEqual(users.slice(1, -1))
})

test('a version of a long segment identifies its users, also after concurrent changes of different parts', async () => {
  const { mesh, peers } = nodes(2)
  const [a, b] = peers as [(typeof peers)[0], (typeof peers)[0]]
  const change = async ({ catalog, actor }: typeof a, included: readonly string[]) =>
    (await catalog.segments.patch(ns, 's', { included }, writeAs(actor))).value.version
  const versionAt = ({ catalog }: typeof a) => catalog.segments.get(ns, 's')?.version as string
  const has = ({ catalog }: typeof a, version: string) => hasVersion(catalog, ns, 's', version)

  const { value: created } = await a.catalog.segments.put(ns, 's', { included: users }, writeAs(a.actor))
  await mesh.converged()
  expect([versionAt(b), has(b, created.version)]).toEqual([created.version, true])
  mesh.cut()
  const [atA, atB] = [await change(a, users.slice(1)), await change(b, users.slice(0, -1))]
  expect([has(a, atA), has(a, atB), has(b, atA), has(b, atB)]).toEqual([true, false, false, true])
  mesh.heal()
  await mesh.converged()
  const merged = versionAt(a)
  expect(versionAt(b)).toBe(merged)
  expect([atA, atB]).not.toContain(merged)
  for (const ifMatch of [atA, atB]) {
    const outdated = a.catalog.segments.put(ns, 's', { included: users }, { ...writeAs(a.actor), ifMatch })
    await expect(outdated).rejects.toMatchObject({ code: 'VERSION_MISMATCH' })
  }

  const later = await change(b, users.slice(2, -2))
  await mesh.converged()
  expect(later).toHaveLength(atA.length)
  for (const node of [a, b]) {
    expect(versionAt(node)).toBe(later)
    for (const version of [created.version, atA, atB, merged, later]) expect(has(node, version)).toBe(true)
  }
})

test('reports, the audit log and undo know a long segment, not its parts', async () => {
  const { catalog, actor } = nodes().peers[0]!
  const document = { segments: [{ key: 's', included: users }, { key: 't' }] }
  const run = (included: readonly string[], dryRun = false) => {
    const [, other] = document.segments
    return catalog.importDocument({ segments: [{ key: 's', included }, other] }, 'merge', ns, {
      ...writeAs(actor),
      kind: dryRun ? 'preview' : 'change',
    })
  }
  const { value: planned } = await run(users, true)
  expect(planned.segments).toMatchObject({ created: 2 })
  expect(planned.changes?.map(({ key, change }) => `${change} ${key}`)).toEqual(['created s', 'created t'])
  expect((await run(users)).value.segments).toMatchObject({ created: 2 })
  expect(catalog.ruleset.size()).toMatchObject({ segments: 2 })

  const more = [...users, 'new']
  const { value: update } = await run(more, true)
  expect(update).toMatchObject({ segments: { created: 0, updated: 1, unchanged: 1 } })
  expect(update.changes).toMatchObject([{ key: 's', change: 'updated', differs: [{ path: 'included' }] }])
  const { value: replaced } = await catalog.importDocument({ segments: [{ key: 't' }] }, 'replace', ns, {
    ...writeAs(actor),
    kind: 'preview',
  })
  expect(replaced).toMatchObject({ segments: { unchanged: 1, deleted: 1 }, changes: [{ key: 's', change: 'deleted' }] })
  await run(more)

  const { entries } = catalog.log.query({ limit: 3 })
  expect(entries.map(({ key }) => key).sort()).toEqual(['s', 's', 't'])
  expect(catalog.log.query({ limit: 1 }).entries).toHaveLength(1)
  expect(catalog.log.query({ limit: 9, key: 's' }).entries).toHaveLength(2)
  const [newest, first] = entries.filter(({ key }) => key === 's') as [LogEntry, LogEntry]
  expect(first.after).toEqual({ key: 's', namespace: ns })
  expect(catalog.log.definitionBefore(newest)).toMatchObject({
    key: 's',
    included: expect.not.arrayContaining(['new']),
  })

  // The later import changed one part, so the whole segment stays.
  const { value: undone } = await catalog.undo({ version: first.version }, writeAs(actor))
  expect(undone).toMatchObject({ deleted: 1, kept: [{ path: 'segments.s' }] })
  expect(catalog.segments.get(ns, 's')?.included).toHaveLength(more.length)
  const { value: last } = await catalog.undo({ version: newest.version, kind: 'segment', key: 's' }, writeAs(actor))
  expect(last).toEqual({ created: 0, updated: 1, unchanged: 0, deleted: 0 })
  await catalog.segments.remove(ns, 's', writeAs(actor))
  expect(catalog.log.query({ limit: 1 }).entries).toMatchObject([{ key: 's', change: 'deleted' }])
})

test('parts of a long segment take no place in lists, and cannot be read', async () => {
  const { catalog, actor } = nodes().peers[0]!
  for (const body of [{ key: 's', included: users }, { key: 't' }, { key: 'u' }])
    await catalog.segments.create(ns, body, writeAs(actor))
  const first = catalog.segments.list(ns, { limit: 2 })
  expect(first.items.map(({ key }) => key)).toEqual(['s', 't'])
  expect(catalog.segments.list(ns, { limit: 2, cursor: first.nextCursor! }).items.map(({ key }) => key)).toEqual(['u'])
  expect(catalog.segments.get(ns, 's:part-1')).toBeUndefined()
})

test('an explanation shows a long segment like any other', async () => {
  const { catalog, actor } = nodes().peers[0]!
  await catalog.segments.create(ns, { key: 's', included: users, if: plan }, writeAs(actor))
  const rules = [{ id: 'r', if: { segment: 's' }, serve: { variation: 'on' } }]
  await catalog.flags.create(ns, { key: 'f', enabled: true, rules }, writeAs(actor))
  const placesFor = (targetingKey: string) => {
    const flag = catalog.ruleset.find(ns, 'default', 'f')
    return explainEvaluation(flag!, { targetingKey, plan: 'pro' }, 0).steps.map(({ at }) => at)
  }
  expect(placesFor(users[12_000]!)).toEqual([
    'enabled',
    'segment:s.included',
    'rules[0].if',
    'rules[0]',
    'rules[0].serve',
  ])
  expect(placesFor('stranger')).toEqual(['enabled', 'segment:s.if', 'rules[0].if', 'rules[0]', 'rules[0].serve'])
})

test('an audit entry of a long segment shows the users that a write added and removed in all parts', async () => {
  const { catalog, actor } = nodes().peers[0]!
  await catalog.segments.create(ns, { key: 's', included: users }, writeAs(actor))
  await catalog.segments.patch(ns, 's', { included: [...users.slice(1, -1), 'new'] }, writeAs(actor))
  await catalog.segments.patch(ns, 's', { description: 'd' }, writeAs(actor))
  const [described, changed, created] = catalog.log
    .query({ limit: 3 })
    .entries.map((entry) => runAtOnce(catalog.log.readDefinitions(entry)))
  expect(described).toEqual({
    before: { key: 's', namespace: ns },
    after: { key: 's', namespace: ns, description: 'd' },
  })
  expect(changed).toEqual({
    before: { key: 's', namespace: ns, included: [users[0], users.at(-1)] },
    after: { key: 's', namespace: ns, included: ['new'] },
  })
  const { included: shown } = created!.after as { included: string[] }
  expect(created).toMatchObject({ before: null, usersLeftOut: users.length - shown.length })
  expect(users.slice(0, shown.length)).toEqual(shown)
  expect(JSON.stringify(shown).length).toBeGreaterThan(100_000)
})

test('an export keeps the users that a segment had when it began', async () => {
  const { catalog, actor } = nodes().peers[0]!
  await catalog.flags.create(ns, { key: 'a' }, writeAs(actor))
  await catalog.segments.create(ns, { key: 's', included: users }, writeAs(actor))
  const steps = catalog.exportDocument()
  steps[Symbol.iterator]().next()
  await catalog.segments.put(ns, 's', { included: ['someone-else'] }, writeAs(actor))
  expect(runAtOnce(steps).segments).toMatchObject([{ key: 's', included: users }])
})

test('reading the history of a long segment can pause after each stored entry', async () => {
  const { catalog, stored, actor } = nodes().peers[0]!
  for (const prefix of ['a', 'b'])
    await catalog.segments.put(ns, 's', { included: users.map((user) => prefix + user) }, writeAs(actor))
  expect(runAtOnce(catalog.segments.readHistory(ns, 's')).map(({ change }) => change)).toEqual(['updated', 'created'])
  expect([...catalog.segments.readHistory(ns, 's')]).toHaveLength(stored.log.size().entries)
  const [replacement] = catalog.segments.history(ns, 's')
  const parts = stored.log.query({ version: replacement!.version, limit: 100 }).entries
  expect([...catalog.log.readDefinitions(replacement!)].length).toBeGreaterThan(2 * parts.length)
})
