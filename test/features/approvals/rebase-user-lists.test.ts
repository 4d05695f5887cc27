import { expect, test } from 'vitest'
import { rebaseUserLists } from '../../../src/features/approvals/rebase-user-lists.ts'

const [before, after] = [{ included: ['a', 'b'] }, { included: ['b', 'c'] }]
const change = { kind: 'segment', namespace: 'default', key: 'beta', before, after } as const

test('additions and removals keep what has happened to other users', () => {
  const stored = { included: ['a', 'd'], excluded: ['e'] }
  expect(rebaseUserLists([change], () => stored)).toEqual([
    { ...change, before: stored, after: { included: ['d', 'c'], excluded: ['e'] } },
  ])
})

test.each([
  ['one of its users was excluded', { ...before, excluded: ['c'] }],
  ['the condition has changed', { ...before, if: { segment: 'staff' } }],
  ['the segment was deleted', undefined],
])('a change is not rebased if %s', (_, stored) => {
  expect(rebaseUserLists([change], () => stored)).toEqual([change])
})

test('a proposal that also changes a flag is not rebased', () => {
  const changes = [change, { ...change, kind: 'flag', before: {}, after: { enabled: true } } as const]
  expect(rebaseUserLists(changes, () => ({ included: ['a', 'b', 'unreviewed'] }))).toEqual(changes)
})
