import { expect, test } from 'vitest'
import { parseFlag } from '../../../src/evaluation/compile/check/parse.ts'
import { rebaseChange } from '../../../src/features/approvals/rebase.ts'

const flagWith = (production: object, more: object = {}) =>
  parseFlag('default', { key: 'f', description: 'first', environments: { production }, ...more })

const before = flagWith({ enabled: false })

/** Returns the result of a proposal for the protected environment production, after the flag has become `held`. */
function applied(after: object, held: object) {
  return rebaseChange({ kind: 'flag', namespace: 'default', key: 'f', before, after }, held, ['production'])
}

test('a proposal keeps later changes of other settings', () => {
  const held = flagWith({ enabled: false }, { description: 'later' })
  expect(applied(flagWith({ enabled: true }), held)).toEqual(flagWith({ enabled: true }, { description: 'later' }))
})

test('a proposal is outdated if one of its settings has changed, also outside the protected environments', () => {
  const after = flagWith({ enabled: true }, { description: 'proposed' })
  expect(applied(after, flagWith({ enabled: false }, { description: 'later' }))).toBe('outdated')
})

test('a proposal is outdated if a protected environment differs from what the approvers saw', () => {
  const after = flagWith({ enabled: true }, { description: 'proposed' })
  expect(applied(after, flagWith({ enabled: true }))).toBe('outdated')
})

test('a proposal is outdated if it would now reach a protected environment that it left alone', () => {
  const after = flagWith({ enabled: false }, { enabled: !before.enabled })
  expect(applied(after, flagWith({}))).toBe('outdated')
})
