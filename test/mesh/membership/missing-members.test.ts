import { expect, test } from 'vitest'
import { MemberTable } from '../../../src/mesh/membership/member-table.ts'
import { MissingMembers } from '../../../src/mesh/membership/missing-members.ts'
import type { MemberState, MemberView } from '../../../src/replica/ports.ts'

const hourMs = 3_600_000

function member(number: number, name: string, state: MemberState = 'alive'): MemberView {
  const address = `127.0.0.1:${7_000 + number}`
  return { id: String(number).padStart(16, '0'), name, address, url: `http://${address}`, state, incarnation: 1 }
}

/** A node whose members have been in their states for an hour. */
function createNode(self: MemberView, members: readonly MemberView[]) {
  const known = new MemberTable(self.address)
  for (const one of members) known.put(one, performance.now() - hourMs)
  function forget(id: string): void {
    for (const dead of known.deadWith(id)) known.forget(dead)
  }
  const missing = new MissingMembers({ known, self: () => self, forget })
  const list = (afterMs = 0) => known.views(performance.now() + afterMs).filter(({ state }) => state === 'dead')
  const tell = (peer: { readonly missing: MissingMembers }) =>
    missing.report(list(), async (question) => peer.missing.answer(question))
  return { known, missing, list, tell }
}

const first = member(1, 'a')
const dead = member(2, 'b', 'dead')

test.each([
  ['a new node learns who is missing', 'c', [], 1],
  ['a new node replaces a dead one of the same name', 'b', [], 0],
  ['nodes that have met do not replace each other', 'b', [dead], 1],
  ['a name that a live peer shares replaces nobody', 'b', [member(4, 'b')], 1],
  ['a node that has left is not missing', 'c', [member(2, 'b', 'left')], 0],
])('%s', async (_name, name, members, count) => {
  const [old, other] = [createNode(first, [dead]), createNode(member(3, name), [first, ...members])]
  // Questions can arrive twice.
  await Promise.all([old.tell(other), old.tell(other)])
  expect([old.list().length, other.list().length]).toEqual([count, count])
})

test('a node replaces only one of many, and learns of the rest', async () => {
  const old = createNode(
    first,
    Array.from({ length: 50 }, (_, i) => member(10 + i, 'b', 'dead')),
  )
  const fresh = createNode(member(3, 'b'), [first])
  await old.tell(fresh)
  expect([old.list().length, fresh.list().length]).toEqual([49, 49])
})

test('a restart does not start the 12 hours over', async () => {
  const restarted = createNode(member(3, 'c'), [first])
  restarted.known.restore(dead, true, performance.now())
  await restarted.tell(createNode(first, [dead]))
  expect([restarted.list(10.5 * hourMs).length, restarted.list(11.5 * hourMs).length]).toEqual([1, 0])
})

test('malformed reports change nothing', () => {
  const { missing, list } = createNode(first, [])
  expect(missing.answer({ missingMembers: [null, [1], [-1, []]] })).toEqual([null, null, null])
  expect(list()).toEqual([])
})
