import { expect, test } from 'vitest'
import { findAffectedEnvironments } from '../../../src/authoring/edits/affected.ts'
import type { FlagDefinition } from '../../../src/evaluation/model/model.ts'

const flag: FlagDefinition = {
  key: 'a',
  namespace: 'default',
  type: 'boolean',
  variations: { on: true },
  enabled: true,
}

test('a flag that web pages no longer receive changes in all environments, and a new description in none', () => {
  const known = ['default', 'production']
  expect(findAffectedEnvironments(flag, { ...flag, availableTo: ['server'] }, known)).toEqual(known)
  expect(findAffectedEnvironments(flag, { ...flag, description: 'new' }, known)).toEqual([])
})
