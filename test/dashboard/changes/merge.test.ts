import fc from 'fast-check'
import { expect, test } from 'vitest'
import { createMergePatch, findEditConflicts, mergeEdits } from '../../../src/authoring/edits/merge-edits.ts'
import { diffParts } from '../../../src/authoring/edits/parts.ts'
import { applyMergePatch as apply } from '../../../src/catalog/model/merge-patch.ts'
import { sameJson } from '../../../src/evaluation/model/values/same-json.ts'

/** JSON values of flags. They exclude null, which a merge patch cannot set. */
const value = fc.letrec((tie) => ({
  any: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(true, false, 1, 2, 'a'),
    fc.array(tie('any'), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom('a', 'b', 'c'), tie('any')),
  ),
})).any
const settings = fc.dictionary(fc.constantFrom('enabled', 'rules', 'fallthrough'), value)
const flag = fc.record(
  {
    key: fc.constant('k'),
    rules: value,
    tags: value,
    environments: fc.dictionary(fc.constantFrom('staging', 'production'), settings),
  },
  { requiredKeys: ['key'] },
)

test('a patch makes of what was there what somebody wants, as the server applies it', () => {
  fc.assert(fc.property(flag, flag, (before, after) => sameJson(apply(before, createMergePatch(before, after)), after)))
})

test('a patch of what did not change is empty, and one of a share names nothing else', () => {
  const before = {
    key: 'a',
    tags: ['x'],
    environments: { production: { enabled: true, fallthrough: { variation: 'on' } } },
  }
  expect(createMergePatch(before, structuredClone(before))).toEqual({})
  const rollout = { weights: [{ variation: 'on', weight: 10_000 }] }
  const after = { ...before, environments: { production: { enabled: true, fallthrough: { rollout } } } }
  expect(createMergePatch(before, after)).toEqual({
    environments: { production: { fallthrough: { variation: null, rollout } } },
  })
})

test('what only one of two changed is kept, whoever it was, and nothing else is asked about', () => {
  const base = { key: 'a', owner: 'web', tags: ['x'], environments: { production: { enabled: true } } }
  const mine = { ...base, tags: ['x', 'y'], environments: { production: { enabled: false } } }
  const theirs = {
    ...base,
    owner: 'payments',
    environments: { production: { enabled: true }, staging: { enabled: true } },
  }
  expect(findEditConflicts(base, mine, theirs)).toEqual([])
  expect(mergeEdits(base, mine, theirs, new Set())).toEqual({
    key: 'a',
    owner: 'payments',
    tags: ['x', 'y'],
    environments: { production: { enabled: false }, staging: { enabled: true } },
  })
})

test('where both changed the same and not alike, somebody chooses', () => {
  const base = { owner: 'web', description: 'a' }
  const mine = { owner: 'payments', description: 'b' }
  const theirs = { owner: 'search', description: 'b' }
  expect(findEditConflicts(base, mine, theirs)).toEqual([
    { path: 'owner', before: 'web', after: 'payments', theirs: 'search' },
  ])
  expect(mergeEdits(base, mine, theirs, new Set())).toEqual(mine)
  expect(mergeEdits(base, mine, theirs, new Set(['owner']))).toEqual(theirs)
})

test('a merge with an unchanged flag gives ours, and ours merged into theirs differs from theirs in what we changed alone', () => {
  fc.assert(
    fc.property(flag, flag, flag, (base, mine, theirs) => {
      expect(diffParts(mergeEdits(base, mine, base, new Set()), mine)).toEqual([])
      const ours = diffParts(base, mine).map(({ path }) => path)
      const differing = diffParts(theirs, mergeEdits(base, mine, theirs, new Set())).map(({ path }) => path)
      expect(differing.filter((path) => !ours.includes(path))).toEqual([])
    }),
  )
})
