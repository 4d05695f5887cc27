import { expect, test } from 'vitest'
import { WritePolicies } from '../../../src/catalog/writes/policies.ts'
import type { FlagDefinition } from '../../../src/evaluation/model/model.ts'
import { ApprovalRequired, createWriteCheck } from '../../../src/features/approvals/write-check.ts'
import { writeAs } from '../../support/write-as.ts'

const person = (name: string) => ({ id: `person:${name}`, name, from: '' })
const production = { namespace: 'default', environment: 'production', approvals: 2, createdAt: '', createdBy: 'admin' }
const after = { key: 'f', namespace: 'default', type: 'boolean', variations: { on: true }, enabled: true } as const

test('a write whose approvals were counted before the environment required more is rejected', () => {
  const check = new WritePolicies({ flags: () => [], segment: () => undefined }, () => 0)
  createWriteCheck(check, { of: () => [production] })
  const change = {
    kind: 'flag',
    namespace: 'default',
    key: 'f',
    before: null,
    after: after satisfies FlagDefinition,
  } as const
  const approvedBy = (...names: readonly string[]) => ({
    ...writeAs(person('ada')),
    approval: { proposal: 'p', by: names.map(person) },
  })
  expect(() => check.one(change, approvedBy('bob'))).toThrow(ApprovalRequired)
  expect(check.counts.approved).toBe(0)
  expect(check.one(change, approvedBy('bob', 'cyd'))).toEqual(approvedBy('bob', 'cyd'))
  expect(check.counts.approved).toBe(1)
})
