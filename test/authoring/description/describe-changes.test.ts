import fc from 'fast-check'
import { expect, test } from 'vitest'
import { describeChanges, formatChange } from '../../../src/authoring/description/describe-changes.ts'
import { sameJson } from '../../../src/evaluation/model/values/same-json.ts'
import { normalized, versions, withoutEmptyEnvironments } from '../../evaluation/changed-definitions.ts'
import { inputCount } from '../../support/input-count.ts'

const numRuns = inputCount()
const companies = (...values: unknown[]) => ({
  key: 'beta',
  rules: [{ id: 'companies', if: { attribute: 'company', op: 'in', values }, serve: { variation: 'on' } }],
})
const linesOf = (before: object | null, after: object | null) =>
  describeChanges(before, after).flatMap(({ removed, added }) => [
    ...removed.map((line) => `- ${line}`),
    ...added.map((line) => `+ ${line}`),
  ])

test('every difference between two definitions is visible', () => {
  fc.assert(
    fc.property(versions, ([before, after]) => {
      const described = describeChanges(before, after)
      expect(described.length > 0).toBe(!sameJson(withoutEmptyEnvironments(before), withoutEmptyEnvironments(after)))
      for (const { removed, added } of described) expect(removed).not.toEqual(added)
    }),
    { numRuns },
  )
})

test('two different changes of a definition never have the same description', () => {
  fc.assert(
    fc.property(versions, ([before, one, other]) => {
      if (sameJson(normalized(one), normalized(other))) return
      expect(describeChanges(before, one)).not.toEqual(describeChanges(before, other))
    }),
    { numRuns },
  )
})

test('a long list names the values that differ, and counts the others', () => {
  const kept = ['c1', 'c2', 'c3', 'c4', 'c5', 'c6', 'c7', 'c8']
  expect(linesOf(companies(...kept, 'c9'), companies(...kept, 'rival-inc'))).toEqual([
    '- 1. companies: if company is one of "c9", 8 unchanged values, serve on',
    '+ 1. companies: if company is one of "rival-inc", 8 unchanged values, serve on',
  ])
})

test('settings that a short sentence would omit are visible', () => {
  const weights = [{ variation: 'on', weight: 10_000 }]
  const flag = (rollout: object) => ({ key: 'f', fallthrough: { rollout: { weights, ...rollout } } })
  // A constant, because the linter rejects object literals with a property `then`.
  const action = 'then'
  const guard = { event: 'error', against: 'off', [action]: 'off' }
  expect(linesOf(flag({}), flag({ salt: 'x', coverage: 50, guards: [guard] }))).toEqual([
    '+ for 0.5% of users',
    '+ with salt "x"',
    '+ guard: turn off if error events increase, compared with off',
  ])
  expect(linesOf(companies(1), companies('1'))).toEqual([
    '- 1. companies: if company is one of 1, serve on',
    '+ 1. companies: if company is one of "1", serve on',
  ])
})

test('texts that look the same have different descriptions', () => {
  const owners = ['ann', 'ann\u200b', 'a\u00a0nn', 'jos\u00e9', 'jose\u0301']
  const lines = owners.map((owner) => linesOf({ key: 'f' }, { key: 'f', owner }).join(''))
  expect(lines).toEqual(['+ "ann"', '+ "ann\\u{200b}"', '+ "a\\u{a0}nn"', '+ "josé"', '+ "jose\\u{301}"'])
})

test('an environment that inherits a setting shows the inherited value', () => {
  const own = { key: 'f', enabled: true, environments: { qa: { enabled: false } } }
  expect(describeChanges({ key: 'f', enabled: true }, own).map(formatChange)).toEqual([
    'environments.qa.enabled: true (inherited) -> false',
  ])
})
