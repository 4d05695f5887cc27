import fc from 'fast-check'
import { expect, test } from 'vitest'
import { countCharacters, newListsMax, withOrderedUsers, withUsers } from '../../../src/catalog/model/user-lists.ts'
import { createTestbed } from '../../http/testbed.ts'
import { heavy } from '../../support/heavy.ts'
import { inputCount } from '../../support/input-count.ts'

const idOf = (index: number) => crypto.randomUUID().slice(0, 29) + String(index).padStart(7, '0')
const users = Array.from({ length: 5_000 }, (_, index) => idOf(index))

async function createList(key = 's') {
  const bed = await createTestbed()
  await bed.send('POST', '/segments', { key, description: 'd', included: users, excluded: ['x'] })
  const change = (body: object, headers = {}) => bed.send('POST', `/segments/${key}/users`, body, headers)
  return { ...bed, change }
}

test.each([
  ['added', (i: number) => ({ add: [idOf(i)] })],
  ['removed', (i: number) => ({ remove: [users[400 * i]] })],
])('a user that is %s costs the audit log and a client a small part of a long list', async (_, changeOf) => {
  const { catalog, change, send } = await createList()
  await change({ add: ['first'] })
  for (let i = 0; i < 5; i++) {
    const [{ bytes }, root] = [catalog.log.size(), catalog.root()]
    const { text } = await change(changeOf(i), { prefer: 'return=minimal' })
    expect(text.length).toBeLessThan(500)
    expect(catalog.log.size().bytes - bytes).toBeLessThan(10_000)
    expect((await send('GET', `/ruleset?since=${root}`)).text.length).toBeLessThan(17_000)
  }
})

test.each(['PUT', 'PATCH'] as const)(
  'a job that sends the whole list with %s writes only what has changed, and reads the list in its order',
  heavy,
  async (method) => {
    const { catalog, send } = await createList()
    const edits = [
      (list: string[]) => [...list, idOf(1)],
      (list: string[]) => list.toSpliced(2_000, 0, idOf(2)),
      (list: string[]) => list.toSpliced(3_000, 1),
      (list: string[]) => [idOf(3), ...list],
    ]
    let included = [...users, 'first']
    await send(method, '/segments/s', { included })
    for (const edit of edits) {
      const [{ bytes }, root] = [catalog.log.size(), catalog.root()]
      included = edit(included)
      expect((await send(method, '/segments/s', { included })).json).toMatchObject({ key: 's', included })
      expect(catalog.log.size().bytes - bytes).toBeLessThan(10_000)
      expect((await send('GET', `/ruleset?since=${root}`)).text.length).toBeLessThan(17_000)
    }
    included.reverse()
    expect((await send(method, '/segments/s', { included })).json).toMatchObject({ included })
  },
)

test('a replaced list has its users in their order, and loses no part', () => {
  const pool = Array.from({ length: 60 }, (_, id) => String(id).padEnd(4_000, '.'))
  fc.assert(
    fc.property(fc.array(fc.oneof(fc.subarray(pool), fc.shuffledSubarray(pool)), { maxLength: 5 }), (versions) => {
      let lists: ReturnType<typeof withUsers> = []
      for (const version of versions) {
        const next = withOrderedUsers(lists, version)
        expect(next.flat()).toEqual(version)
        expect(next.length).toBeGreaterThanOrEqual(lists.length)
        lists = next
      }
    }),
    { numRuns: inputCount(30) },
  )
})

test('a list that gets parts stays one segment with its order, its versions and its history', async () => {
  const { change, send } = await createList()
  const created = (await send('GET', '/segments/s')).json as { version: string }
  const { json, headers } = await change(
    { add: ['new', users[1]], remove: [users[0]] },
    { 'if-match': created.version },
  )
  expect(json).toMatchObject({ description: 'd', excluded: ['x'], included: [...users.slice(1), 'new'] })
  expect((await send('GET', '/segments')).json).toEqual({ segments: [json] })
  expect((await change({ add: ['late'] }, { 'if-match': created.version })).status).toBe(412)
  expect((await change({ add: ['next'] }, { 'if-match': headers.etag })).status).toBe(200)
  const { entries } = (await send('GET', '/audit')).json as { entries: object[] }
  expect(entries).toMatchObject([{ key: 's' }, { key: 's' }, { key: 's', change: 'created' }])
  const restored = await send('POST', '/segments/s/rollback', { version: created.version })
  expect(new Set((restored.json as { included: string[] }).included)).toEqual(new Set(users))
})

test('all users of simultaneous requests are added', async () => {
  const { change, send } = await createList()
  const added = Array.from({ length: 12 }, (_, i) => Array.from({ length: 100 }, (_, j) => idOf(100 * i + j)))
  const responses = await Promise.all(added.map((add) => change({ add }, { prefer: 'return=minimal' })))
  expect(new Set(responses.map(({ status }) => status))).toEqual(new Set([200]))
  const { included } = (await send('GET', '/segments/s')).json as { included: string[] }
  expect(included.toSorted()).toEqual([...users, ...added.flat()].sort())
})

test('a list whose key is too long for parts stays whole', async () => {
  const key = 'k'.repeat(128)
  const { change, send } = await createList(key)
  expect((await change({ add: ['new'] })).json).toMatchObject({ included: [...users, 'new'] })
  expect((await send('PUT', `/segments/${key}`, { included: users })).json).toMatchObject({ included: users })
})

test('the parts of a list have each user once after any change, and fit into registers', () => {
  const some = fc.array(fc.tuple(fc.nat(300), fc.constantFrom(10, 9_000)), { maxLength: 200, size: 'max' })
  const named = some.map((all) => all.map(([id, length]) => String(id).padEnd(length, '.')))
  fc.assert(
    fc.property(fc.array(fc.record({ add: named, remove: named }), { maxLength: 4 }), (changes) => {
      let [lists, expected]: [ReturnType<typeof withUsers>, Set<string>] = [[], new Set()]
      for (const change of changes) {
        const next = withUsers(lists, change)
        expected = new Set([...expected, ...change.add]).difference(new Set(change.remove))
        expect(new Set(next.flat()).symmetricDifference(expected).size).toBe(0)
        expect(next.flat().length).toBe(expected.size)
        expect(next.length - lists.length).toBeLessThanOrEqual(newListsMax(change.add))
        expect(Math.max(...next.map(countCharacters))).toBeLessThanOrEqual(250_000)
        lists = next
      }
    }),
    { numRuns: inputCount(15) },
  )
})
