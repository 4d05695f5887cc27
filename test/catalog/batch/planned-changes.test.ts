import { expect, test } from 'vitest'
import { Permissions } from '../../../src/catalog/audit-log/permissions.ts'
import { shownChanges } from '../../../src/catalog/batch/planned-changes.ts'

const change = { kind: 'flag', namespace: 'default', key: 'a', change: 'created' } as const

test('a preview has no settings of environments that the key does not see', () => {
  const permissions = new Permissions({ role: 'write', environments: ['staging'] })
  const after = { key: 'a', environments: { staging: { enabled: true }, production: { enabled: true } } }
  expect(shownChanges([{ ...change, after }], permissions)).toEqual([
    { ...change, after: { key: 'a', environments: { staging: { enabled: true } } } },
  ])
})

test('a long preview has the definitions of its first changes', () => {
  const after = { description: 'x'.repeat(300_000) }
  const shown = shownChanges(Array(5).fill({ ...change, after }), undefined)
  expect(shown.map((one) => one.after !== undefined)).toEqual([true, true, true, false, false])
})
