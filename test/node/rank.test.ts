import { expect, test } from 'vitest'
import { computeRank } from '../../src/node/node-services.ts'
import type { MemberState, MemberView } from '../../src/replica/ports.ts'

const member = (id: string, state: MemberState): MemberView => ({
  id,
  state,
  name: id,
  address: `${id}:7946`,
  url: `http://${id}:8080`,
  incarnation: 1,
})

test('a node that does not answer for a moment keeps its tasks, and another one takes over when it is dead', () => {
  const rank = (state: MemberState) =>
    computeRank({ self: member('b', 'alive'), members: () => [member('a', state), member('c', 'alive')] })
  expect([rank('alive'), rank('suspect'), rank('dead'), rank('left')]).toEqual([1, 1, 0, 0])
})
